/** The client first asks the server that answered last, and then all servers. */
import type { Node, Operation, Result } from '#kit/design/replicated-store';
import type { Timer } from '#kit/runtime';
import type { Message } from './messages';
import { CLIENT_RETRY_MS } from './timing';

export function startClient(node: Node<Message>): (operation: Operation) => Promise<Result> {
  let sequence = 0;
  let favorites = node.servers;
  let retry: Timer | undefined;
  let complete: ((result: Result) => void) | undefined;

  function ask(servers: readonly number[], request: Message): void {
    for (const server of servers) node.send(server, request);
    retry = node.runtime.setTimer(CLIENT_RETRY_MS, () => ask(node.servers, request));
  }

  node.onMessage((from, message) => {
    if (message.type !== 'reply' || message.sequence !== sequence || complete === undefined) return;
    favorites = [from];
    retry?.cancel();
    complete(message.result);
    complete = undefined;
  });

  return (operation) =>
    new Promise((resolve) => {
      complete = resolve;
      ask(favorites, { type: 'request', command: { client: node.id, sequence: ++sequence, operation } });
    });
}
