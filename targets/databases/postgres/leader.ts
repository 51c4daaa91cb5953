import type { Client as Driver } from 'pg';
import type { NodeAddress } from 'splitbrain';
import { connect } from './connect.js';

/** Returns whether a server takes writes. */
export async function leads(driver: Driver): Promise<boolean> {
  const { rows } = await driver.query<{ leads: boolean }>('SELECT NOT pg_is_in_recovery() AS leads');
  return rows[0]?.leads ?? false;
}

/** Returns a function that asks a server to cancel what it does for a connection. */
export async function canceller(driver: Driver, at: NodeAddress): Promise<() => Promise<unknown>> {
  const { rows } = await driver.query<{ process: number }>('SELECT pg_backend_pid() AS process');
  return async () => {
    const connection = connect(at);
    try {
      return await (await connection.open()).query('SELECT pg_cancel_backend($1)', [rows[0]?.process]);
    } finally {
      await connection.close();
    }
  };
}
