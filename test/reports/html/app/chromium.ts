import { existsSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';

/** Path of an installed browser, if there is one; `SPLITBRAIN_CHROMIUM` can name another. */
export const chromiumPath: string | undefined = [
  process.env['SPLITBRAIN_CHROMIUM'],
  // It opens a page in less than half the time, because it has no user interface to load.
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
].find((path) => path !== undefined && path !== '' && existsSync(path));

/** Starts the browser with background network requests disabled. */
export async function launchChromium(): Promise<Browser> {
  return chromium.launch({
    ...(chromiumPath !== undefined && { executablePath: chromiumPath }),
    args: [
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-domain-reliability',
      '--disable-sync',
      '--no-first-run',
      '--no-pings',
    ],
  });
}
