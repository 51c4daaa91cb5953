import * as Automerge from '@automerge/automerge';
import { defineTarget } from 'splitbrain';
import { textReplica } from './text-replica.js';

type Memo = { text: string };

/** The initial document. All replicas must share it, because independently created texts would not merge. */
const empty = Automerge.change(Automerge.init<Memo>({ actor: '00' }), { time: 0 }, (memo) => {
  memo.text = '';
});

/** Collaborative text with the Automerge CRDT. */
export default defineTarget({
  name: 'automerge',
  operations: ['read', 'type', 'erase', 'inspect'],
  claims: ['convergence', 'intention-preservation'],
  start: (host) =>
    textReplica(host, (author) => {
      let memo = Automerge.clone(empty, { actor: author.toString(16).padStart(8, '0') });
      const splice = (index: number, length: number, characters?: string): void => {
        memo = Automerge.change(memo, (draft) =>
          Automerge.splice(draft, ['text'], index, length, characters),
        );
      };
      return {
        read: () => memo.text,
        type: (index, characters) => splice(index, 0, characters),
        erase: (index, length) => splice(index, length),
        save: () => Buffer.from(Automerge.save(memo)).toString('base64'),
        merge: (saved) => {
          memo = Automerge.loadIncremental(memo, Buffer.from(saved, 'base64'));
        },
      };
    }),
});
