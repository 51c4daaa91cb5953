import { z } from 'zod';
import type { DiskPort, FaultPort, MachinePort } from '../api/cluster.js';

/**
 * Returns the port to simulated machines.
 * @throws Error if machines are not simulated; such faults are refused before a run begins
 */
export function machinesOf({ machines }: FaultPort): MachinePort {
  if (!machines) throw new Error('Machines and disks can be tampered with only in simulation.');
  return machines;
}

/**
 * Returns the port that changes disks.
 * @throws Error if the cluster has none; such faults are refused before a run begins
 */
export function disksOf({ disks }: FaultPort): DiskPort {
  if (!disks) throw new Error('This cluster cannot change the disks of its nodes.');
  return disks;
}

/** Takes the next step when the one before has ended: at once if that took no time, as in a simulation. */
export const afterwards = <Result>(
  step: void | Promise<void>,
  next: () => Result | Promise<Result>,
): Result | Promise<Result> => (step instanceof Promise ? step.then(next) : next());

/** Schema of a field that lists nodes. */
export const nodeList = z.array(z.string());
