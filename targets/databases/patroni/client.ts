import type { Client as Driver } from 'pg';
import type { OpenClient } from 'splitbrain';
import { connect } from '../postgres/connect.js';
import { canceller, leads } from '../postgres/leader.js';
import { readAll, statements } from '../postgres/statements.js';
import { leaderClient } from '../sql/leader-client.js';

/** Opens the client of a process. */
export const openClient: OpenClient = ({ nodes, options, ...at }) =>
  leaderClient<Driver>(at, nodes, {
    connect,
    readAll,
    statements: (driver) => statements(driver, 'read committed'),
    leads,
    staysWithLeader: true,
    ...(options['cancel'] === true && { canceller }),
  });
