// Part lab7b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab7b`. `npx typekv docs lab7b` opens the lesson.
/**
 * A client of your replicated store. It has no disk, and exchanges messages of
 * your design with the servers.
 */

import type {
  Node,
  Operation,
  Result,
  TypedMessage,
} from '#kit/design/replicated-store';
import { NotImplemented } from '#kit/errors';

/**
 * Starts a client.
 *
 * @param node the ids, the network and the clock. No other client has had this
 *   id, or will have it. Replace `TypedMessage` by the union of your own
 *   messages.
 * @returns a function that executes an operation exactly once. It is called
 *   again only after it has completed. It never gives up: it tries until it has
 *   the result. That is the value or `null` for `get`, whether the value was
 *   set for `cas`, and `null` for `put` and `append`.
 */
export function startClient(
  node: Node<TypedMessage>,
): (operation: Operation) => Promise<Result> {
  throw new NotImplemented('lab7b: startClient');
}
