import type { Node, Operation, Result } from '#kit/design/replicated-store';
import type { Timer } from '#kit/runtime';

import type { Message } from './messages';

const RETRY_MS = 150;

/** The client numbers its operations, and asks the servers in turn. Any server forwards to the leader. */
export function startClient(node: Node<Message>): (operation: Operation) => Promise<Result> {
  const { servers, runtime } = node;
  let sequence = 0;
  let position = runtime.random(servers.length);
  let timer: Timer | undefined;
  let finish: ((result: Result) => void) | undefined;

  node.onMessage((_, message) => {
    if (message.type !== 'reply' || message.sequence !== sequence || finish === undefined) return;
    timer?.cancel();
    position = servers.indexOf(message.leader);
    finish(message.result);
    finish = undefined;
  });

  return (operation) =>
    new Promise((resolve) => {
      const command = { client: node.id, sequence: ++sequence, operation };
      finish = resolve;
      const attempt = (): void => {
        node.send(servers[position]!, { type: 'request', command });
        timer = runtime.setTimer(RETRY_MS, () => {
          position = (position + 1) % servers.length;
          attempt();
        });
      };
      attempt();
    });
}
