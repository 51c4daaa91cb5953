/** Options that are left out with their values: they ask for a cluster, for much time or for many threads. */
const leftOut = ['--cluster', '--seeds', '--budget', '--workers', '--time-limit'];

const quick = ['--time-limit', '500ms', '--shrink-budget', '0s'];

/**
 * A documented command as the tests run it: on the simulated cluster, with two short seeds instead of thousands, whose failures
 * are not made smaller, and with no random plans for experiments; what counts over many plans has few. What has no seed gets
 * one, so that it comes to the same each time. `clean` would look for containers of others, so it only explains itself. All else stays as it is in the text.
 */
export function scaleDown(words: readonly string[]): string[] {
  const [command = ''] = words;
  const kept = words.filter(
    (word, place) => !leftOut.includes(word) && !leftOut.includes(words[place - 1] ?? ''),
  );
  const seed = words.includes('--seed') ? [] : ['--seed', 'documentation'];
  switch (command) {
    case 'test':
      // Where a violation is to be seen, the run has its whole time for it.
      return [...kept, ...seed, ...(words.includes('--require') ? [] : ['--time-limit', '2s'])];
    case 'torture':
      if (words.includes('--compare-quorums')) return [...kept, '--seeds', '2'];
      if (words.includes('--confirm')) return [...kept, '--seeds', '20'];
      // One of sixteen parts has one of sixteen seeds.
      return [...kept, ...seed, '--seeds', words.includes('--shard') ? '16' : '2', ...quick];
    case 'experiment':
      if (words.includes('--all')) return ['experiment'];
      return kept.length > 1 ? [...kept, '--seeds', '0'] : kept;
    case 'corpus':
      return words[1] === 'add' ? [...kept, '--seeds', '10'] : [...words];
    case 'explain':
      return [...kept, '--forks', '20'];
    case 'replay':
      return kept;
    case 'report':
      return words.includes('--serve') ? [...kept, '--port', '0'] : [...words];
    case 'clean':
      return ['clean', '--help'];
    default:
      return [...words];
  }
}
