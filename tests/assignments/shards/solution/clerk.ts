import type { Node } from 'typekv/kit/node';

import { type Configuration, type Controller, replicasOf, shardOf } from './configuration';
import type { Message, Operation, Request, Result } from './messages';

const REPLY_TIMEOUT_MS = 80;
const RETRY_DELAY_MS = 40;

/** Each method retries until it succeeds. A clerk gets one call at a time. */
export interface Clerk {
  /** A key that has never been written has the value `''`. */
  get(request: { key: string }): Promise<string>;
  put(request: { key: string; value: string }): Promise<'ok'>;
  append(request: { key: string; value: string }): Promise<'ok'>;
}

/**
 * Starts a clerk. It never crashes, so `node.name` can identify its session.
 * @hint
 * Number the operations. Try each replica of the key's group, and then ask the controller whether the shard has moved.
 */
export function startClerk(node: Node<Message>, controller: Controller): Clerk {
  let configuration: Configuration | undefined;
  let sequence = 0;
  let waiting: { replica: string; resolve: (result: Result) => void } | undefined;
  const leaders = new Map<string, string>();

  function askReplica(replica: string, request: Request): Promise<Result | undefined> {
    return new Promise((resolve) => {
      waiting = { replica, resolve };
      node.runtime.setTimer(REPLY_TIMEOUT_MS, () => resolve(undefined));
      node.send(replica, request);
    });
  }

  /** Tries each replica once, beginning with the last known leader. Returns `undefined` if none has succeeded. */
  async function askGroup(group: string, request: Request): Promise<Result | undefined> {
    const replicas = replicasOf(group);
    for (const replica of new Set([leaders.get(group) ?? replicas[0]!, ...replicas])) {
      const result = await askReplica(replica, request);
      if (result === undefined || result.status === 'not leader') continue;
      leaders.set(group, replica);
      return result.status === 'ok' ? result : undefined;
    }
    return undefined;
  }

  async function perform(operation: Operation): Promise<Result> {
    const request: Request = { type: 'request', ...operation, clerk: node.name, sequence: ++sequence };
    while (true) {
      const group = configuration?.owners[shardOf(operation.key)];
      if (group !== undefined) {
        const result = await askGroup(group, request);
        if (result !== undefined) return result;
        await node.runtime.sleep(RETRY_DELAY_MS);
      }
      configuration = (await controller.latest()) ?? configuration;
    }
  }

  node.onMessage((from, message) => {
    if (message.type !== 'reply' || message.sequence !== sequence) return;
    // A late success still counts, but a late refusal says nothing about the replica that we are asking now.
    if (message.status === 'ok' || from === waiting?.replica) waiting?.resolve(message);
  });
  node.onDescribe(() => ({ configuration: configuration?.number, sequence }));
  return {
    get: ({ key }) => perform({ method: 'get', key }).then(({ value }) => value ?? ''),
    put: (request) => perform({ method: 'put', ...request }).then(() => 'ok'),
    append: (request) => perform({ method: 'append', ...request }).then(() => 'ok'),
  };
}
