/** A running transaction, as partitions know it. */
export interface Transaction {
  /** Name that no other transaction ever has. */
  readonly id: string;
  /** Node that coordinates it, and knows whether it was committed. */
  readonly coordinator: string;
  /** Number of the transaction among those of its coordinator: older ones have smaller numbers. */
  readonly age: number;
  /** Number of the last commit that its snapshot includes. */
  readonly snapshot: number;
}
