/** The client asks one server after the other, and stays with the one that answers. */
import type { Node, Operation, Result } from '#kit/design/replicated-store';
import type { Message } from './messages';

const RETRY_MS = 250;

export function startClient(node: Node<Message>): (operation: Operation) => Promise<Result> {
  let sequence = 0;
  let target = node.runtime.random(node.servers.length);
  let finish: ((result: Result) => void) | undefined;

  node.onMessage((from, message) => {
    if (message.type !== 'reply' || message.sequence !== sequence || finish === undefined) return;
    target = node.servers.indexOf(from);
    finish(message.result);
    finish = undefined;
  });

  return (operation) =>
    new Promise((resolve) => {
      const command = { client: node.id, sequence: ++sequence, operation };
      const attempt = (): void => {
        node.send(node.servers[target]!, { type: 'request', command });
        const timer = node.runtime.setTimer(RETRY_MS, () => {
          target = (target + 1) % node.servers.length;
          attempt();
        });
        finish = (result) => {
          timer.cancel();
          resolve(result);
        };
      };
      attempt();
    });
}
