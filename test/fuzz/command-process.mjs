// Runs CLI commands sequentially in this process, and reports the output and exit code of each.
import process from 'node:process';
import { setImmediate } from 'node:timers';
import { route } from '../../dist/reports/serve/routes.js';
import { parseTarget } from '../../dist/reports/serve/http.js';
import { LiveCampaigns } from '../../dist/reports/serve/live-campaigns.js';
import { builtIn } from '../../dist/src/cli/builtins.js';
import { StoreIndex } from '../../dist/src/search/store/store-index.js';
import { runCommand } from '../../dist/src/cli/commands/program.js';

let printed = '';
const collect = (chunk, encoding, done) => {
  printed += String(chunk);
  const then = typeof encoding === 'function' ? encoding : done;
  if (then) setImmediate(then);
  return true;
};
process.stdout.write = collect;
process.stderr.write = collect;

/** Renders the pages of a store as `report --serve` does, and prints any server errors. */
async function showPages(store) {
  const index = new StoreIndex(store, builtIn);
  const context = { index, live: new LiveCampaigns(index), origin: 'http://x', storeName: 'store' };
  const { runs, campaigns } = index.list();
  const paths = ['/', '/campaigns', '/experiments', ...campaigns.map(({ path }) => `/live/${path}`)];
  if (runs[0]) paths.push(`/compare?run=${runs[0].path}&run=${runs[0].path}`);
  for (const path of paths) {
    const { status } = await route(parseTarget(path), context);
    if (status >= 500) printed += `${path}: status ${status}\n`;
  }
  return 0;
}

process.on('message', async (words) => {
  printed = '';
  let code;
  try {
    code = words[0] === 'pages' ? await showPages(words[1]) : await runCommand(words);
  } catch (error) {
    printed += error?.stack ?? String(error);
    code = 255;
  }
  process.send({ code, printed });
});
process.on('disconnect', () => process.exit());
process.send('ready');
