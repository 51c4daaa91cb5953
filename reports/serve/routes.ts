// Maps request paths to the server's own pages and assets.

import { StoreIndex } from '../../src/search/store/store-index.js';
import { loadRun, noFilter } from '../../src/search/store/stored-runs.js';
import { readAsset } from '../html/base/document.js';
import { decodeSegment, type HttpResponse, listDirectory, type RequestTarget, textResponse } from './http.js';
import { LiveCampaigns } from './live-campaigns.js';
import { campaignsPage, livePage } from './pages/campaigns.js';
import { comparePage } from './pages/compare.js';
import { experimentsPage, filesPage, messagePage, storeDocument, type StorePage } from './pages/layout.js';
import { runsPage } from './pages/runs.js';

/** What the routes need to know about the server. */
export interface ServerContext {
  readonly index: StoreIndex;
  readonly live: LiveCampaigns;
  /** The server's origin as the browser sees it, such as `http://127.0.0.1:4711`. */
  readonly origin: string;
  /** Display path of the store. */
  readonly storeName: string;
}

const ICON =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><path d="M3 8a5 5 0 0 1 4.5-5v10A5 5 0 0 1 3 8z" fill="#5b5fd6"/><path d="M13 8a5 5 0 0 1-4.500 5V3A5 5 0 0 1 13 8z" fill="#d0364a"/></svg>';

const assetTypes: ReadonlyMap<string, string> = new Map([
  ['store.js', 'text/javascript; charset=utf-8'],
  ['store.css', 'text/css; charset=utf-8'],
  ['icon.svg', 'image/svg+xml'],
]);

/** Returns the page or asset for a request, or an error page. */
export async function route(target: RequestTarget, context: ServerContext): Promise<HttpResponse> {
  const [first, ...rest] = target.segments;
  const path = rest.join('/');
  const type = first === 'assets' && assetTypes.get(path);
  if (type) return { ...textResponse(200, ''), type, body: path === 'icon.svg' ? ICON : readAsset(path) };
  if (first === 'events')
    return textResponse(503, 'The campaign does not exist, or too many pages are following it.');
  if (first === 'compare' && rest.length === 0) return compare(target.query.getAll('run'), context);
  const page = pageAt(target, context);
  return page ? pageResponse(200, page, context) : notFound(context);
}

function pageAt(
  { segments: [first, ...rest], query }: RequestTarget,
  { index, live }: ServerContext,
): StorePage | undefined {
  const path = rest.join('/');
  if (first === 'live') {
    const view = live.view(path);
    return view && livePage(view);
  }
  // Links in a listing are relative to its directory, so its URL must end with a slash.
  if (first === 'files' && rest.at(-1) === '') {
    const directory = path.replace(/\/$/, '');
    const names = listDirectory(index.store, directory);
    return names && filesPage(directory, names);
  }
  if (rest.length > 0) return undefined;
  if (first === 'campaigns') return campaignsPage(index.list());
  if (first === 'experiments') return experimentsPage(index.list());
  if (first !== '') return undefined;
  const filter = Object.fromEntries(
    Object.keys(noFilter).map((name) => [name, query.get(name)?.trim() ?? '']),
  );
  const page = Number(query.get('page'));
  return runsPage(
    index.list(),
    { ...noFilter, ...filter },
    Number.isSafeInteger(page) && page > 0 ? page - 1 : 0,
  );
}

async function compare(paths: readonly string[], context: ServerContext): Promise<HttpResponse> {
  const { index } = context;
  if (paths.length !== 2)
    return pageResponse(
      400,
      messagePage('Select two runs', 'Select two runs in the list to compare them.'),
      context,
    );
  // The form sends encoded paths, because browsers would normalize some characters of a plain one.
  const [a, b] = paths.map((path) => index.run(decodeSegment(path) ?? ''));
  if (!a || !b) return notFound(context);
  try {
    const { store, catalog } = index;
    return pageResponse(
      200,
      comparePage([await loadRun(store, a, catalog), await loadRun(store, b, catalog)]),
      context,
    );
  } catch (error) {
    return pageResponse(422, messagePage('These runs cannot be compared', (error as Error).message), context);
  }
}

const notFound = (context: ServerContext): HttpResponse =>
  pageResponse(404, messagePage('Page not found', 'It may have been removed from the store.'), context);

/** The policy names the server's script and style by their full URLs, so that no file in the store can run as a script. */
function pageResponse(status: number, page: StorePage, { origin, storeName }: ServerContext): HttpResponse {
  const policy = [
    "default-src 'none'",
    `script-src ${origin}/assets/store.js`,
    `style-src ${origin}/assets/store.css`,
    `img-src ${origin}/assets/icon.svg`,
    "connect-src 'self'",
    "form-action 'self'",
    "base-uri 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
  return { status, type: 'text/html; charset=utf-8', policy, body: storeDocument(page, storeName) };
}
