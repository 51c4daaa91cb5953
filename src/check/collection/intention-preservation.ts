import type { Anomaly } from '../../api/anomaly.js';
import { defineChecker, type Findings } from '../../api/checker.js';
import { actorName, capitalizedActor } from '../../api/explainer.js';
import { groupBy } from '../../base/collections.js';
import { say, strong } from '../../base/sentence.js';
import { isMap } from '../../history/event.js';
import type { Operation } from '../../history/operation.js';
import { Witness } from '../core/witness.js';

const TYPE = 'type';
const ERASE = 'erase';
const READ = 'read';

/**
 * In a text that several users edit, each edit does what its user meant (intention preservation; Sun and others,
 * "Achieving convergence, causality preservation, and intention preservation in real-time cooperative editing systems",
 * ACM TOCHI 1998): in the end a word that was typed in one go is there, whole, unless somebody erased it, and neither
 * an erased word nor any other is there.
 *
 *     p1  ├─ type "milk" ─┤
 *     p2  ├─ type "eggs" ─┤
 *     p3                     ├─ final read: "meiglgks" ─┤
 *
 * A `type` takes `{"text": WORD, …}`, an `erase` answers the word that it took out, and a `read` answers the text. Words
 * are unique, and blanks stand between them.
 */
export const intentionPreservation = defineChecker({
  guarantee: 'intention-preservation',
  title: 'Intention preservation',
  needsQuiescence: true,
  meaning: 'What was typed into a text stays together, and what was erased stays away.',
  operations: [TYPE, ERASE, READ],
  dataTypes: ['texts'],
  what: 'words whose place in the end is certain',
  find({ operations }): Findings {
    const texts = [...groupBy(operations, ({ key }) => key).values()].map(checked);
    return {
      anomalies: texts.flatMap(({ anomalies }) => anomalies),
      checked: texts.reduce((sum, { checked }) => sum + checked, 0),
    };
  },
  anomalies: {
    /** A word was typed in one go and not erased, and is not in the text, or not in one piece. */
    'broken-word': {
      object: 'the text',
      headline: (key) => `A word of ${key} is broken or missing`,
      explain(explainer) {
        const [typing, read] = explainer.operations;
        if (!typing || !read) return undefined;
        const [missing, indeterminate] = [explainer.fact('missing'), explainer.fact('indeterminate')];
        const bound =
          typeof indeterminate === 'number'
            ? say` In all, ${explainer.value(missing)} words are missing, and erasures with an unknown outcome explain at most ${explainer.value(indeterminate)}.`
            : [];
        return {
          sentence: say`${capitalizedActor(typing)} typed ${explainer.value(explainer.fact('word'))} into ${explainer.key}, acknowledged at ${explainer.at(typing.completedAt)}, and nobody erased it. In the end, at ${explainer.at(read.completedAt)}, ${actorName(read)} read ${explainer.value(read.output)}: ${strong('the word is not there in one piece.')}${bound}`,
        };
      },
    },
    /** The final text has a word that nobody typed, or has a word more often than it was typed. */
    'unexpected-word': {
      object: 'the text',
      headline: (key) => `Unexpected word in ${key}`,
      explain(explainer) {
        const [read] = explainer.operations;
        if (!read) return undefined;
        const problem =
          explainer.fact('insertions') === 0
            ? 'no client inserted that word.'
            : 'it appears more often than it was inserted.';
        return {
          sentence: say`The final read of ${explainer.key} by ${actorName(read)} contains ${explainer.value(explainer.fact('word'))}: ${strong(problem)}`,
        };
      },
    },
    /** A word was erased and is there again. */
    'returned-word': {
      object: 'the text',
      headline: (key) => `An erased word of ${key} came back`,
      explain(explainer) {
        const [erasure, read] = explainer.operations;
        if (!erasure || !read) return undefined;
        return {
          sentence: say`${capitalizedActor(erasure)} erased ${explainer.value(explainer.fact('word'))} from ${explainer.key}, acknowledged at ${explainer.at(erasure.completedAt)}. In the end, at ${explainer.at(read.completedAt)}, ${actorName(read)} read ${explainer.value(read.output)}: ${strong('it had come back.')}`,
        };
      },
    },
  },
});

function checked(operations: readonly Operation[]): Findings {
  const reads = operations.filter(({ f, type, final }) => f === READ && type === 'ok' && final);
  const typing = operations.filter(({ f, type }) => f === TYPE && type !== 'fail');
  const erasing = operations.filter(({ f, type }) => f === ERASE && type !== 'fail');
  const typed = groupBy(
    typing.flatMap((operation) => wordsIn(typedBy(operation)).map((word) => ({ word, operation }))),
    ({ word }) => word,
  );
  const erased = new Map(
    erasing.flatMap((erasure) => wordsIn(erasure.output).map((word) => [word, erasure])),
  );
  // Each erasure with an unknown outcome may have removed one word, and nobody knows which.
  const indeterminate = erasing.filter(({ type }) => type !== 'ok').length;
  /** The first anomaly of each word. */
  const anomalies = new Map<string, Anomaly>();
  const checked = new Set<string>();
  for (const read of reads) {
    const shown = groupBy(wordsIn(read.output), (word) => word);
    const report = (kind: string, word: string, operation?: Operation, facts = {}): void => {
      if (anomalies.has(word)) return;
      const anomaly = new Witness().add(operation, read).anomaly({
        kind,
        guarantee: 'intention-preservation',
        ...(read.key !== undefined && { key: read.key }),
        facts: { word, ...facts },
      });
      anomalies.set(word, anomaly);
    };
    const missing = new Map<string, Operation>();
    for (const [word, [first, second]] of typed) {
      // If a word was typed twice, an erasure does not identify which occurrence is gone.
      if (!first || second) continue;
      const erasure = erased.get(word);
      if ((erasure ?? first.operation).completedIndex > read.index) continue;
      if (erasure && shown.has(word)) report('returned-word', word, erasure);
      if (erasure || shown.has(word)) checked.add(word);
      else missing.set(word, first.operation);
    }
    if (missing.size > indeterminate) {
      const facts = indeterminate > 0 ? { missing: missing.size, indeterminate } : {};
      for (const [word, operation] of missing) {
        checked.add(word);
        report('broken-word', word, operation, facts);
      }
      // The fragments of a broken word are not separate anomalies.
      continue;
    }
    for (const [word, { length: occurrences }] of shown) {
      const insertions = typed.get(word)?.length ?? 0;
      if (occurrences > insertions) report('unexpected-word', word, undefined, { occurrences, insertions });
    }
  }
  return { anomalies: [...anomalies.values()], checked: checked.size };
}

const typedBy = ({ input }: Operation): unknown => (isMap(input) ? input['text'] : input);

const wordsIn = (text: unknown): readonly string[] =>
  typeof text === 'string' ? text.split(/\s+/).filter((word) => word !== '') : [];
