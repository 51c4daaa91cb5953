import { defineTarget } from 'splitbrain';
import * as Y from 'yjs';
import { textReplica } from './text-replica.js';

/** Collaborative text with the Yjs CRDT. */
export default defineTarget({
  name: 'yjs',
  operations: ['read', 'type', 'erase', 'inspect'],
  claims: ['convergence', 'intention-preservation'],
  start: (host) =>
    textReplica(host, (author) => {
      const document = new Y.Doc({ guid: 'text' });
      document.clientID = author;
      const text = document.getText();
      return {
        read: () => text.toJSON(),
        type: (index, characters) => text.insert(index, characters),
        erase: (index, length) => text.delete(index, length),
        save: () => Buffer.from(Y.encodeStateAsUpdate(document)).toString('base64'),
        merge: (saved) => Y.applyUpdate(document, Buffer.from(saved, 'base64')),
      };
    }),
});
