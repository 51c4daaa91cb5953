import { formatCount } from '../../../src/base/format.js';
import type { Value } from '../../../src/history/event.js';
import type { RunRecord } from '../record.js';
import { factsWords, type FactWords } from './facts.js';

type Fields = { readonly [name: string]: Value | undefined };

const fieldsOf = (value: Value | undefined): Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as Fields) : {};

const isNumber = (value: Value | undefined): value is number =>
  typeof value === 'number' && Number.isFinite(value);

/**
 * Describes the figures of a run's environment: how many operations were served, how fast, and with how many messages.
 */
export function figureWords({ environment }: Pick<RunRecord, 'environment'>): readonly FactWords[] {
  const { availability, latencyMs, messagesPerOperation } = fieldsOf(environment?.['figures']);
  const { all, servers, clients } = fieldsOf(messagesPerOperation);
  return [
    ...(isNumber(availability)
      ? [
          {
            name: 'availability',
            value: `${Number((availability * 100).toFixed(3))} % of the operations succeeded`,
          },
        ]
      : []),
    ...(latencyMs === undefined ? [] : factsWords({ facts: { latencyMs } })),
    ...(isNumber(all) && isNumber(servers) && isNumber(clients)
      ? [
          {
            name: 'messages',
            value: `${formatCount(all)} per operation: ${formatCount(servers)} between servers, ${formatCount(clients)} with clients`,
          },
        ]
      : []),
  ];
}
