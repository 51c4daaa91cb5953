import type { Client, ClientSession } from 'splitbrain';
import { failureOf } from './answers.js';
import { kafkaClient } from './kafka-client.js';
import { requestsOf } from './requests.js';

/** Makes a client that sends the requests of Maelstrom's own clients in the same workload. */
export function connect({ workload = '' }: ClientSession): Client {
  if (workload === 'kafka') return kafkaClient();
  const requests = requestsOf(workload);
  return {
    invoke(operation, ask, done) {
      const { f, node, value } = operation;
      const request = requests[f];
      if (!request) throw new Error(`The workload ${workload} has no operation ${f}.`);
      const body = request.ask(operation);
      const { fields, result, resultOfError } = request;
      ask(node, body, (answer) => {
        const failure = failureOf(body, fields, answer, value);
        if (resultOfError && failure?.error?.kind === `error-${resultOfError.code}`) {
          done({ type: 'ok', value: resultOfError.value });
        } else if (failure || answer.kind !== 'reply') done(failure ?? { type: 'info', value });
        else done({ type: 'ok', value: result?.(answer.body) ?? (result ? null : value) });
      });
    },
  };
}
