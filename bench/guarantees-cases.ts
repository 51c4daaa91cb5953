/** Guarantees that are checked together; an empty list measures staleness instead. */
export interface GuaranteesCase {
  readonly name: string;
  readonly guarantees: readonly string[];
  /**
   * The goal for a million operations after warming up, in milliseconds. Absent if the problem's complexity rules one
   * out.
   */
  readonly goalMs?: number;
}

/** The cases, each measured on histories of ten thousand, a hundred thousand and a million operations. */
export const guaranteesCases: readonly GuaranteesCase[] = [
  { name: 'session guarantees and PRAM', guarantees: ['session', 'pram'], goalMs: 1_500 },
  { name: 'causal consistency', guarantees: ['causal-consistency'], goalMs: 1_500 },
  { name: 'causal convergence', guarantees: ['causal-convergence'], goalMs: 10_000 },
  { name: 'causal memory', guarantees: ['causal-memory'] },
  { name: 'sequential consistency', guarantees: ['sequential-consistency'] },
  { name: 'linearizability', guarantees: ['linearizability'] },
  { name: 'regular register, durability', guarantees: ['regular-register', 'durability'], goalMs: 2_000 },
  { name: 'smallest k, Δ, Γ (unique values)', guarantees: [], goalMs: 5_000 },
  { name: 'counters, banks, locks', guarantees: ['counter-bounds', 'bank-totals', 'mutual-exclusion'] },
  {
    name: 'sets, queues, ids',
    guarantees: ['set-full', 'set-recency', 'no-resurrection', 'total-queue', 'unique-ids'],
  },
  {
    name: 'all of these',
    guarantees: ['session', 'causal', 'quorum', 'sequential-consistency', 'linearizability'],
    goalMs: 6_000,
  },
];

/**
 * Returns the guarantees of a case.
 * @throws Error when there is no case of this name
 */
export function checksOf(name: string): readonly string[] {
  const found = guaranteesCases.find((guaranteesCase) => guaranteesCase.name === name);
  if (!found) throw new Error(`Unknown benchmark "${name}".`);
  return found.guarantees;
}
