/** Sending to the other servers, and counting them. */
import type { Node } from '#kit/design/replicated-store';
import type { Message } from './messages';

export function broadcast(node: Node<Message>, message: Message): void {
  for (const server of node.servers) if (server !== node.id) node.send(server, message);
}

export function majority(node: Node<Message>): number {
  return Math.floor(node.servers.length / 2) + 1;
}

/** The largest number that a majority has reached, given at most one number per server. */
export function reachedByMajority(node: Node<Message>, numbers: Iterable<number>): number {
  return [...numbers].sort((a, b) => b - a)[majority(node) - 1] ?? -Infinity;
}
