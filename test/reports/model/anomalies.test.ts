import { describe, expect, it } from 'vitest';
import { explainAnomaly } from '../../../reports/model/anomalies.js';
import type { Anomaly, AnomalyKind } from '../../../src/api/anomaly.js';
import type { Guarantee } from '../../../src/api/checker.js';
import { plainText } from '../../../src/base/sentence.js';
import { checkerOf } from '../../../src/check/pipeline/registry.js';
import type { History } from '../../../src/history/operation.js';
import { type Draft, inspect, m, makeHistory, r, w } from '../../check/make-history.js';

/** Returns a history whose times are in milliseconds after the first second. */
function history(...drafts: readonly Draft[]): History {
  const ns = (ms: number): number => 1e9 + ms * 1e6;
  return makeHistory(
    ...drafts.map(({ invoked, ended, ...rest }) => ({
      ...rest,
      invoked: ns(invoked),
      ...(ended !== undefined && { ended: ns(ended) }),
    })),
  );
}

/** Returns the only anomaly that a checker finds. */
function only(of: History, guarantee: Guarantee, kind: AnomalyKind): Anomaly {
  const settings = { minEvidence: 1, maxAnomalies: 5, copies: 2 };
  const { anomalies } = checkerOf(guarantee).check(of, settings);
  const found = anomalies.filter((anomaly) => anomaly.kind === kind);
  expect(found).toHaveLength(1);
  return found[0] as Anomaly;
}

/** Returns all texts of an explanation. */
function described(anomaly: Anomaly, of: History): string {
  const { headline, sentence, order, relations } = explainAnomaly(anomaly, of);
  return [
    `# ${headline}`,
    plainText(sentence),
    ...(order ? [`Order: ${plainText(order)}`] : []),
    ...relations.map(({ relation, reason }) => `${relation.reason}: ${plainText(reason)}`),
  ].join('\n');
}

const fail: Partial<Draft> = { type: 'fail' };
const final: Partial<Draft> = { final: true };

describe('explainAnomaly', () => {
  it('explains a read that missed the client’s own write', () => {
    const of = history(w(1, 'x', 9, 0, 10), w(3, 'x', 17, 20, 24), r(3, 'x', 9, 130, 131));
    expect(described(only(of, 'read-your-writes', 'read-your-writes-violation'), of)).toMatchInlineSnapshot(`
      "# Read-your-writes violation on x
      Client 3 wrote x=17 (acknowledged at 1.024 s). At 1.130 s, it read x and got x=9, an older version (written by client 1, acknowledged at 1.010 s). The client did not see its own write.
      Order: Real time orders the versions: x=9 is older than x=17 because its write was acknowledged at 1.010 s, before the other write began at 1.020 s.
      real time: client 1's write x=9 completed (1.010 s) before client 3's write x=17 was invoked (1.020 s).
      session order: client 3's write x=17 preceded its read x=9 in the same session.
      wr: client 3's read x=9 observed client 1's write x=9.
      rw: client 3's read x=9 has an older version than client 3's write x=17."
    `);
  });

  it('explains a read that missed the client’s own write and returned nothing', () => {
    const of = history(w(3, 'x', 17, 20, 24), m(3, { x: null, y: null, z: null }, 130, 131));
    expect(described(only(of, 'read-your-writes', 'read-your-writes-violation'), of)).toMatchInlineSnapshot(`
      "# Read-your-writes violation on x
      Client 3 wrote x=17 (acknowledged at 1.024 s). At 1.130 s, it read x together with y and z and got x=null, the initial value. The client did not see its own write.
      Order: This assumes only that every write is newer than the initial value, null.
      session order: client 3's write x=17 preceded its read x=null … in the same session.
      rw: client 3's read x=null … has an older version than client 3's write x=17."
    `);
  });

  it('explains a read that missed a write of the same user, from another device or the same', () => {
    const ada = (draft: Draft): Draft => ({ ...draft, user: 'ada' });
    const of = history(w(1, 'x', 9, 0, 10), ada(w(3, 'x', 17, 20, 24)), ada(r(4, 'x', 9, 130, 131)));
    expect(described(only(of, 'user-read-your-writes', 'user-write-missed'), of)).toMatchInlineSnapshot(`
      "# Cross-device read-your-writes violation on x
      Client 3 wrote x=17 (acknowledged at 1.024 s). At 1.130 s, client 4, another device of "ada", read x and got x=9, an older version (written by client 1, acknowledged at 1.010 s). The user did not see their own write.
      Order: Real time orders the versions: x=9 is older than x=17 because its write was acknowledged at 1.010 s, before the other write began at 1.020 s.
      real time: client 1's write x=9 completed (1.010 s) before client 3's write x=17 was invoked (1.020 s).
      real time: client 3's write x=17 completed (1.024 s) before client 4's read x=9 was invoked (1.130 s).
      wr: client 4's read x=9 observed client 1's write x=9.
      rw: client 4's read x=9 has an older version than client 3's write x=17."
    `);
    const same = history(ada(w(3, 'x', 17, 20, 24)), ada(r(3, 'x', null, 130, 131)));
    expect(
      plainText(explainAnomaly(only(same, 'user-read-your-writes', 'user-write-missed'), same).sentence),
    ).toMatchInlineSnapshot(
      `"Client 3 wrote x=17 (acknowledged at 1.024 s). At 1.130 s, it read x and got x=null, the initial value. The client did not see its own write."`,
    );
  });

  it('explains a read of a version that is older by real time', () => {
    const of = history(
      w(1, 'x', 9, 0, 10),
      w(2, 'x', 17, 20, 24),
      r(3, 'x', 17, 130, 131),
      r(3, 'x', 9, 140, 141),
    );
    expect(described(only(of, 'monotonic-reads', 'non-monotonic-read'), of)).toMatchInlineSnapshot(`
      "# Non-monotonic read of x
      Client 3 had read x=17 by 1.131 s. At 1.140 s, it read x and got x=9, an older version (written by client 1, acknowledged at 1.010 s). Its reads went back in time.
      Order: Real time orders the versions: x=9 is older than x=17 because its write was acknowledged at 1.010 s, before the other write began at 1.020 s.
      real time: client 1's write x=9 completed (1.010 s) before client 2's write x=17 was invoked (1.020 s).
      wr: client 3's read x=17 observed client 2's write x=17.
      session order: client 3's read x=17 preceded its read x=9 in the same session.
      wr: client 3's read x=9 observed client 1's write x=9.
      rw: client 3's read x=9 has an older version than client 3's read x=17."
    `);
  });

  it('explains a read of a version that the client had already seen replaced', () => {
    const of = history(
      w(1, 'x', 9, 0, 100),
      w(2, 'x', 17, 0, 100),
      r(3, 'x', 9, 130, 131),
      r(3, 'x', 17, 140, 141),
      r(3, 'x', 9, 150, 151),
    );
    expect(described(only(of, 'monotonic-reads', 'non-monotonic-read'), of)).toMatchInlineSnapshot(`
      "# Non-monotonic read of x
      Client 3 read x=9 at 1.130 s, then x=17 at 1.140 s, and then x=9 at 1.150 s. It returned to a version that it had moved past.
      Order: This holds for every version order: whichever version is newer, one of the two steps goes backward.
      wr: client 3's read x=9 observed client 1's write x=9.
      session order: client 3's read x=9 preceded its read x=17 in the same session.
      wr: client 3's read x=17 observed client 2's write x=17.
      session order: client 3's read x=17 preceded its read x=9 in the same session.
      wr: client 3's read x=9 observed client 1's write x=9."
    `);
  });

  it('explains a snapshot that misses an earlier write', () => {
    const of = history(w(1, 'x', 1, 0, 10), w(1, 'y', 2, 20, 30), m(2, { x: null, y: 2 }, 40, 41));
    expect(described(only(of, 'consistent-prefix', 'prefix-violation'), of)).toMatchInlineSnapshot(`
      "# Consistent-prefix violation on x and y
      Client 2 saw y=2 but not x=1 in one read at 1.040 s. The missing write came first. The read is not a snapshot of any point in time.
      Order: Real time orders the writes: x=1 was acknowledged at 1.010 s, before the write of y=2 began at 1.020 s.
      rw: client 2's read x=null y=2 has an older version than client 1's write x=1.
      real time: client 1's write x=1 completed (1.010 s) before client 1's write y=2 was invoked (1.020 s).
      wr: client 2's read x=null y=2 observed client 1's write y=2."
    `);
  });

  it('explains a snapshot that misses an earlier write, where only another read proves the order', () => {
    const of = history(
      w(1, 'x', 1, 0),
      r(4, 'x', 1, 5, 10),
      w(3, 'y', 2, 20, 30),
      m(2, { x: null, y: 2 }, 40, 41),
    );
    expect(described(only(of, 'consistent-prefix', 'prefix-violation'), of)).toMatchInlineSnapshot(`
      "# Consistent-prefix violation on x and y
      Client 2 saw y=2 but not x=1 in one read at 1.040 s. The missing write came first. The read is not a snapshot of any point in time.
      Order: Real time orders the writes: client 4 had read x=1 by 1.010 s, before the write of y=2 began at 1.020 s.
      rw: client 2's read x=null y=2 has an older version than client 1's write x=1.
      wr: client 4's read x=1 observed client 1's write x=1.
      real time: client 4's read x=1 completed (1.010 s) before client 3's write y=2 was invoked (1.020 s).
      wr: client 2's read x=null y=2 observed client 3's write y=2."
    `);
  });

  it('explains a long fork', () => {
    const of = history(
      w(1, 'x', 1, 0, 100),
      w(2, 'y', 2, 0, 100),
      m(3, { x: 1, y: null }, 110, 111),
      m(4, { x: null, y: 2 }, 110, 111),
    );
    expect(described(only(of, 'consistent-prefix', 'long-fork'), of)).toMatchInlineSnapshot(`
      "# Long fork on y and x
      Client 3 saw x=1 but not y=2 in one read at 1.110 s. Client 4 saw y=2 but not x=1 in one read at 1.110 s. Each read misses a write that the other one saw. No single write order explains them all.
      Order: This assumes only that every write is newer than the initial value.
      rw: client 3's read x=1 y=null has an older version than client 2's write y=2.
      wr: client 4's read x=null y=2 observed client 2's write y=2.
      rw: client 4's read x=null y=2 has an older version than client 1's write x=1.
      wr: client 3's read x=1 y=null observed client 1's write x=1."
    `);
  });

  it('explains a stale read', () => {
    const of = history(w(1, 'x', 9, 0, 10), w(2, 'x', 17, 20, 24), r(3, 'x', 9, 174, 180));
    expect(described(only(of, 'regular-register', 'stale-read'), of)).toMatchInlineSnapshot(`
      "# Stale read of x
      At 1.174 s, client 3 began a read of x that returned x=9, but client 2's write x=17 had been acknowledged at 1.024 s, 150 ms earlier. The value had already been overwritten.
      Order: Real time orders the versions: x=9 is older than x=17 because its write was acknowledged at 1.010 s, before the other write began at 1.020 s.
      real time: client 1's write x=9 completed (1.010 s) before client 2's write x=17 was invoked (1.020 s).
      real time: client 2's write x=17 completed (1.024 s) before client 3's read x=9 was invoked (1.174 s).
      wr: client 3's read x=9 observed client 1's write x=9.
      rw: client 3's read x=9 has an older version than client 2's write x=17."
    `);
  });

  it('explains a stale read of the initial value', () => {
    const of = history(w(2, 'x', 17, 20, 24), r(3, 'x', null, 174, 180));
    expect(described(only(of, 'regular-register', 'stale-read'), of)).toMatchInlineSnapshot(`
      "# Stale read of x
      At 1.174 s, client 3 began a read of x that returned x=null, but client 2's write x=17 had been acknowledged at 1.024 s, 150 ms earlier. The read returned the initial value.
      Order: This assumes only that every write is newer than the initial value, null.
      real time: client 2's write x=17 completed (1.024 s) before client 3's read x=null was invoked (1.174 s).
      rw: client 3's read x=null has an older version than client 2's write x=17."
    `);
  });

  it('explains a stale read of a value whose write was not acknowledged', () => {
    const of = history(w(1, 'x', 9, 0), r(4, 'x', 9, 5, 10), w(2, 'x', 17, 20, 24), r(3, 'x', 9, 174, 180));
    expect(described(only(of, 'linearizability', 'stale-read'), of)).toMatchInlineSnapshot(`
      "# Stale read of x
      At 1.174 s, client 3 began a read of x that returned x=9, but client 2's write x=17 had been acknowledged at 1.024 s, 150 ms earlier. The value had already been overwritten.
      Order: Real time orders the versions: x=9 is older than x=17 because client 4 had read x=9 by 1.010 s, before the other write began at 1.020 s.
      wr: client 4's read x=9 observed client 1's write x=9.
      real time: client 4's read x=9 completed (1.010 s) before client 2's write x=17 was invoked (1.020 s).
      real time: client 2's write x=17 completed (1.024 s) before client 3's read x=9 was invoked (1.174 s).
      wr: client 3's read x=9 observed client 1's write x=9.
      rw: client 3's read x=9 has an older version than client 2's write x=17."
    `);
  });

  it('explains a lost write', () => {
    const of = history(
      w(1, 'x', 9, 0, 10),
      w(2, 'x', 17, 20, 24),
      inspect('n1', { x: 9 }, 1000, 1001),
      inspect('n2', {}, 1002, 1003),
      { ...r(5, 'x', 9, 1010, 1011), ...final, node: 'n1' },
    );
    expect(described(only(of, 'durability', 'lost-write'), of)).toMatchInlineSnapshot(`
      "# Lost write to x
      Client 2's write x=17 was acknowledged at 1.024 s, and no later acknowledged write overwrote it. After all faults had healed, all 3 final reads of x returned older values. The newest, from replica n1, was x=9. The acknowledged write was lost.
      Order: Real time orders the versions: x=9 is older than x=17 because its write was acknowledged at 1.010 s, before the other write began at 1.020 s.
      real time: client 1's write x=9 completed (1.010 s) before client 2's write x=17 was invoked (1.020 s).
      real time: client 2's write x=17 completed (1.024 s) before replica n1's state x=9 was read (2.000 s).
      wr: replica n1's state x=9 reflects client 1's write x=9.
      rw: replica n1's state x=9 has an older version than client 2's write x=17."
    `);
  });

  it('explains a value that was never written', () => {
    const of = history(w(1, 'x', 9, 0, 10), r(3, 'x', 99, 20, 21));
    expect(described(only(of, 'integrity', 'thin-air-read'), of)).toMatchInlineSnapshot(`
      "# Garbage read of x
      At 1.020 s, client 3 read x=99. No client ever wrote 99 to x."
    `);
  });

  it('explains a value that was never written and a replica holds', () => {
    const of = history(w(1, 'x', 9, 0, 10), inspect('n2', { x: 99 }, 20, 21));
    expect(described(only(of, 'integrity', 'thin-air-read'), of)).toMatchInlineSnapshot(`
      "# Garbage read of x
      At 1.020 s, replica n2 stored x=99. No client ever wrote 99 to x."
    `);
  });

  it('explains a read of a failed write', () => {
    const of = history({ ...w(1, 'x', 9, 0, 10), ...fail }, r(3, 'x', 9, 20, 21));
    expect(described(only(of, 'integrity', 'failed-write-visible'), of)).toMatchInlineSnapshot(`
      "# Aborted read of x
      Client 1's write x=9 definitely failed at 1.010 s. At 1.020 s, client 3 read x=9. A failed write took effect.
      wr: client 3's read x=9 observed client 1's write x=9."
    `);
  });

  it('explains a read from the future', () => {
    const of = history(r(3, 'x', 9, 0, 5), w(1, 'x', 9, 10, 20));
    expect(described(only(of, 'integrity', 'read-from-the-future'), of)).toMatchInlineSnapshot(`
      "# Future read of x
      Client 3 read x=9 at 1.005 s, but client 1 did not begin to write that value until 1.010 s. The value was read before it was written.
      real time: client 3's read x=9 completed (1.005 s) before client 1's write x=9 was invoked (1.010 s).
      wr: client 3's read x=9 observed client 1's write x=9."
    `);
  });

  it('explains a write with too few copies', () => {
    const of = history(
      { ...w(1, 'x', 9, 0, 10), node: 'n1' },
      { ...w(2, 'x', 17, 20, 24), node: 'n2' },
      inspect('n1', { x: 17 }, 1000, 1001),
      inspect('n2', { x: 9 }, 1002, 1003),
    );
    expect(described(only(of, 'write-quorum', 'under-replicated-write'), of)).toMatchInlineSnapshot(`
      "# Under-replicated write to x
      Client 2's write x=17 was acknowledged at 1.024 s, so 2 of 2 replicas should store it or a newer version. At the end, only 1 did: replica n2 had x=9.
      Order: Real time orders the versions: x=9 is older than x=17 because its write was acknowledged at 1.010 s, before the other write began at 1.020 s.
      real time: client 1's write x=9 completed (1.010 s) before client 2's write x=17 was invoked (1.020 s).
      real time: client 2's write x=17 completed (1.024 s) before replica n2's state x=9 was read (2.002 s).
      wr: replica n2's state x=9 reflects client 1's write x=9.
      rw: replica n2's state x=9 has an older version than client 2's write x=17."
    `);
  });

  it('explains a newer value read before an older one', () => {
    const of = history(
      w(1, 'x', 9, 0, 10),
      w(2, 'x', 17, 20, 900),
      r(3, 'x', 17, 100, 110),
      r(4, 'x', 9, 120, 130),
    );
    expect(described(only(of, 'linearizability', 'new-old-inversion'), of)).toMatchInlineSnapshot(`
      "# New-old inversion on x
      Client 3 had read x=17 by 1.110 s (the write was not yet acknowledged, but the read proves that it had taken effect). At 1.120 s, client 4 began a read that returned x=9. The older value was read after the newer one.
      Order: Real time orders the versions: x=9 is older than x=17 because its write was acknowledged at 1.010 s, before the other write began at 1.020 s.
      real time: client 1's write x=9 completed (1.010 s) before client 2's write x=17 was invoked (1.020 s).
      wr: client 3's read x=17 observed client 2's write x=17.
      real time: client 3's read x=17 completed (1.110 s) before client 4's read x=9 was invoked (1.120 s).
      wr: client 4's read x=9 observed client 1's write x=9.
      rw: client 4's read x=9 has an older version than client 3's read x=17."
    `);
  });

  it('explains two values that must each come before the other', () => {
    const of = history(
      w(1, 'x', 9, 0, 900),
      w(2, 'x', 17, 0, 900),
      r(3, 'x', 9, 100, 110),
      r(4, 'x', 17, 120, 130),
      r(5, 'x', 9, 140, 150),
    );
    expect(described(only(of, 'linearizability', 'non-linearizable'), of)).toMatchInlineSnapshot(`
      "# Non-linearizable operations on x
      On x, client 3's read x=9 completed (1.110 s) before client 4's read x=17 began (1.120 s), so 9 must precede 17. However, client 4's read x=17 completed (1.130 s) before client 5's read x=9 began (1.140 s), so 17 must precede 9. No linearization satisfies both.
      Order: This holds for every version order.
      wr: client 3's read x=9 observed client 1's write x=9.
      wr: client 5's read x=9 observed client 1's write x=9.
      wr: client 4's read x=17 observed client 2's write x=17.
      real time: client 3's read x=9 completed (1.110 s) before client 4's read x=17 was invoked (1.120 s).
      real time: client 4's read x=17 completed (1.130 s) before client 5's read x=9 was invoked (1.140 s)."
    `);
  });

  it('explains an anomaly that lacks the operations expected for its kind', () => {
    const of = history(w(1, 'x', 9, 0, 10), r(3, 'x', 9, 20, 30));
    const operations = of.operations.map(({ index }) => index);
    const kinds = [
      'read-your-writes-violation',
      'user-write-missed',
      'non-monotonic-read',
      'prefix-violation',
      'stale-read',
      'lost-write',
      'new-old-inversion',
      'non-linearizable',
      'a kind of tomorrow',
    ] as AnomalyKind[];
    for (const kind of kinds) {
      const bare: Anomaly = { kind, guarantee: 'integrity', operations, relations: [], facts: {} };
      expect(plainText(explainAnomaly(bare, of).sentence)).toBe(
        "Together, client 1's write x=9 and client 3's read x=9 violate integrity.",
      );
      const empty: Anomaly = {
        ...bare,
        operations: [99],
        relations: [{ from: 98, to: 99, reason: 'real time' }],
      };
      expect(plainText(explainAnomaly(empty, of).sentence)).toBe('The history violates integrity.');
    }
  });

  it('links its words to the operations', () => {
    const of = history(w(1, 'x', 9, 0, 10), w(3, 'x', 17, 20, 24), r(3, 'x', 9, 130, 131));
    const anomaly = only(of, 'read-your-writes', 'read-your-writes-violation');
    const linked = explainAnomaly(anomaly, of).sentence.flatMap(({ text, operation }) =>
      operation === undefined ? [] : [[text, of.operations.find(({ index }) => index === operation)?.f]],
    );
    expect(linked).toEqual([
      ['x=17', 'write'],
      ['x=9', 'read'],
    ]);
  });
});

describe('explainAnomaly, for violations of causality', () => {
  it('explains an answer without its question', () => {
    const of = history(
      w(1, 'question', 'when?', 0, 10),
      r(2, 'question', 'when?', 20, 30),
      w(2, 'answer', 'now', 40, 50),
      r(3, 'answer', 'now', 60, 70),
      r(3, 'question', null, 80, 90),
    );
    expect(described(only(of, 'causal-consistency', 'causality-violation'), of)).toMatchInlineSnapshot(`
      "# Causality violation on key question
      Client 1 wrote question="when?" at 1.000 s. Client 2 read it. Its next step was write answer="now". Client 3 read it. Yet at 1.080 s, client 3 read question and got question=null. It saw the effect, but not its cause.
      Order: The version order follows from what clients had seen when they wrote, not from clocks.
      wr: client 2's read question="when?" observed client 1's write question="when?".
      session order: client 2's read question="when?" preceded its write answer="now" in the same session.
      wr: client 3's read answer="now" observed client 2's write answer="now".
      session order: client 3's read answer="now" preceded its read question=null in the same session.
      rw: client 3's read question=null has an older version than client 1's write question="when?"."
    `);
    expect(described(only(of, 'writes-follow-reads', 'write-without-its-reads'), of)).toMatchInlineSnapshot(`
      "# Writes-follow-reads violation on key question
      Client 1 wrote question="when?" at 1.000 s. Client 2 read it. Its next step was write answer="now". Client 3 read it. Yet at 1.080 s, client 3 read question and got question=null. It saw the effect, but not its cause.
      Order: The version order follows from what clients had seen when they wrote, not from clocks.
      wr: client 2's read question="when?" observed client 1's write question="when?".
      session order: client 2's read question="when?" preceded its write answer="now" in the same session.
      wr: client 3's read answer="now" observed client 2's write answer="now".
      session order: client 3's read answer="now" preceded its read question=null in the same session.
      rw: client 3's read question=null has an older version than client 1's write question="when?"."
    `);
  });

  it('explains concurrent writes that were seen in two orders', () => {
    const of = history(w(1, 'x', 1, 0, 10), w(2, 'x', 2, 0, 10), r(1, 'x', 2, 20, 30), r(2, 'x', 1, 20, 30));
    expect(described(only(of, 'causal-convergence', 'divergent-order'), of)).toMatchInlineSnapshot(`
      "# Divergent write order
      The reads imply that client 2's write x=2 must come after client 1's write x=1 and client 1's write x=1 must come after client 2's write x=2. These constraints form a cycle, so no single write order explains all reads.
      session order: client 1's write x=1 preceded its read x=2 in the same session.
      wr: client 1's read x=2 observed client 2's write x=2.
      ww: client 1's write x=1 is ordered before client 2's write x=2, because a client that depended on the former read the latter.
      session order: client 2's write x=2 preceded its read x=1 in the same session.
      wr: client 2's read x=1 observed client 1's write x=1.
      ww: client 2's write x=2 is ordered before client 1's write x=1, because a client that depended on the former read the latter."
    `);
  });

  it('explains reads of one client that no order allows', () => {
    const of = history(
      w(1, 'z', 1, 0, 10),
      w(1, 'x', 1, 20, 30),
      w(1, 'y', 1, 40, 50),
      w(2, 'x', 2, 0, 10),
      r(2, 'z', null, 60, 70),
      r(2, 'y', 1, 80, 90),
      r(2, 'x', 2, 100, 110),
    );
    expect(described(only(of, 'causal-memory', 'disordered-memory'), of)).toMatchInlineSnapshot(`
      "# Causal memory violation
      The reads of client 2 imply that client 2's write x=2 must come after client 1's write x=1. Therefore, client 1's write z=1 precedes client 2's read z=null. No single write order explains all of its reads.
      session order: client 1's write z=1 preceded its write x=1 in the same session.
      session order: client 1's write x=1 preceded its write y=1 in the same session.
      wr: client 2's read y=1 observed client 1's write y=1.
      session order: client 2's read y=1 preceded its read x=2 in the same session.
      wr: client 2's read x=2 observed client 2's write x=2.
      ww: client 1's write x=1 is ordered before client 2's write x=2, because a client that depended on the former read the latter.
      session order: client 2's write x=2 preceded its read z=null in the same session.
      rw: client 2's read z=null has an older version than client 1's write z=1."
    `);
  });

  it('explains two clients that each missed the other’s write', () => {
    const of = history(
      w(1, 'x', 1, 0, 10),
      w(2, 'y', 1, 0, 10),
      r(1, 'y', null, 20, 30),
      r(2, 'x', null, 20, 30),
    );
    expect(described(only(of, 'sequential-consistency', 'non-sequential'), of)).toMatchInlineSnapshot(`
      "# Sequential consistency violation
      Consider client 1's write x=1, client 1's read y=null, client 2's write y=1 and client 2's read x=null. In every possible order of these operations, some read returns the wrong value.
      session order: client 1's write x=1 preceded its read y=null in the same session.
      rw: client 1's read y=null has an older version than client 2's write y=1.
      session order: client 2's write y=1 preceded its read x=null in the same session.
      rw: client 2's read x=null has an older version than client 1's write x=1."
    `);
  });
});
