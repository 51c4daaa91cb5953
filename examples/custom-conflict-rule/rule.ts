import { multiLeaderWith } from 'splitbrain/multi-leader';

/** Keeps the longer of two titles, and the first one on a tie. The bug: that is not commutative. */
export default multiLeaderWith({
  name: 'longer-title',
  merge: (a, b) => (JSON.stringify(b).length > JSON.stringify(a).length ? b : a),
});
