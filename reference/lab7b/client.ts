/**
 * A client of your replicated store. It has no disk, and exchanges messages of your design with the
 * servers.
 */
import type { Node, Operation, Result, TypedMessage } from '#kit/design/replicated-store';

import { LeaderSeeker } from './leader-seeker';
import type { Message } from './messages';

/**
 * Starts a client.
 *
 * @param node the ids, the network and the clock. No other client has had this id, or will have it.
 *   Replace `TypedMessage` with the union of your own messages.
 * @returns a function that executes an operation exactly once. It is called again only after it has
 *   completed. It never gives up: it tries until it has the result. The result of `get` is the
 *   value, or `null` if there is none. `cas` returns whether it has set the value. `put` and
 *   `append` return `null`.
 * @hint Number the operations. Send the same number with each retry, and ignore answers with
 *   another number.
 */
export function startClient(node: Node<TypedMessage>): (operation: Operation) => Promise<Result> {
  const client = node as Node<Message>;
  const seeker = new LeaderSeeker(client);
  client.onMessage((from, message) => seeker.receive(from, message));
  return (operation) => seeker.execute(operation);
}
