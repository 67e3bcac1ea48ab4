import { MeteredStore, giveLog, otherData } from '#grader/parts/scenarios/meters/metered-store';
import type { Counts } from '#grader/costs/units';
import { VALUE, type Workload, defineWorkloads, numberedKeys, times } from '#grader/costs/workload';
import {
  addressedTo,
  deleteOperation,
  putOperation,
  readRequest,
  writeRequest,
} from '#grader/parts/scenarios/store/commands';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { makeEntry, makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';
import { retention } from '#grader/costs/retention/retention';

const KEYS = numberedKeys('k', 20);
const WRITES = KEYS.map((key, i) => writeRequest(i % 4 === 0 ? deleteOperation(key) : putOperation(key, VALUE)));
const READS = KEYS.map(() => readRequest());

/** A store whose first peer has a log of `size` entries. */
function withPeers(regions: number, use: (store: MeteredStore, peers: readonly FakePeer[]) => Promise<Counts>) {
  return async (context: ScenarioContext, size: number): Promise<Counts> => {
    const peers = times(regions, (i) => new FakePeer(i + 1));
    const logs = peers.flatMap((peer, i) => (i === 0 ? giveLog(peer, size, size) : giveLog(peer, 0, 1)));
    const store = await MeteredStore.start(context, [...logs, ...otherData(size)]);
    for (const peer of peers) peer.onSend = () => store.meter.add('messages');
    return use(store, peers);
  };
}

function propose({ code }: MeteredStore, peer: FakePeer, commands: readonly RaftCmdRequest[]): void {
  const { proposeCommand } = code.load('#labs/lab2b/propose');
  for (const command of commands)
    proposeCommand(peer.view, addressedTo(peer.regionId, command), new FakeCallback('a command').view());
}

function persist(store: MeteredStore, { view, raft }: FakePeer): Promise<Counts> {
  return store.countBatch((batch) =>
    store.code.load('#labs/lab2b/peer-storage').persistReady(view, raft.ready(), batch),
  );
}

function handle({ code, engine, meter }: MeteredStore, peers: readonly FakePeer[]): Promise<Counts> {
  const views = peers.map(({ view }) => view);
  return meter.count(() => code.load('#labs/lab2b/handle-readies').handleReadies(engine, views));
}

/** The costs of the round in which the commands are committed. Some designs apply them in `handleReadies` itself. */
function applying(commands: readonly RaftCmdRequest[]) {
  return async (store: MeteredStore, peers: readonly FakePeer[]): Promise<Counts> => {
    for (const peer of peers) propose(store, peer, commands);
    await handle(store, peers);
    for (const { raft } of peers) raft.commit();
    return handle(store, peers);
  };
}

function queueHeartbeats(peer: FakePeer): void {
  peer.raft.queue(
    ...[2, 3].map((storeId) =>
      makeMessage(MessageType.MsgHeartbeat, peer.on(storeId), { from: peer.self.id, term: 1 }),
    ),
  );
}

const unrelated = 'earlier entries, other keys and other logs';
const LAYOUT = 'docs/lab2b.md#disk-layout';
const GROUP_COMMIT = 'docs/lab2b.md#group-commit';
const APPLYING = 'docs/lab2b.md#applying';

export const workloads: readonly Workload[] = defineWorkloads('lab2b', {
  propose: {
    function: 'proposeCommand',
    work: 'a command with 20 puts, and a read',
    docs: 'docs/lab2b.md#requests',
    run: withPeers(1, (store, [peer]) => {
      const puts = writeRequest(...KEYS.map((key) => putOperation(key, VALUE)));
      return store.countProposals(peer!, () => propose(store, peer!, [puts, readRequest()]));
    }),
  },
  'persist-entries': {
    function: 'persistReady',
    work: '20 new entries',
    unrelated,
    docs: LAYOUT,
    run: withPeers(1, (store, [peer]) => {
      for (const key of KEYS) peer!.raft.append(bytesOf(key));
      return persist(store, peer!);
    }),
  },
  'persist-conflict': {
    function: 'persistReady',
    work: 'an entry that replaces the last 3',
    unrelated,
    docs: LAYOUT,
    run: withPeers(1, async (store, [peer]) => {
      const [first] = times(3, () => peer!.raft.append(bytesOf('old')));
      await persist(store, peer!);
      peer!.raft.follow(peer!.on(2), 2, [makeEntry(2, first!.index, bytesOf('new'))]);
      return persist(store, peer!);
    }),
  },
  heartbeats: {
    function: 'handleReadies',
    work: 'a round in which 8 regions only send heartbeats',
    docs: GROUP_COMMIT,
    run: withPeers(8, (store, peers) => {
      peers.forEach(queueHeartbeats);
      return handle(store, peers);
    }),
  },
  round: {
    function: 'handleReadies',
    work: 'a round in which 8 regions have new entries',
    unrelated,
    docs: GROUP_COMMIT,
    run: withPeers(8, (store, peers) => {
      for (const peer of peers) propose(store, peer, WRITES.slice(0, 2));
      peers.forEach(queueHeartbeats);
      return handle(store, peers);
    }),
  },
  'one-busy-region': {
    function: 'handleReadies',
    work: 'a round in which 1 of 8 regions has a committed entry',
    docs: GROUP_COMMIT,
    run: withPeers(8, (store, peers) => {
      propose(store, peers[0]!, WRITES.slice(0, 1));
      peers[0]!.raft.commit();
      peers.forEach(queueHeartbeats);
      return handle(store, peers);
    }),
  },
  'apply-writes': {
    function: 'applyCommitted',
    work: 'a round that commits 20 writes in each of 2 regions',
    unrelated,
    docs: APPLYING,
    run: withPeers(2, applying(WRITES)),
  },
  'apply-reads': {
    function: 'applyCommitted',
    work: 'a round that commits 20 reads',
    unrelated,
    docs: APPLYING,
    run: withPeers(1, applying(READS)),
  },
  kept: retention({ function: 'handleReadies', round: 'a write and a read that are answered' }, async (context) => {
    const peer = new FakePeer(1);
    const store = await MeteredStore.start(context, []);
    return {
      code: [store.code],
      state: () => [peer.view, peer.view.raft, peer.proposals, store.engine],
      round: (number) => applying([writeRequest(putOperation(`k${number}`, 'v')), readRequest()])(store, [peer]),
    };
  }),
});
