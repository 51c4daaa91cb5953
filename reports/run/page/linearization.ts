import type { Anomaly, AnomalyKind } from '../../../src/api/checker.js';
import { Explainer } from '../../../src/api/explainer.js';
import { truncate } from '../../../src/base/escape.js';
import { actorOf, pair, whatOf } from '../../../src/history/describe-operation.js';
import type { Value } from '../../../src/history/event.js';
import type { History, Operation } from '../../../src/history/operation.js';
import { html, type Markup } from '../../html/markup.js';
import { linearizationDiagram } from '../../picture/linearization-picture.js';
import { longestOrder } from '../../picture/longest-order.js';

const kinds: ReadonlySet<AnomalyKind> = new Set(['stale-read', 'new-old-inversion', 'non-linearizable']);

/** Renders how far the operations of a history that is not linearizable fit into one order, and where they do not. */
export function linearizationMarkup(anomaly: Anomaly, history: History): Markup | false {
  if (!kinds.has(anomaly.kind)) return false;
  const explainer = new Explainer(anomaly, history);
  const longest = longestOrder(explainer.operations.map((operation) => ofOneKey(operation, anomaly.key)));
  if (!longest) return false;
  const { order, holds, stuck } = longest;
  const now = pair(anomaly.key, holds, 24);
  return html`<div class="linearization">
    <h4>As far as one order can go</h4>
    <div class="scroll" tabindex="0" role="group" aria-label="Picture of the longest order">
      ${linearizationDiagram(longest, explainer.times)}
    </div>
    <ol>
      ${order.map((operation) => html`<li>${operationLink(operation)}</li>`)}
      ${stuck.map(
        (operation) =>
          html`<li class="stuck">
            ${operationLink(operation)} cannot come next: the register holds <bdi class="value">${now}</bdi>
          </li>`,
      )}
    </ol>
  </div>`;
}

/** Returns a read of several keys as a read of this one. */
function ofOneKey(operation: Operation, key: string | undefined): Operation {
  const { f, output } = operation;
  if (f !== 'multi-read' || key === undefined) return operation;
  if (typeof output !== 'object' || output === null || Array.isArray(output)) return operation;
  const values = output as { readonly [name: string]: Value };
  return { ...operation, f: 'read', key, output: values[key] ?? null };
}

function operationLink(operation: Operation): Markup {
  return html`${actorOf(operation)}
    <a class="value" href="#timeline" data-operation="${operation.index}"
      ><bdi>${truncate(whatOf(operation, { length: 24 }), 60)}</bdi></a
    >`;
}
