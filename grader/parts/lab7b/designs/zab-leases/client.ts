/** The client. It stays with one server, and moves to the next one when it gets no response. */
import type { Node, Operation, Result } from '#kit/design/replicated-store';
import type { Message, MessageOf } from './messages';

const WAIT_MS = 250;

export function startClient(node: Node<Message>): (operation: Operation) => Promise<Result> {
  let position = node.runtime.random(node.servers.length);
  let sequence = 0;
  let deliver: ((response: MessageOf<'response'>) => void) | undefined;

  node.onMessage((_from, message) => {
    if (message.type === 'response' && message.sequence === sequence) deliver?.(message);
  });

  /** One attempt. A late response to an earlier attempt is just as good. */
  function attempt(operation: Operation): Promise<MessageOf<'response'> | undefined> {
    return new Promise((resolve) => {
      node.runtime.setTimer(WAIT_MS, () => resolve(undefined));
      deliver = resolve;
      node.send(node.servers[position]!, { type: 'request', client: node.id, sequence, operation });
    });
  }

  return async (operation) => {
    sequence++;
    for (;;) {
      const response = await attempt(operation);
      if (response !== undefined) return response.result;
      position = (position + 1) % node.servers.length;
    }
  };
}
