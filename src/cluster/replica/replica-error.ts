/** An error in the code of a replica, such as a wrong call of its host. The message shows the right way. */
export class ReplicaError extends Error {
  override readonly name = 'ReplicaError';
}
