import type { FaultPort } from '../../api/cluster.js';

/** Names of the nodes that each node joins, if an operator has changed that; see `ServerPlace.joins`. */
export type Joins = Map<string, readonly string[]>;

/** Nodes that an operator keeps down, or lets begin anew, whatever other faults do to them meanwhile. */
export class KeptNodes {
  readonly #faults: FaultPort;
  readonly #joins: Joins;
  readonly #kept = new Set<string>();
  /** Kept nodes that another fault would have started. */
  readonly #owed = new Set<string>();

  /** @param joins changed by the operator, so that servers are told of it when they are started */
  constructor(faults: FaultPort, joins: Joins) {
    this.#faults = faults;
    this.#joins = joins;
  }

  has(node: string): boolean {
    return this.#kept.has(node);
  }

  /** Starts the nodes that are not kept, for other faults. */
  async restart(nodes: readonly string[]): Promise<void> {
    for (const node of nodes) if (this.has(node)) this.#owed.add(node);
    await this.#faults.restart(nodes.filter((node) => !this.has(node)));
  }

  /** Keeps nodes from now on, without ending them. */
  keep(nodes: readonly string[]): void {
    for (const node of nodes) this.#kept.add(node);
  }

  /** Tells nodes to end, and kills those that do not. */
  async stop(nodes: readonly string[]): Promise<void> {
    this.keep(nodes);
    await this.#faults.shutDown(nodes);
  }

  /** Ends nodes at once. */
  async kill(nodes: readonly string[]): Promise<void> {
    this.keep(nodes);
    await this.#faults.kill(nodes, 'kept');
  }

  /** Ends nodes at once and empties their folders. */
  async empty(nodes: readonly string[]): Promise<void> {
    await this.kill(nodes);
    await this.#faults.disks?.wipe(nodes);
  }

  /** Starts nodes again. */
  async start(nodes: readonly string[]): Promise<void> {
    this.#free(nodes);
    await this.#faults.restart(nodes);
  }

  /** Starts a node that was emptied. It joins these others. */
  async join(node: string, others: readonly string[]): Promise<void> {
    this.#joins.set(node, others);
    await this.start([node]);
  }

  /** Notes that a node leads, so that it joins nobody when it is started again. */
  lead(node: string): void {
    this.#joins.set(node, []);
  }

  /** Leaves nodes to other faults again, and starts those that one of them would have started. */
  async release(nodes: readonly string[]): Promise<void> {
    const owed = nodes.filter((node) => this.#owed.has(node));
    this.#free(nodes);
    await this.#faults.restart(owed);
  }

  #free(nodes: readonly string[]): void {
    for (const node of nodes) {
      this.#kept.delete(node);
      this.#owed.delete(node);
    }
  }
}
