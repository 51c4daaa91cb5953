import type { Group, Measurement } from './group.js';
import type { Measured } from './guarantees-case.js';
import { median, ms } from './measure.js';
import { inSubprocess } from './subprocess.js';
import { transactionsCases } from './transactions-cases.js';

const columns = ['transactions', 'count', 'cold', 'warm', 'goal', 'met', 'peak memory', 'goal', 'met'];

/** Measures the isolation checkers on parsed histories. */
export const transactionsGroup: Group = {
  names: [...new Set(transactionsCases.map(({ name }) => name))],
  async measure(isWanted): Promise<Measurement> {
    const table: string[][] = [columns];
    const failures: string[] = [];
    const met = (is: boolean): string => (is ? 'yes' : 'no');
    for (const [
      index,
      { name, transactions, goalMs, goalMb, isViolated = false },
    ] of transactionsCases.entries()) {
      if (!isWanted(name)) continue;
      try {
        const { holds, coldMs, warmMs, peakMb } = await inSubprocess<Measured>(
          'transactions-case.js',
          String(index),
        );
        if (holds.includes('unknown') || holds.includes(false) !== isViolated)
          failures.push(`${name}: ${holds.join(', ')} instead of ${!isViolated}`);
        const warm = median(warmMs);
        table.push([
          name,
          transactions.toLocaleString('en'),
          ms(coldMs),
          ms(warm),
          ms(goalMs),
          met(warm <= goalMs),
          `${Math.round(peakMb)} MB`,
          goalMb === undefined ? '' : `${goalMb} MB`,
          goalMb === undefined ? '' : met(peakMb <= goalMb),
        ]);
      } catch (error) {
        failures.push(`${name}, ${transactions} transactions: ${(error as Error).message}`);
      }
    }
    return { table, failures };
  },
};
