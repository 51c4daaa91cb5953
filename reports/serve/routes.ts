import type { StoreIndex } from '../../src/search/store/store-index.js';
import { loadRun, noFilter, type RunFilter } from '../../src/search/store/stored-runs.js';
import { storeAssets } from '../html/base/document.js';
import { type Answer, type Asked, namesIn, plain } from './http.js';
import type { LiveCampaigns } from './live-campaigns.js';
import { campaignsPage, livePage } from './pages/campaigns.js';
import { comparePage } from './pages/compare.js';
import { experimentsPage, filesPage, messagePage } from './pages/layout.js';
import { runsPage } from './pages/runs.js';

export interface Served {
  readonly index: StoreIndex;
  readonly live: LiveCampaigns;
  /** Address of this server as the browser has it, such as `http://127.0.0.1:4711`. */
  readonly origin: string;
  /** Path of the store's folder, shortened for people. */
  readonly storeName: string;
}

/** Returns the page or asset that a request asks for, or an error page. */
export async function answerTo({ parts, query }: Asked, served: Served): Promise<Answer> {
  const { index, live, storeName } = served;
  const [first = '', ...rest] = parts;
  const path = rest.join('/');
  switch (first) {
    case '':
      return rest.length === 0
        ? page(served, runsPage(index.list(), { filter: filterOf(query), page: pageOf(query) }, storeName))
        : notFound(served);
    case 'campaigns':
      return rest.length === 0 ? page(served, campaignsPage(index.list(), storeName)) : notFound(served);
    case 'experiments':
      return rest.length === 0 ? page(served, experimentsPage(index.list(), storeName)) : notFound(served);
    case 'live': {
      const view = live.view(path);
      return view ? page(served, livePage(view, storeName)) : notFound(served);
    }
    case 'compare':
      return rest.length === 0 ? compare(query.getAll('run'), served) : notFound(served);
    case 'files': {
      const folder = path.replace(/\/$/, '');
      // Links in the list of files are relative to the folder, so its own address must end with a slash.
      const names = rest.at(-1) === '' ? namesIn(index.store, folder) : undefined;
      return names ? page(served, filesPage(folder, names, storeName)) : notFound(served);
    }
    case 'assets':
      return asset(path) ?? notFound(served);
    case 'events':
      return plain(503, 'There is no such campaign, or too many pages look on.');
    default:
      return notFound(served);
  }
}

async function compare(paths: readonly string[], served: Served): Promise<Answer> {
  const [a, b, ...more] = paths.map((path) => served.index.run(decoded(path)));
  if (paths.length !== 2 || more.length > 0) {
    return message(served, 400, 'Choose two runs', 'Tick two runs in the list, and compare them.');
  }
  if (!a || !b) return notFound(served);
  try {
    const { store, catalog } = served.index;
    const pair = [await loadRun(store, a, catalog), await loadRun(store, b, catalog)] as const;
    return page(served, comparePage(pair, served.storeName));
  } catch (error) {
    return message(served, 422, 'These cannot be compared', (error as Error).message);
  }
}

/** Decodes a path that a form has sent. Forms would change some characters of a plain path. */
function decoded(path: string): string {
  try {
    return decodeURIComponent(path);
  } catch {
    return '';
  }
}

function filterOf(query: URLSearchParams): RunFilter {
  const given = Object.keys(noFilter).map((name) => [name, query.get(name)?.trim() ?? ''] as const);
  return { ...noFilter, ...Object.fromEntries(given) };
}

function pageOf(query: URLSearchParams): number {
  const page = Number(query.get('page') ?? 1);
  return Number.isSafeInteger(page) && page > 0 ? page - 1 : 0;
}

function asset(name: string): Answer | undefined {
  const { script, style, icon } = storeAssets();
  const known = new Map([
    ['store.js', { type: 'text/javascript; charset=utf-8', body: script }],
    ['store.css', { type: 'text/css; charset=utf-8', body: style }],
    ['icon.svg', { type: 'image/svg+xml', body: icon }],
  ]);
  const found = known.get(name);
  return found && { ...plain(200, ''), ...found };
}

const notFound = (served: Served): Answer =>
  message(served, 404, 'There is no such page', 'It may have been removed from the store.');

function message(served: Served, status: number, title: string, text: string): Answer {
  return { ...page(served, messagePage(title, text, served.storeName)), status };
}

/**
 * Returns a page of this server. Its policy allows only the server's own script and style, by their full addresses, so
 * that no file of the store can run as a script.
 */
function page({ origin }: Served, body: string): Answer {
  return {
    status: 200,
    type: 'text/html; charset=utf-8',
    policy: [
      "default-src 'none'",
      `script-src ${origin}/assets/store.js`,
      `style-src ${origin}/assets/store.css`,
      `img-src ${origin}/assets/icon.svg`,
      "connect-src 'self'",
      "form-action 'self'",
      "base-uri 'none'",
      "frame-ancestors 'none'",
    ].join('; '),
    body,
  };
}
