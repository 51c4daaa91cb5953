import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Page } from 'playwright-core';

/** Path of axe's script for pages; undefined where it is not installed, which is then printed. */
export const axePath: string | undefined = (() => {
  try {
    return createRequire(import.meta.url).resolve('axe-core/axe.min.js');
  } catch {
    console.warn(
      '\nSKIPPED: the report was not checked with axe, because it is not installed. Install it with: npm install\n',
    );
    return undefined;
  }
})();

/** A violation as axe reports it. */
export interface Violation {
  readonly id: string;
  readonly impact: string;
  readonly nodes: readonly { readonly html: string }[];
}

/**
 * Returns the serious violations that axe finds in the current page. Its script is injected despite the page's policy,
 * which blocks other scripts.
 */
export async function seriousViolations(page: Page): Promise<readonly Violation[]> {
  if (axePath === undefined) return [];
  await page.evaluate(`if (!window.axe) { ${readFileSync(axePath, 'utf8')} }`);
  const found = await page.evaluate<Violation[]>(
    `axe.run(document, { resultTypes: ['violations'] }).then(({ violations }) => violations.map(({ id, impact, nodes }) => ({ id, impact, nodes: nodes.map(({ html }) => ({ html: html.slice(0, 200) })) })))`,
  );
  return found.filter(({ impact }) => ['serious', 'critical'].includes(impact));
}
