import { type Explainer, type Narrative, openingActor, theActor } from '../../api/explainer.js';
import { readerBetween } from '../../api/version-order.js';
import { enumerate, say, type Sentence, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';

/** No order of all writes explains some reads of several keys. */
export function prefixViolation(explainer: Explainer): Narrative | undefined {
  const snapshots = explainer.operations.filter(({ f }) => f === 'multi-read');
  const snapshotsRead = snapshots.map((snapshot) => contentsOf(explainer, snapshot));
  const [first] = snapshotsRead;
  if (!first || snapshotsRead.some(({ missed }) => missed.length === 0)) return undefined;
  const order = orderOfWrites(explainer, snapshotsRead);
  return {
    sentence: snapshotsRead.length === 1 ? alone(explainer, first) : together(explainer, snapshotsRead),
    ...(order && { order }),
  };
}

/** A read of several keys: the writes that it returned, and those that it missed. */
interface SnapshotContents {
  readonly snapshot: Operation;
  readonly contained: readonly Operation[];
  readonly missed: readonly Operation[];
}

function contentsOf(explainer: Explainer, snapshot: Operation): SnapshotContents {
  const writes = (indexes: readonly number[]): Operation[] =>
    indexes.flatMap((index) => explainer.operation(index) ?? []);
  const missed = writes(
    explainer
      .relations('older version')
      .filter(({ from }) => from === snapshot.index)
      .map(({ to }) => to),
  );
  const contained = writes(
    explainer
      .relations('reads from')
      .filter(({ to }) => to === snapshot.index)
      .map(({ from }) => from),
  );
  return { snapshot, missed, contained };
}

function alone(explainer: Explainer, { snapshot, missed, contained }: SnapshotContents): Sentence {
  const gap = missed[0] as Operation;
  // The value of the missed key was read too, but the sentence is about the other keys.
  const newest = contained.filter(({ key }) => key !== gap.key).at(-1);
  const saw = newest ? say`it saw ${written(explainer, newest)}, but ` : '';
  return say`At ${explainer.at(snapshot.invokedAt)} ${theActor(snapshot)} read several keys at once: ${saw}not ${written(explainer, gap)}, although that came first. ${strong('What it saw has a gap: it never was the state at any one time.')}`;
}

function together(explainer: Explainer, snapshotsRead: readonly SnapshotContents[]): Sentence {
  const lines = snapshotsRead.map(({ snapshot, missed, contained }, index) => {
    const missedBefore =
      snapshotsRead[(index + snapshotsRead.length - 1) % snapshotsRead.length]?.missed ?? [];
    const shown = contained.filter((write) => missedBefore.includes(write));
    const saw =
      shown.length > 0
        ? shown
        : contained.filter(({ key }) => !missed.some((gap) => gap.key === key)).slice(-1);
    const has = saw.length > 0 ? say`saw ${each(explainer, saw)} but ` : '';
    return say`${openingActor(snapshot)} ${has}not ${each(explainer, missed)}. `;
  });
  const circle =
    snapshotsRead.length === 2
      ? say`Each of the two misses something that the other one has: ${strong('no one order of all writes leads through both.')}`
      : say`Each of them misses something that the next one has: ${strong('no one order of all writes leads through all of them.')}`;
  return say`${lines.flat()}${circle}`;
}

function each(explainer: Explainer, writes: readonly Operation[]): Sentence {
  return enumerate(writes.map((write) => written(explainer, write)));
}

function written(explainer: Explainer, write: Operation): Sentence {
  return say`${explainer.pair(write.input, write, write.key)}`;
}

/** Says how it is known that the missed write came before the one that was read. */
function orderOfWrites(
  explainer: Explainer,
  snapshotsRead: readonly SnapshotContents[],
): Sentence | undefined {
  const steps = explainer.relations('real time').flatMap(({ from, to }) => {
    const [ended, began] = [explainer.operation(from), explainer.operation(to)];
    return ended && began ? [{ ended, began }] : [];
  });
  const missed = new Set(snapshotsRead.flatMap((sight) => sight.missed));
  const own = snapshotsRead.flatMap(({ missed: gaps, contained }) =>
    gaps.flatMap((gap) => contained.filter(({ key }) => key === gap.key).map((older) => ({ older, gap }))),
  );
  const clauses: Sentence[] = [];
  for (const { ended, began } of steps) {
    if (ended.f === 'write') {
      clauses.push(
        say`${explainer.pair(ended.input, ended, ended.key)} was acknowledged at ${explainer.at(ended.completedAt)}, before the write of ${explainer.pair(began.input, began, began.key)} began at ${explainer.at(began.invokedAt)}`,
      );
    } else {
      const shown = [...missed, ...own.map(({ older }) => older)].find(
        (write) => readerBetween(explainer, write, began) === ended,
      );
      const what = shown ? explainer.pair(shown.input, shown, shown.key) : explainer.what(ended);
      clauses.push(
        say`${theActor(ended)} had read ${what} by ${explainer.at(ended.completedAt)}, before the write of ${explainer.pair(began.input, began, began.key)} began at ${explainer.at(began.invokedAt)}`,
      );
    }
  }
  if (clauses.length === 0) {
    return say`No order of versions is assumed beyond that every write is newer than a key's initial value.`;
  }
  return say`The order of writes comes from real time: ${clauses.flatMap((clause, index) => say`${index > 0 ? '; ' : ''}${clause}`)}.`;
}
