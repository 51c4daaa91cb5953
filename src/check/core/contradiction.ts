/**
 * Thrown when a checker contradicts another, or the facts known from a simulation. This is a bug in splitbrain, which
 * no verdict may hide, so it ends the check whatever the history contains.
 */
export class ContradictionError extends Error {
  override readonly name = 'ContradictionError';
}
