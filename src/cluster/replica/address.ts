/** The address of a server: where it listens, or where it can be reached. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/**
 * Reads `host:port`. An IPv6 host stands in brackets, as in `[::1]:7000`.
 * @throws Error that says what was expected
 */
export function parseAddress(text: string): Address {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]\s]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || port > 65_535) {
    throw new Error(
      `${JSON.stringify(text)} is no address. Expected host:port, such as 127.0.0.1:7000 or [::1]:7000.`,
    );
  }
  return { host, port };
}

/** Formats an address so that `parseAddress` can read it. */
export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
