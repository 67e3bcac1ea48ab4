/** The client. It asks the server that answered last, and all servers if that one is silent. */
import type { Node, Operation, Result } from '#kit/design/replicated-store';
import type { Timer } from '#kit/runtime';
import type { Message, Request } from './messages';

const FIRST_WAIT_MS = 150;
const LONGEST_WAIT_MS = 600;

export function startClient(node: Node<Message>): (operation: Operation) => Promise<Result> {
  let contacts = node.servers;
  let number = 0;
  let retry: Timer | undefined;
  let finish: ((result: Result) => void) | undefined;

  function send(request: Request, servers: readonly number[], waitMs: number): void {
    for (const server of servers) node.send(server, { type: 'request', request });
    retry = node.runtime.setTimer(waitMs, () => send(request, node.servers, Math.min(2 * waitMs, LONGEST_WAIT_MS)));
  }

  node.onMessage((from, message) => {
    if (message.type !== 'reply' || message.number !== number || finish === undefined) return;
    contacts = [from];
    retry?.cancel();
    finish(message.result);
    finish = undefined;
  });

  return (operation) =>
    new Promise((resolve) => {
      finish = resolve;
      send({ client: node.id, number: ++number, operation }, contacts, FIRST_WAIT_MS);
    });
}
