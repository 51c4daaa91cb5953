import { Refused } from 'splitbrain';
import type { Driver } from './connect.js';

/**
 * Executes a command that changes a key, once, and waits until so many replicas have the change.
 * @throws Refused if the server answered with an error instead: it executes a command wholly or not at all
 */
export async function change(driver: Driver, command: readonly string[], replicas: number): Promise<void> {
  const { ErrorReply } = await import('@redis/client');
  try {
    await driver.sendCommand(command);
  } catch (error) {
    throw error instanceof ErrorReply ? new Refused('Not executed', { cause: error }) : error;
  }
  // The master has the change now. After an error here it may stay, and it may be lost.
  if (replicas > 0) await driver.sendCommand(['WAIT', String(replicas), '0']);
}
