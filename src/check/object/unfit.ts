/** Thrown when an operation's value does not fit the model; the message says what is expected. */
export class Unfit extends Error {
  override readonly name = 'Unfit';
}
