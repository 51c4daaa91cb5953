import type { SendRequest } from 'splitbrain';
import { isError } from 'splitbrain/replica';
import { type Answer, type Gather, isEnough } from '../parts/gather.js';

/**
 * Returns the means by which a client asks several replicas itself. Where one cannot be reached, it asks another node that
 * stands in for it, if there is one.
 */
export const gatherThrough = (ask: SendRequest): Pick<Gather, 'ask'> => ({
  ask(asked, body, _timeoutMs, _anew, done) {
    const answers: Answer[] = [];
    const { nodes, need, standIns = [] } = asked;
    let [waiting, next, isDone] = [0, 0, false];
    const end = (found: readonly Answer[] | undefined): void => {
      if (isDone) return;
      isDone = true;
      done(found);
    };
    const askOne = (node: string, owner?: string): void => {
      waiting++;
      ask(node, owner === undefined ? body : { ...body, for: owner }, (result) => {
        waiting--;
        const isAnswer = result.kind === 'reply' && !isError(result.body);
        if (isAnswer) answers.push({ from: node, owner: owner ?? node, body: result.body });
        if (isEnough(asked, answers)) end([...answers]);
        else {
          const standIn = isAnswer ? undefined : standIns[next++];
          if (standIn !== undefined) askOne(standIn, owner ?? node);
          else if (waiting === 0) end(undefined);
        }
      });
    };
    if (need <= 0) end([]);
    else for (const node of nodes) askOne(node);
  },
});
