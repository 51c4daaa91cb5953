import * as Automerge from '@automerge/automerge';
import { defineTarget } from 'splitbrain';
import { textReplica } from './text-replica.js';

type Memo = { text: string };

/** The empty text, which must be the same everywhere: texts that were made apart would not be merged. */
const empty = Automerge.change(Automerge.init<Memo>({ actor: '00' }), { time: 0 }, (memo) => {
  memo.text = '';
});

/** Texts of Automerge. */
export default defineTarget({
  name: 'automerge',
  operations: ['read', 'type', 'erase', 'inspect'],
  claims: ['convergence', 'intention-preservation'],
  start: (host) =>
    textReplica(host, (author) => {
      let memo = Automerge.clone(empty, { actor: author.toString(16).padStart(8, '0') });
      const splice = (at: number, length: number, letters?: string): void => {
        memo = Automerge.change(memo, (draft) => Automerge.splice(draft, ['text'], at, length, letters));
      };
      return {
        read: () => memo.text,
        type: (at, letters) => splice(at, 0, letters),
        erase: (at, length) => splice(at, length),
        save: () => Buffer.from(Automerge.save(memo)).toString('base64'),
        merge: (saved) => {
          memo = Automerge.loadIncremental(memo, Buffer.from(saved, 'base64'));
        },
      };
    }),
});
