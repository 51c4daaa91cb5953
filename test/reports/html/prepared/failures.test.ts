import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, BrowserContextOptions } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { renderReport } from '../../../../reports/html/run/page.js';
import { chromiumPath, launchChromium } from '../app/chromium.js';
import { preparedFailures } from './failures.js';

const root = join(import.meta.dirname, '..', '..', '..', '..');
const artifacts = join(root, 'artifacts', 'prepared');
const words = readFileSync(join(root, 'docs', 'report.md'), 'utf8').replace(/\s+(> )?/g, ' ');

const looks: Readonly<Record<string, BrowserContextOptions>> = {
  light: { colorScheme: 'light' },
  dark: { colorScheme: 'dark' },
  phone: { colorScheme: 'light', viewport: { width: 390, height: 800 }, isMobile: true, hasTouch: true },
};

describe.skipIf(chromiumPath === undefined)('the reports of five failures', { timeout: 120_000 }, () => {
  let browser: Browser;
  let folder: string;

  beforeAll(async () => {
    browser = await launchChromium();
    folder = mkdtempSync(join(tmpdir(), 'splitbrain-prepared-'));
    mkdirSync(artifacts, { recursive: true });
  });

  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true });
  });

  test.each(preparedFailures.map((failure) => [failure.name, failure] as const))(
    '%s',
    async (name, { make }) => {
      const file = join(folder, `${name}.html`);
      writeFileSync(file, renderReport(await make(join(folder, name))));
      for (const [look, options] of Object.entries(looks)) {
        const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
        const page = await context.newPage();
        await page.goto(pathToFileURL(file).href);
        await page.waitForSelector('html[data-ready]');
        expect(await page.evaluate<number>('document.documentElement.scrollWidth')).toBe(
          page.viewportSize()?.width,
        );
        await page.screenshot({ path: join(artifacts, `${name}-${look}.png`) });
        if (look === 'light') {
          const first = page.locator('article.anomaly').first();
          // Everything important is on the first screen, in this order, and the documentation quotes it.
          const described = [
            'header h1',
            'header .violations p',
            '#anomalies h3',
            '#anomalies .narrative',
            '#anomalies .note',
          ];
          const tops: number[] = [];
          for (const selector of described) {
            const element = page.locator(selector).first();
            tops.push((await element.boundingBox())?.y ?? NaN);
            const text = (await element.innerText())
              .replace(/\s+/g, ' ')
              .replace(/ ([:.,])/g, '$1')
              .trim();
            // The documentation does not list many faults.
            if (text.length < 300) expect(words, selector).toContain(text);
          }
          expect(tops).toEqual([...tops].sort((a, b) => a - b));
          const diagram = await first.locator('.space-time').boundingBox();
          expect(diagram?.y).toBeLessThan(900);
          expect(await first.locator('.bar').count()).toBeGreaterThan(1);
          // A partition stopped the message that would have prevented the anomaly.
          expect(await first.locator('.message.lost').count()).toBeGreaterThan(0);
          expect(await first.locator('.message:not(.lost)').count()).toBeGreaterThan(1);
          expect(await page.locator('#replay').innerText()).toMatch(/^npx splitbrain /);
          await first.screenshot({ path: join(artifacts, `${name}-proof.png`) });
        }
        await context.close();
      }
    },
  );
});
