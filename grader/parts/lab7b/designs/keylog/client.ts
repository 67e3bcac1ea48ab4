/**
 * The client sends each operation to all servers. A `get` first tries a quorum read, which takes one round trip and no
 * write. If that meets an update in progress, the `get` goes through the log like any other operation.
 */
import type { Node, Operation, Result } from '#kit/design/replicated-store';
import type { Message, ReadReply } from './messages';

const RETRY_MS = 200;

export function startClient(node: Node<Message>): (operation: Operation) => Promise<Result> {
  let latest = 0;
  let listener: ((from: number, message: Message) => void) | undefined;
  node.onMessage((from, message) => listener?.(from, message));

  /** Sends `request` to all servers, again and again, until `collect` returns an outcome. */
  function ask<T>(request: Message, collect: (from: number, message: Message) => T | undefined): Promise<T> {
    return new Promise((resolve) => {
      let timer = node.runtime.setTimer(RETRY_MS, retry);
      function broadcast(): void {
        for (const id of node.servers) node.send(id, request);
      }
      function retry(): void {
        timer = node.runtime.setTimer(RETRY_MS, retry);
        broadcast();
      }
      listener = (from, message) => {
        const outcome = collect(from, message);
        if (outcome === undefined) return;
        timer.cancel();
        listener = undefined;
        resolve(outcome);
      };
      broadcast();
    });
  }

  function readMajority(key: string, sequence: number): Promise<ReadReply[]> {
    const replies = new Map<number, ReadReply>();
    return ask({ type: 'read', sequence, key }, (from, message) => {
      if (message.type === 'readReply' && message.sequence === sequence) replies.set(from, message);
      return replies.size > node.servers.length / 2 ? [...replies.values()] : undefined;
    });
  }

  return async (operation) => {
    const sequence = ++latest;
    if (operation.kind === 'get') {
      // Each chosen slot has a witness in this majority: a server that has voted in it, or that is past it.
      const replies = await readMajority(operation.key, sequence);
      const newest = replies.reduce((best, reply) => (reply.slot > best.slot ? reply : best));
      if (!replies.some((reply) => reply.slot === newest.slot && reply.hasVote)) return newest.value;
    }
    return ask({ type: 'request', command: { client: node.id, sequence, operation } }, (_, message) =>
      message.type === 'reply' && message.sequence === sequence ? message.result : undefined,
    );
  };
}
