// Searches for planted bugs, one at a time. It is a separate process because CPU time is measured per process.
import { find, type Search } from './find-bug.js';

process.on('message', (search: Search) => {
  find(search).then(
    (found) => process.send?.({ found }),
    (error: Error) => process.send?.({ error: error.message }),
  );
});
