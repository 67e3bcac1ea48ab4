/** Helpers for the group of servers. */
import type { Node } from '#kit/design/replicated-store';
import type { Message } from './messages';

export function peersOf(node: Node<Message>): number[] {
  return node.servers.filter((server) => server !== node.id);
}

export function majorityOf(node: Node<Message>): number {
  return Math.floor(node.servers.length / 2) + 1;
}

export function broadcast(node: Node<Message>, message: Message): void {
  for (const peer of peersOf(node)) node.send(peer, message);
}
