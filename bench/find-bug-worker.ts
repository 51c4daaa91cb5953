// Runs searches for planted bugs, one at a time, in a process of its own, because CPU time is measured for each process.
import { find, type Search } from './find-bug.js';

process.on('message', (search: Search) => {
  find(search).then(
    (found) => process.send?.({ found }),
    (error: Error) => process.send?.({ error: error.message }),
  );
});
