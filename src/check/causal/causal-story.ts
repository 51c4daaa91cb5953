import { type Explainer, type Narrative, openingActor, returnedBy, theActor } from '../../api/explainer.js';
import { say, type Sentence, strong } from '../../base/sentence.js';

/** A client saw an effect of a write, and then read as if that write had never happened. */
export function effectWithoutCause(explainer: Explainer): Narrative | undefined {
  const { conclusion } = explainer;
  if (!conclusion) return undefined;
  const { read, newer } = conclusion;
  const { key } = explainer.anomaly;
  return {
    sentence: say`${openingActor(newer)} wrote ${explainer.pair(newer.input, newer)} at ${explainer.at(newer.invokedAt)}. ${chain(explainer, newer.index, read.index)} Yet at ${explainer.at(read.invokedAt)} ${theActor(read)} read ${explainer.key} and got ${explainer.pair(returnedBy(read, key), read)}: ${strong('the effect was seen, but not its cause.')}`,
    order: say`The order of versions comes from what clients knew when they wrote, not from clocks.`,
  };
}

/** Describes step by step how one operation became known where another was invoked. */
function chain(explainer: Explainer, from: number, to: number): Sentence {
  const steps = [...explainer.relations('wr'), ...explainer.relations('session order')];
  const sentences: Sentence[] = [];
  for (let at = from; at !== to && sentences.length < 8;) {
    const step = steps.find((step) => step.from === at);
    const [first, second] = [explainer.operation(step?.from ?? -1), explainer.operation(step?.to ?? -1)];
    if (!step || !first || !second) break;
    if (second.index !== to) {
      sentences.push(
        step.reason === 'wr'
          ? say`${openingActor(second)} read it.`
          : say`It went on to ${explainer.what(second)}.`,
      );
    }
    at = step.to;
  }
  return sentences.reduce((all, one) => say`${all}${all.length > 0 ? ' ' : ''}${one}`, say``);
}

export function conflictsIn(explainer: Explainer): Sentence[] {
  return explainer.relations('ww').flatMap(({ from, to }) => {
    const [earlier, later] = [explainer.operation(from), explainer.operation(to)];
    return earlier && later
      ? [say`${explainer.whose(later)} must come after ${explainer.whose(earlier)}`]
      : [];
  });
}
