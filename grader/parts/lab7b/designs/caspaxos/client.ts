import type { Node, Operation, Result } from '#kit/design/replicated-store';

import type { Message } from './messages';

const ANSWER_TIMEOUT_MS = 200;

/** Any server can execute an operation. The client stays with one for as long as it answers. */
export function startClient(node: Node<Message>): (operation: Operation) => Promise<Result> {
  const { servers, runtime } = node;
  let position = runtime.random(servers.length);
  let sequence = 0;
  let wake: ((reply?: { result: Result }) => void) | undefined;
  node.onMessage((_, message) => {
    if (message.type === 'reply' && message.sequence === sequence) wake?.(message);
  });
  return async (operation) => {
    sequence++;
    for (;;) {
      node.send(servers[position]!, { type: 'request', sequence, operation });
      const timer = runtime.setTimer(ANSWER_TIMEOUT_MS, () => wake?.());
      const reply = await new Promise<{ result: Result } | undefined>((resolve) => (wake = resolve));
      timer.cancel();
      if (reply !== undefined) return reply.result;
      position = (position + 1) % servers.length;
    }
  };
}
