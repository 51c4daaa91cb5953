import type { FaultPort, Link, LinkImpairment } from '../api/cluster.js';
import type { Heal } from '../api/fault.js';

/** Changes links with `impairment`, and returns a function that resets them to `sound`. */
export function impair(
  port: FaultPort,
  links: readonly Link[],
  impairment: LinkImpairment,
  sound: LinkImpairment,
): Heal | Promise<Heal> {
  const impaired = port.impair(links, impairment);
  const heal = () => port.impair(links, sound);
  return impaired ? impaired.then(() => heal) : heal;
}
