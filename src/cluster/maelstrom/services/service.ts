import type { Body } from '../../../api/message.js';

/** A service that the harness provides to nodes, such as a key-value store. */
export interface Service {
  /**
   * Returns the answer to a request, without `in_reply_to`.
   * @param from name of the node that sent the request
   */
  answer(from: string, request: Body): Body;
}
