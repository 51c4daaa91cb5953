import { multiLeaderWith } from 'splitbrain/multi-leader';

/** Keeps the longer of two titles. Of two equally long ones it keeps the first: is that the same everywhere? */
export default multiLeaderWith({
  name: 'longer-title',
  merge: (one, other) => (JSON.stringify(other).length > JSON.stringify(one).length ? other : one),
});
