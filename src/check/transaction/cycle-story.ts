import { type Explainer, type Narrative, openingActor, theActor } from '../../api/explainer.js';
import { say, type Sentence, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { showKey } from '../../history/show-value.js';
import { literatureName } from './cycle-kind.js';

/** A dependency as it is kept with an anomaly. */
export interface ToldStep {
  /** Indexes of the operations. */
  readonly from: number;
  readonly to: number;
  readonly reason: 'overwrites' | 'reads' | 'misses' | 'precedes';
  /** Object that shows it, and the value that was written there, by a step of this name. */
  readonly key?: string;
  readonly value?: Value;
  readonly by?: string;
  /** Index of another operation that read both. */
  readonly seenBy?: number;
  /** Dependencies from which it follows. */
  readonly because?: readonly ToldStep[];
}

/** Past tenses and participles of the steps that change an object, each with its preposition. */
const verbs: Readonly<Record<string, readonly [past: string, participle: string, preposition: string]>> = {
  append: ['appended', 'appended', 'to'],
  write: ['wrote', 'written', 'to'],
  add: ['added', 'added', 'to'],
  remove: ['removed', 'removed', 'from'],
};

/** Maximum number of steps of a cycle that are told; of a longer one the first and the last. */
const MAX_TOLD = 7;

/** Says why one transaction must come before the next one. */
function because(explainer: Explainer, step: ToldStep): Sentence {
  const from = explainer.operation(step.from) as Operation;
  const to = explainer.operation(step.to) as Operation;
  const object = showKey(String(step.key));
  const value = explainer.value(step.value ?? null);
  const [verb = '', participle = '', preposition = ''] = verbs[step.by ?? ''] ?? [];
  switch (step.reason) {
    case 'overwrites': {
      const reader = explainer.operation(step.seenBy);
      const seen = reader ? say`, as ${theActor(reader)} read` : say``;
      return say`${openingActor(from)} ${verb} ${preposition} ${object} before ${theActor(to)} ${verb} ${value}${seen}.`;
    }
    case 'reads':
      if (step.by === 'remove')
        return say`${openingActor(to)} read ${object} without ${value}, which ${theActor(from)} had removed.`;
      return say`${openingActor(to)} read ${value} in ${object}, which ${theActor(from)} had ${participle}.`;
    case 'misses':
      if (step.by === 'write')
        return say`${openingActor(from)} read ${object} as it was before ${theActor(to)} wrote ${value}.`;
      return step.by === 'remove'
        ? say`${openingActor(from)} read ${value} in ${object}, which ${theActor(to)} ${verb}.`
        : say`${openingActor(from)} read ${object} without ${value}, which ${theActor(to)} ${verb}.`;
    case 'precedes':
      return from.process === to.process
        ? say`${openingActor(from)} began another transaction after that one.`
        : say`${openingActor(from)} had its answer at ${explainer.at(from.completedAt)}, before ${theActor(to)} began at ${explainer.at(to.invokedAt)}.`;
  }
}

/** Leaves out the middle of many sentences. */
const shortened = (told: readonly Sentence[]): readonly Sentence[] => {
  const left = told.length - MAX_TOLD;
  if (left <= 1) return told;
  return [...told.slice(0, 4), say`And so on, through ${String(left)} more steps.`, ...told.slice(4 + left)];
};

const joined = (sentences: readonly Sentence[]): Sentence =>
  sentences.reduce<Sentence>((text, one) => say`${text}${text.length > 0 ? ' ' : ''}${one}`, say``);

/** Tells a cycle step by step, and ends with its meaning. */
export const tellCycle =
  (meaning: string) =>
  (explainer: Explainer): Narrative | undefined => {
    const steps = explainer.fact('steps') as unknown as readonly ToldStep[] | undefined;
    const isKnown = ({ from, to }: ToldStep): boolean =>
      explainer.operation(from) !== undefined && explainer.operation(to) !== undefined;
    if (!steps?.every(isKnown)) return undefined;
    const told = steps.flatMap((step) => [
      ...shortened((step.because ?? []).filter(isKnown).map((one) => because(explainer, one))),
      because(explainer, step),
    ]);
    const name = literatureName(explainer.anomaly.kind);
    return {
      sentence: say`${joined(shortened(told))} Each would have to come before the next, and the last before the first: ${strong(meaning)}${name === undefined ? '' : ` (${name})`}`,
    };
  };
