import type { Anomaly } from '../../api/anomaly.js';
import { pluralize } from '../../base/format.js';
import { say, strong } from '../../base/sentence.js';
import type { Value } from '../../history/event.js';
import type { GroundTruthEvent } from '../../history/ground-truth.js';
import { formatJson } from '../../history/json.js';
import { Witness } from '../core/witness.js';
import { defineRegisterChecker } from '../register/register-checker.js';
import type { Registers } from '../register/registers.js';

/**
 * Strong eventual consistency (Shapiro, Preguiça, Baquero and Zawirski, "Conflict-free replicated data types", SSS
 * 2011): replicas that have received the same writes of a key, in any order and any number of times, immediately show
 * the same value of it. This is judged by what replicas reveal, so it only works for simulations. A replica that
 * restarts has received the writes that it then recovers.
 *
 *     n1  received x=1, x=2: holds 2
 *     n2  received x=2, x=1: holds 1
 */
export const strongEventualConsistency = defineRegisterChecker({
  guarantee: 'strong-eventual-consistency',
  title: 'Strong eventual consistency',
  meaning: 'Replicas that have received the same writes show the same, at once.',
  summary: 'replicas that have received the same writes show the same',
  what: 'times that a replica had received what another had',
  find(registers, { groundTruth }) {
    if (!groundTruth) {
      return { anomalies: [], checked: 0, why: 'What replicas receive is known only in a simulation.' };
    }
    const anomalies: Anomaly[] = [];
    let checked = 0;
    const keys = new Map<string, Received>();
    for (let i = 0; i < groundTruth.length; i++) {
      const truthEvent = groundTruth[i] as GroundTruthEvent;
      const { key, node, life, holds } = truthEvent;
      let received = keys.get(key);
      if (!received) keys.set(key, (received = new Received()));
      const before = received.add(truthEvent, i);
      const other = before === undefined ? undefined : (groundTruth[before] as GroundTruthEvent);
      if (before === undefined || !other || (other.node === node && other.life === life)) continue;
      checked++;
      if (holds === other.holds) continue;
      const [here, there] = [formatJson(other.holds), formatJson(holds)];
      // One anomaly for each key and pair of values is enough.
      if (here === there || !received.isNews(`${here} ${there}`)) continue;
      const writes = writesReceived(groundTruth, i);
      if (equal(writes, writesReceived(groundTruth, before))) {
        anomalies.push(unequal(registers, other, truthEvent, writes.size));
      }
    }
    return { anomalies, checked };
  },
  anomalies: {
    /** Two replicas had received the same writes, and show different values. */
    'unequal-replicas': {
      headline: (key) => `Replicas that received the same writes of ${key} differ`,
      explain(explainer) {
        const node = explainer.fact('node') as string;
        const other = explainer.fact('otherNode') as string;
        const received = pluralize(Number(explainer.fact('received')), 'write');
        return {
          sentence: say`Replicas ${node} and ${other} had received the same ${received} of ${explainer.key}, but then ${node} held ${explainer.pair(explainer.fact('here'))}, and ${other} ${explainer.pair(explainer.fact('there'))}: ${strong('what a replica shows depends on the order in which it hears of writes.')}`,
        };
      },
    },
  },
});

/**
 * The writes of a key that one life of a replica has received: a flag for each number, and two words that represent their set.
 */
interface Inbox {
  readonly life: number;
  readonly has: boolean[];
  sum: number;
  mix: number;
}

/** The writes of one key, as each replica has received them. */
class Received {
  /** Numbers of writes by value. Numbers are keys themselves, for speed; other values are replaced by their text. */
  readonly #numbers = new Map<number | string, number>();
  /** The inbox of each node's current life. */
  readonly #inboxes = new Map<string, Inbox>();
  /** For each set of writes, the index of the revelation by which a replica first had received exactly these. */
  readonly #first = new Map<number, number>();
  readonly #told = new Set<string>();

  /**
   * Adds a revelation. Returns the index of an earlier one by which a replica had, very probably, received the same
   * writes; undefined if there is none.
   */
  add({ node, life, value }: GroundTruthEvent, at: number): number | undefined {
    const number = this.#number(value);
    let inbox = this.#inboxes.get(node);
    if (inbox?.life !== life) {
      inbox = { life, has: [], sum: 0, mix: 0 };
      this.#inboxes.set(node, inbox);
    }
    while (inbox.has.length <= number) inbox.has.push(false);
    if (!inbox.has[number]) {
      inbox.has[number] = true;
      inbox.sum = (inbox.sum + scatter(number)) >>> 0;
      inbox.mix = (inbox.mix ^ scatter(~number)) >>> 0;
    }
    // Contains as many bits of the two words as a double holds exactly.
    const set = inbox.sum * 2 ** 21 + (inbox.mix >>> 11);
    const first = this.#first.get(set);
    if (first === undefined) this.#first.set(set, at);
    return first;
  }

  #number(value: Value): number {
    const name = typeof value === 'number' ? value : formatJson(value);
    let number = this.#numbers.get(name);
    if (number === undefined) this.#numbers.set(name, (number = this.#numbers.size));
    return number;
  }

  isNews(text: string): boolean {
    if (this.#told.has(text)) return false;
    this.#told.add(text);
    return true;
  }
}

/**
 * Returns the writes that a replica had received in the current life up to a revelation, as the texts of their values.
 */
function writesReceived(groundTruth: readonly GroundTruthEvent[], index: number): Set<string> {
  const { node, life, key } = groundTruth[index] as GroundTruthEvent;
  const until = groundTruth.slice(0, index + 1);
  const own = until.filter((one) => one.node === node && one.life === life && one.key === key);
  return new Set(own.map(({ value }) => formatJson(value)));
}

function equal(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size === other.size && [...one].every((value) => other.has(value));
}

function unequal(
  registers: Registers,
  one: GroundTruthEvent,
  other: GroundTruthEvent,
  received: number,
): Anomaly {
  const register = registers.byKey.get(one.key);
  return new Witness().add(register?.find(one.holds)?.write, register?.find(other.holds)?.write).anomaly({
    kind: 'unequal-replicas',
    guarantee: 'strong-eventual-consistency',
    ...(register && { register }),
    facts: {
      here: one.holds,
      there: other.holds,
      node: one.node,
      otherNode: other.node,
      atMs: other.at / 1e6,
      received,
    },
  });
}

/** Spreads a number over 32 bits (the finalizer of MurmurHash3). */
function scatter(number: number): number {
  let word = Math.imul(number + 0x9e3779b9, 0x85ebca6b);
  word = Math.imul(word ^ (word >>> 13), 0xc2b2ae35);
  return (word ^ (word >>> 16)) >>> 0;
}
