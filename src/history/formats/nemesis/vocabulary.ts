/**
 * Words that nemeses use for faults, and the kind of fault that each means. If a name has words of several kinds, the
 * first kind in this list counts: `slow-disk` is about a disk, `corrupt-packet` about packets.
 */
const faultWords: readonly (readonly [kind: string, words: string])[] = [
  ['clock', 'clock clocks skew skews skewed bump strobe drift time ntp'],
  [
    'partition',
    'partition partitions partitioned partitioner isolate isolated isolation disconnect disconnected cut sever severed bridge ring halves majority majorities minority blackhole unplug',
  ],
  ['disk', 'disk disks drive fill full lazyfs fsync'],
  [
    'packet',
    'packet packets loss lossy flaky delay delays delayed latency slow slowed slowing netem throttle jitter reorder duplicate disrupt disrupted',
  ],
  ['file-corruption', 'bitflip bitflips truncate truncated corrupt corrupts corrupted corruption chunks'],
  ['wipe', 'wipe wiped'],
  ['pause', 'pause paused pauses suspend suspended freeze frozen sigstop stall stalled hang hammer'],
  [
    'kill',
    'kill killed kills killer crash crashed crashes terminate terminated shutdown sigkill poweroff powerfail stopped down',
  ],
  ['members', 'leave left remove removed shrink evict evicted decommission membership member members'],
];

/** Kinds of faults that end with their own action, however long their damage lasts. */
const done: ReadonlySet<string> = new Set(['file-corruption', 'wipe']);

const set = (words: string): ReadonlySet<string> => new Set(words.split(' '));

/** Verbs that begin a fault (`start-partition`) or restore something that a fault stopped (`start-node`). */
export const starting = set('start begin inject enable launch boot');

/** Verbs that end a fault (`stop-partition`) or are one (`stop-node`). */
export const stopping = set('stop end');

/**
 * Verbs that end faults, the kinds of faults that they end, and whether they also end faults that no other action of a
 * file ends.
 */
const cures: readonly (readonly [verbs: string, kinds: readonly string[], isGeneral: boolean])[] = [
  ['start begin inject enable launch boot restart restarted reboot revive', ['kill'], false],
  ['join rejoin add grow', ['members'], false],
  ['reset', ['clock'], false],
  ['fast', ['packet'], false],
  ['resume unpause continue thaw unfreeze', ['pause'], true],
  ['heal healed reconnect connect', ['partition', 'packet'], true],
  ['recover restore repair fix free clear undo disable del release unblock', [], true],
];

/** The faults that a verb ends. */
export interface Cure {
  readonly kinds: readonly string[];
  readonly isGeneral: boolean;
}

export const curing: ReadonlyMap<string, Cure> = new Map(
  cures.flatMap(([verbs, kinds, isGeneral]) => verbs.split(' ').map((verb) => [verb, { kinds, isGeneral }])),
);

/** Verbs of actions that change nothing. */
export const looking = set(
  'check verify stats status log get read snapshot view inspect wait sleep noop list dump report measure',
);

/** Words of a result that say that a fault has been undone. */
export const cured = set(
  'healed started restarted resumed running connected reconnected reset recovered restored unpaused rejoined joined',
);

/** Words that do not help to tell actions of one kind apart. */
export const unspecific = set('all any the a of node nodes random some one nemesis fault faults on');

/** Names of things that run on a node: to stop one is a fault, and to start it ends that fault. */
export const running = set(
  'node nodes all db database server servers service process processes replica replicas instance instances master masters primary secondary leader follower broker brokers cluster network',
);

/** Returns the words of a name or a text, in lower case: `startKill-2` has start, kill and 2. */
export function wordsOf(text: string): string[] {
  const words = text
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .match(/[a-z]+|\d+/g);
  return (words ?? []).flatMap((word) => {
    const [, verb, rest] = /^(start|stop)(?!p?ed|p?er|p?ing|up|s$)([a-z]{3,})$/.exec(word) ?? [];
    return verb !== undefined && rest !== undefined ? [verb, rest] : [word];
  });
}

/** Returns the kind of fault that these words mean; undefined if they mean none. */
export function kindIn(words: readonly string[]): string | undefined {
  return kinds.find(([, known]) => words.some((word) => known.has(word)))?.[0];
}

const kinds = faultWords.map(([kind, words]) => [kind, set(words)] as const);

/** Returns whether a word only names a kind of fault. */
export const isKind = (word: string): boolean => kinds.some(([, known]) => known.has(word));

/** Returns whether a fault ends with its own action. */
export const isOverOnceDone = (kind: string, words: readonly string[]): boolean =>
  done.has(kind) || words.includes('strobe');
