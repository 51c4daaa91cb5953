import { groupBy } from '../base/collections.js';

/** The geographic locations of nodes and clients, and the latencies between them. */
export interface Regions {
  /** The region of each node. */
  readonly nodes: { readonly [node: string]: string };
  /** The region of each client, by client index. */
  readonly clients: readonly string[];
  /** The one-way latency from each region to every other one, in milliseconds. */
  readonly distancesMs: { readonly [from: string]: { readonly [to: string]: number } };
}

/** The latitude and longitude, in degrees, of a city with large data centers in each region. */
const cities = {
  eu: [50.1, 8.7],
  uk: [51.5, -0.1],
  us: [39.0, -77.5],
  oregon: [45.8, -119.7],
  brazil: [-23.5, -46.6],
  africa: [-33.9, 18.4],
  india: [19.1, 72.9],
  singapore: [1.4, 103.8],
  japan: [35.7, 139.7],
  australia: [-33.9, 151.2],
} as const satisfies Readonly<Record<string, readonly [latitude: number, longitude: number]>>;

type Region = keyof typeof cities;

/** The names of the available regions. */
export const regionNames = Object.keys(cities) as readonly Region[];

const EARTH_RADIUS_KM = 6_371;
/** The speed of light in optical fiber. */
const KM_PER_MS = 200;
/** The length of a cable route relative to the great-circle distance. */
const DETOUR = 1.4;

/** Returns the one-way propagation delay between two regions, rounded to a tenth of a millisecond. */
function latencyMs(from: Region, to: Region): number {
  const radians = (degrees: number): number => (degrees * Math.PI) / 180;
  const [[lat1, lon1], [lat2, lon2]] = [cities[from], cities[to]];
  const [phi1, phi2, lambda] = [lat1, lat2, lon2 - lon1].map(radians) as [number, number, number];
  const cosine = Math.sin(phi1) * Math.sin(phi2) + Math.cos(phi1) * Math.cos(phi2) * Math.cos(lambda);
  const km = EARTH_RADIUS_KM * Math.acos(Math.min(1, cosine));
  return Math.round(((km * DETOUR) / KM_PER_MS) * 10) / 10;
}

/**
 * Returns regions with the given numbers of nodes. Nodes are named after their region (`eu1`, `eu2`, `us1`), and
 * clients are assigned to the regions of the nodes in round-robin order.
 */
export function regionsWith(counts: { readonly [region in Region]?: number }, clients: number): Regions {
  const used = regionNames.filter((region) => counts[region] !== undefined);
  const nodes = Object.entries(counts).flatMap(([region, count]) =>
    Array.from({ length: count }, (_, index) => [`${region}${index + 1}`, region] as const),
  );
  const latenciesFrom = (from: Region) =>
    Object.fromEntries(used.filter((to) => to !== from).map((to) => [to, latencyMs(from, to)]));
  return {
    nodes: Object.fromEntries(nodes),
    clients: Array.from({ length: clients }, (_, index) => nodes[index % nodes.length]?.[1] ?? ''),
    distancesMs: Object.fromEntries(used.map((from) => [from, latenciesFrom(from)])),
  };
}

/** Returns the longest round-trip time between two regions, in milliseconds. */
export function longestRoundTripMs({ distancesMs }: Regions): number {
  return 2 * Math.max(0, ...Object.values(distancesMs).flatMap((row) => Object.values(row)));
}

/** Returns the nodes of each region. */
export function nodesByRegion({ nodes }: Regions): readonly (readonly string[])[] {
  return [...groupBy(Object.keys(nodes), (node) => nodes[node]).values()];
}

/**
 * Returns the inter-region latency between two nodes or clients (such as `c3`), in milliseconds. The clients of the
 * final phase have no region, and so no added latency.
 */
export function distanceBetween({ nodes, clients, distancesMs }: Regions, from: string, to: string): number {
  const regionOf = (name: string): string => nodes[name] ?? clients[Number(name.slice(1))] ?? '';
  return distancesMs[regionOf(from)]?.[regionOf(to)] ?? 0;
}
