/**
 * A log per key, without a leader. Keys are independent: each has its own sequence of Paxos instances, and its own
 * table of the operations that it has executed. A server that has missed slots of a key copies the state of that key.
 *
 * One rule gives durability: a message leaves a server only when all earlier changes of that server are synced.
 */
import type { Node } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';
import { KeyLog } from './key-log';
import type { Message } from './messages';
import { Storage } from './storage';

const TICK_MS = 25;

export async function startServer(node: Node<Message>, engine: Engine): Promise<void> {
  const storage = new Storage(engine);
  await storage.load();
  const logs = new Map<string, KeyLog>();
  /** The logs that may have work to do. */
  const active = new Set<KeyLog>();

  function logOf(key: string): KeyLog {
    const log = logs.get(key) ?? new KeyLog(key, node, storage, send);
    logs.set(key, log);
    active.add(log);
    return log;
  }

  function send(to: number, message: Message): void {
    storage.whenDurable(() => (to === node.id ? receive(to, message) : node.send(to, message)));
  }

  function receive(from: number, message: Message): void {
    if (message.type === 'request') logOf(message.command.operation.key).onRequest(message.command);
    else if (message.type === 'read') {
      const { state, vote } = logOf(message.key).record;
      const { slot, value } = state;
      send(from, { type: 'readReply', sequence: message.sequence, slot, value, hasVote: vote !== null });
    } else if ('key' in message) logOf(message.key).receive(from, message);
  }

  function tick(): void {
    node.runtime.setTimer(TICK_MS, tick);
    for (const log of active) {
      if (log.isBusy) log.tick();
      else active.delete(log);
    }
  }

  node.onMessage(receive);
  node.onDescribe(() => ({ activeKeys: active.size }));
  tick();
}
