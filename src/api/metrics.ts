/** Metrics that a replica reports about itself, by name; null removes one. */
export type Metrics = Readonly<Record<string, number | null>>;

/** Milliseconds during which changes are collected, so that they become one line. */
const PAUSE_MS = 20;

/**
 * Formats metrics as a line of the log: `tells leads=3 position=17`, or `tells leads=` for a metric that is removed.
 * Characters that a name cannot have there are replaced.
 */
export function formatMetrics(metrics: Metrics): string {
  const words = Object.entries(metrics).map(
    ([name, figure]) => `${name.replace(/[^\w.-]/g, '_')}=${figure ?? ''}`,
  );
  return `tells ${words.join(' ')}`;
}

/** Returns the metrics in a line of a log, given without its time; undefined for other lines. */
export function parseMetrics(text: string): Metrics | undefined {
  if (!/^tells( [\w.-]+=(-?\d+(\.\d+)?(e[+-]?\d+)?)?)+$/.test(text)) return undefined;
  const words = text.split(' ').slice(1);
  return Object.fromEntries(
    words.map((word) => {
      const [name = '', figure = ''] = word.split('=');
      return [name, figure === '' ? null : Number(figure)];
    }),
  );
}

/**
 * Writes the metrics that a replica reports into its log, if they have changed.
 * @param after runs an action after some milliseconds, so that frequent changes do not fill the log; if absent, every
 *   change is written
 * @returns the replica's `Host.tell`
 */
export function metricsLog(
  log: (text: string) => void,
  after?: (delayMs: number, action: () => void) => void,
): (metrics: Metrics) => void {
  const written = new Map<string, number | null>();
  const waiting = new Map<string, number | null>();
  let isPaused = false;
  const write = (): void => {
    if (waiting.size === 0) return;
    log(formatMetrics(Object.fromEntries(waiting)));
    for (const [name, figure] of waiting) written.set(name, figure);
    waiting.clear();
    if (!after) return;
    isPaused = true;
    after(PAUSE_MS, () => {
      isPaused = false;
      write();
    });
  };
  return (metrics) => {
    for (const [name, figure] of Object.entries(metrics)) {
      if (written.get(name) === figure) waiting.delete(name);
      else if (figure === null || Number.isFinite(figure)) waiting.set(name, figure);
    }
    if (!isPaused) write();
  };
}
