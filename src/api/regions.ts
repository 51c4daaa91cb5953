/** Where nodes and clients are, and how far apart. */
export interface Regions {
  /** The place of each node. */
  readonly nodes: { readonly [node: string]: string };
  /** The places of the clients, in the order of the clients. */
  readonly clients: readonly string[];
  /** Milliseconds that a message takes from one place to another. */
  readonly distancesMs: { readonly [place: string]: { readonly [other: string]: number } };
}

/** Latitude and longitude, in degrees, of a city with large data centres in each place. */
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

type Place = keyof typeof cities;

/** Names of the places that nodes can have. */
export const regionNames = Object.keys(cities) as readonly Place[];

const EARTH_RADIUS_KM = 6_371;
/** Distance in kilometres that light travels in a glass fibre in a millisecond. */
const KM_PER_MS = 200;
/** Length of the cables between two cities, compared with the shortest way. */
const DETOUR = 1.4;

/** Returns the milliseconds that light takes from one place to another through cables, rounded to tenths. */
function distanceMs(one: Place, other: Place): number {
  const radians = (degrees: number): number => (degrees * Math.PI) / 180;
  const [[lat1, lon1], [lat2, lon2]] = [cities[one], cities[other]];
  const [phi1, phi2, lambda] = [lat1, lat2, lon2 - lon1].map(radians) as [number, number, number];
  const cosine = Math.sin(phi1) * Math.sin(phi2) + Math.cos(phi1) * Math.cos(phi2) * Math.cos(lambda);
  const km = EARTH_RADIUS_KM * Math.acos(Math.min(1, cosine));
  return Math.round(((km * DETOUR) / KM_PER_MS) * 10) / 10;
}

/**
 * Returns places with the given numbers of nodes. The nodes are called by their places: `eu1`, `eu2`, `us1`. Clients are at
 * the places of the nodes, one after the other.
 */
export function regionsWith(counts: { readonly [place in Place]?: number }, clients: number): Regions {
  const chosen = regionNames.filter((place) => counts[place] !== undefined);
  const nodes = Object.entries(counts).flatMap(([place, count]) =>
    Array.from({ length: count }, (_, index) => [`${place}${index + 1}`, place] as const),
  );
  return {
    nodes: Object.fromEntries(nodes),
    clients: Array.from({ length: clients }, (_, index) => nodes[index % nodes.length]?.[1] ?? ''),
    distancesMs: Object.fromEntries(
      chosen.map((one) => [
        one,
        Object.fromEntries(
          chosen.filter((other) => other !== one).map((other) => [other, distanceMs(one, other)]),
        ),
      ]),
    ),
  };
}

/** Returns the longest time, in milliseconds, that a message and its answer take because of distances. */
export function longestRoundTripMs({ distancesMs }: Regions): number {
  return 2 * Math.max(0, ...Object.values(distancesMs).flatMap((row) => Object.values(row)));
}

/** Returns the nodes of each place. */
export function nodesByRegion({ nodes }: Regions): readonly (readonly string[])[] {
  return [...new Set(Object.values(nodes))].map((place) =>
    Object.keys(nodes).filter((node) => nodes[node] === place),
  );
}

/**
 * Returns the milliseconds that a message takes because of the distance between a node and another one, or a client. Clients
 * of the final phase are wherever they ask.
 * @param one name of a node, or that of a client, such as `c3`
 */
export function distanceBetween(
  { nodes, clients, distancesMs }: Regions,
  one: string,
  other: string,
): number {
  const placeOf = (end: string): string => nodes[end] ?? clients[Number(end.slice(1))] ?? '';
  return distancesMs[placeOf(one)]?.[placeOf(other)] ?? 0;
}
