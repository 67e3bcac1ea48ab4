import type { Node } from 'typekv/kit/node';
import { startRaft } from 'typekv/kit/raft/start-raft';

import { type Controller, SHARDS, replicasOf } from './configuration';
import type { Message, Result } from './messages';
import { type Command, type State, applyCommand, initialState, isMigrating, phase } from './state-machine';

const POLL_INTERVAL_MS = 80;

export interface ReplicaOptions {
  readonly group: string;
  readonly controller: Controller;
  /** Take a snapshot whenever the log has grown by this many entries. */
  readonly snapshotEntries: number;
}

/** The tests look at a replica through these methods, so they must change nothing. */
export interface Replica {
  isLeader(): boolean;
  /** The last configuration that this replica has applied, and the shards whose data it has, in ascending order. */
  stored(): { configuration: number; shards: number[] };
}

/**
 * Starts a replica, also after a crash.
 * @hint
 * Put requests, configurations, arriving shards and deletions into the log, and decide about each only in `apply`.
 */
export async function startReplica(node: Node<Message>, options: ReplicaOptions): Promise<Replica> {
  let state = initialState(options.group);
  const proposals = new Map<number, { term: number; resolve: (result: Result) => void }>();
  const raft = await startRaft<Command, Message, State>(node, {
    apply,
    onMessage,
    snapshots: {
      save: () => state,
      restore: (snapshot) => void (state = snapshot),
      everyEntries: options.snapshotEntries,
    },
  });
  const isLeader = (): boolean => raft.status().role === 'leader';

  async function replicate(command: Command): Promise<Result> {
    const entry = raft.propose(command);
    if (entry === undefined) return { status: 'not leader' };
    return new Promise((resolve) => proposals.set(entry.index, { term: entry.term, resolve }));
  }

  function apply(command: Command, { index, term }: { index: number; term: number }): void {
    const result = applyCommand(state, command);

    // Another leader may have replaced the entry. Then the sender gets no answer, and tries again.
    const proposal = proposals.get(index);
    if (proposal?.term === term) proposal.resolve(result);
    for (const proposed of proposals.keys()) if (proposed <= index) proposals.delete(proposed);
  }

  async function onMessage(from: string, message: Message): Promise<void> {
    if (message.type === 'request') {
      const result = await replicate(message);
      node.send(from, { type: 'reply', sequence: message.sequence, ...result });
    } else if (message.type === 'handover') {
      const { configuration, shard } = message;
      const { status } = await replicate(message);
      if (status === 'ok') node.send(from, { type: 'receipt', configuration, shard });
    } else if (message.type === 'receipt') raft.propose(message);
  }

  function sendLeavingShards(): void {
    const { number, owners } = state.configuration;
    for (const shard of SHARDS) {
      if (phase(state, shard) !== 'leaving') continue;
      for (const replica of replicasOf(owners[shard]!))
        node.send(replica, { type: 'handover', configuration: number, shard, ...state.shards[shard]! });
    }
  }

  async function poll(): Promise<void> {
    node.runtime.setTimer(POLL_INTERVAL_MS, () => void poll());
    if (!isLeader()) return;
    if (isMigrating(state)) return sendLeavingShards();
    const next = await options.controller.query(state.configuration.number + 1);
    if (next) raft.propose({ type: 'configure', ...next });
  }

  node.onDescribe(() => ({
    role: raft.status().role,
    term: raft.status().term,
    configuration: state.configuration.number,
    ...Object.fromEntries(SHARDS.map((shard) => [`shard ${shard}`, phase(state, shard)])),
    ...Object.fromEntries(Object.values(state.shards).flatMap(({ values }) => Object.entries(values))),
  }));
  void poll();
  return {
    isLeader,
    stored: () => ({ configuration: state.configuration.number, shards: Object.keys(state.shards).map(Number) }),
  };
}
