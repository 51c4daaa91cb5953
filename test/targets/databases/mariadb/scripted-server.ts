import { createServer, type Server } from 'node:net';
import type { AddressInfo } from 'node:net';
import { createConnection } from 'mysql2';

/** The server's reaction to a statement: an error code, or a closed connection. */
export type Reaction = number | 'hang-up';

/** A server that speaks MariaDB's protocol. */
export interface ScriptedServer {
  readonly server: Server;
  readonly port: number;
  /** The statements that it received. */
  readonly statements: readonly string[];
}

/** The only row of a result set. */
export type Row = Readonly<Record<string, string | number>>;

/** Returns the description of a column as a server sends it. */
const columnOf = ([name, value]: readonly [string, string | number]) => ({
  ...{ catalog: 'def', schema: '', table: '', orgTable: '', name, orgName: name },
  ...{ characterSet: 33, columnLength: 100, flags: 0, decimals: 0 },
  // LONGLONG and VAR_STRING.
  columnType: typeof value === 'number' ? 8 : 253,
});

/**
 * Starts a server that reacts in this way to statements with this prefix, and executes all others.
 * @param rowFor returns the result of a statement; undefined if it has no rows
 */
export async function scriptedServer(
  beginning: string,
  reaction: Reaction,
  rowFor: (statement: string) => Row | undefined = () => undefined,
): Promise<ScriptedServer> {
  const statements: string[] = [];
  const server = createServer((stream) => {
    const connection = createConnection({ stream, isServer: true });
    connection.on('error', () => {});
    const react = (statement: string): void => {
      statements.push(statement);
      const row = rowFor(statement);
      if (row) connection.writeTextResult([row], Object.entries(row).map(columnOf));
      else if (!statement.startsWith(beginning)) connection.writeOk();
      else if (reaction === 'hang-up') stream.destroy();
      else connection.writeError({ code: reaction, message: 'scripted error' });
      // Packet sequence IDs restart with each statement.
      connection.sequenceId = 0;
    };
    connection.on('query', react);
    // This is how the library reports SET.
    connection.on('stmt_prepare', react);
    connection.serverHandshake({
      ...{ protocolVersion: 10, serverVersion: '11.8', connectionId: 1, statusFlags: 2 },
      // UTF-8, and version 4.1 of the protocol without encryption.
      ...{ characterSet: 33, capabilityFlags: 0xf7ff },
      authCallback(_: unknown, accept: () => void) {
        accept();
        connection.sequenceId = 0;
      },
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { server, port: (server.address() as AddressInfo).port, statements };
}
