/** A TCP address. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Parses `host:port`. An IPv6 host is enclosed in brackets, as in `[::1]:7000`.
 * @throws Error if the text is not an address
 */
export function parseAddress(text: string): Address {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || port > 65_535) {
    throw new Error(
      `${JSON.stringify(text)} is not an address. Expected host:port, such as 127.0.0.1:7000 or [::1]:7000.`,
    );
  }
  return { host, port };
}

/** Formats an address as `parseAddress` expects it. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
