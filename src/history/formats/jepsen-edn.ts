import { consumerFields } from '../consumer-events.js';
import { type HistoryEvent, NEMESIS, type OperationError, type Value } from '../event.js';
import { formatEdn } from '../format-edn.js';
import { stepNames } from '../steps.js';

/** Words that EDN can write as keywords and read back unchanged. */
const KEYWORD = /^[A-Za-z][\w.*+!?<>=-]*(?:\/[\w.*+!?<>=-]+)?$/;

/** Options for events in EDN. */
export interface EdnOptions {
  /** True if events name keys. Values are then `[key value]`, as in Jepsen's independent tests. */
  readonly isKeyed: boolean;
}

/**
 * Formats an event as an EDN map, as in Jepsen's `history.edn`, on one line without the line break. Types and kinds of
 * operations become keywords, texts stay texts.
 */
export function formatEdnEvent(event: HistoryEvent, { isKeyed }: EdnOptions): string {
  const {
    index,
    time,
    type,
    process,
    f,
    key,
    value,
    node,
    user,
    error,
    final,
    untimed,
    exact = {},
    source,
  } = event;
  const own = formatValue(f, exact.value === undefined ? value : exact.value);
  const shown = isKeyed && process !== NEMESIS ? `[${formatEdn(exact.key ?? key ?? null)} ${own}]` : own;
  const rest = [
    node === undefined ? '' : `, :node ${formatEdn(node)}`,
    user === undefined ? '' : `, :user ${formatEdn(user)}`,
    error === undefined ? '' : `, :error ${formatError(error)}`,
    final ? ', :final? true' : '',
    untimed ? ', :untimed true' : '',
    ...Object.entries(consumerFields(event.consumer ?? {})).map(
      ([name, field]) => `, :${name} ${formatEdn(field)}`,
    ),
    source
      ? `, :source {:line ${source.line}${source.index === undefined ? '' : `, :index ${source.index}`}}`
      : '',
  ];
  const who = process === NEMESIS ? `:${NEMESIS}` : process;
  return `{:index ${index}, :time ${time}, :type :${type}, :process ${who}, :f ${keyword(f)}, :value ${shown}${rest.join('')}}`;
}

const keyword = (word: string): string => (KEYWORD.test(word) ? `:${word}` : formatEdn(word));

const formatError = ({ kind, text }: OperationError): string =>
  text === undefined ? keyword(kind) : `[${keyword(kind)} ${formatEdn(text)}]`;

/** Formats a value; the names of the steps of a transaction become keywords, as Elle has them. */
function formatValue(f: string, value: Value): string {
  if (f !== 'txn' || !Array.isArray(value)) return formatEdn(value);
  const steps = Array.from(value as readonly Value[], (step) => {
    const [name = null, ...rest] = Array.isArray(step) ? (step as readonly Value[]) : [];
    return stepNames.has(name)
      ? `[:${name as string}${rest.map((one) => ` ${formatEdn(one)}`).join('')}]`
      : formatEdn(step);
  });
  return `[${steps.join(' ')}]`;
}
