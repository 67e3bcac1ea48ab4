import { MeteredStore, giveLog } from '#grader/parts/scenarios/meters/metered-store';
import type { Counts } from '#grader/costs/units';
import { type Workload, type WorkloadDefinition, defineWorkloads } from '#grader/costs/workload';
import { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { FakeRegionPeer } from '#grader/parts/lab3b/tests/fake-region-peer';
import { addPeer, adminFor, removePeer, splitAt, transferTo } from '#grader/parts/lab3b/tests/regions';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { makeEntry } from '#kit/raft/message';
import type { Callback } from '#kit/store/callback';
import type { RegionPeer } from '#kit/store/region-peer';
import { EntryType } from '#kit/wire/raft';
import type { AdminRequest, RaftCmdRequest } from '#kit/wire/raft-command';
import { retention } from '#grader/costs/retention/retention';

const REGION = new FakePeer(1).region;
const ADD = addPeer({ id: 14, storeId: 4 });
const SPLIT = splitAt('k', 2);

function withPeer(use: (store: MeteredStore, peer: FakeRegionPeer) => Promise<Counts>) {
  return async (context: ScenarioContext, size: number): Promise<Counts> => {
    const peer = new FakeRegionPeer(REGION);
    const store = await MeteredStore.start(context, giveLog(peer, size, size));
    peer.onSend = () => store.meter.add('messages');
    return use(store, peer);
  };
}

type Propose = (peer: RegionPeer, command: RaftCmdRequest, callback: Callback) => void;

function proposing(request: AdminRequest, load: (code: NodeCode) => Propose): WorkloadDefinition['run'] {
  return withPeer((store, peer) =>
    store.countProposals(peer, () =>
      load(store.code)(peer.view, adminFor(REGION, request), new FakeCallback('a command').view()),
    ),
  );
}

function changing({ changePeer }: AdminRequest): WorkloadDefinition['run'] {
  return withPeer((store, { view, applyState }) => {
    const { applyChangePeer } = store.code.load('#labs/lab3b/change-peer');
    const entry = makeEntry(1, applyState.appliedIndex + 1, undefined, EntryType.EntryConfChange);
    return store.countBatch((batch) => applyChangePeer(view, entry, changePeer!, batch));
  });
}

/** Proposes a command, and applies it as lab2b does. A transfer fails, so the peer remains the leader. */
function runAdmin(code: NodeCode, peer: FakeRegionPeer, request: AdminRequest): void {
  const { view, raft } = peer;
  const { changePeer, split } = request;
  const [changes, splits] = [code.load('#labs/lab3b/change-peer'), code.load('#labs/lab3b/split')];
  const [command, callback] = [adminFor(peer.region, request), new FakeCallback('a command').view()];
  code.load('#labs/lab3b/epoch').checkEpoch(peer.region, command);
  if (changePeer !== undefined) {
    changes.proposeChangePeer(view, command, callback);
    changes.applyChangePeer(view, raft.entries.at(-1)!, changePeer, []);
  } else if (split !== undefined) {
    splits.proposeSplit(view, command, callback);
    splits.applySplit(view, split, []);
  } else code.load('#labs/lab3b/transfer-leader').transferLeader(view, command, callback);
  peer.proposals = [];
  raft.isTransferring = false;
  raft.proposedChanges.clear();
}

const unrelated = 'earlier entries';

export const workloads: readonly Workload[] = defineWorkloads('lab3b', {
  transfer: {
    function: 'transferLeader',
    work: 'one transfer',
    docs: 'docs/lab3b.md#the-transfer-command',
    run: proposing(transferTo(REGION.peers[1]!), (code) => code.load('#labs/lab3b/transfer-leader').transferLeader),
  },
  'propose-change': {
    function: 'proposeChangePeer',
    work: 'one new peer',
    docs: 'docs/lab3b.md#proposing-a-change-of-peers',
    run: proposing(ADD, (code) => code.load('#labs/lab3b/change-peer').proposeChangePeer),
  },
  'propose-split': {
    function: 'proposeSplit',
    work: 'one split',
    docs: 'docs/lab3b.md#proposing-a-split',
    run: proposing(SPLIT, (code) => code.load('#labs/lab3b/split').proposeSplit),
  },
  'add-peer': {
    function: 'applyChangePeer',
    work: 'one new peer',
    unrelated,
    docs: 'docs/lab3b.md#applying-a-change-of-peers',
    run: changing(ADD),
  },
  'remove-this-peer': {
    function: 'applyChangePeer',
    work: 'the removal of this peer',
    unrelated,
    docs: 'docs/lab3b.md#removing-this-peer',
    run: changing(removePeer(REGION.peers[0]!)),
  },
  split: {
    function: 'applySplit',
    work: 'one split',
    unrelated,
    docs: 'docs/lab3b.md#applying-a-split',
    run: withPeer((store, { view }) =>
      store.countBatch((batch) => store.code.load('#labs/lab3b/split').applySplit(view, SPLIT.split!, batch)),
    ),
  },
  kept: retention(
    { function: 'applyChangePeer', round: 'a transfer, two changes of peers and a split' },
    async (context) => {
      const { code } = await MeteredStore.start(context, []);
      const peer = new FakeRegionPeer(REGION);
      return {
        code: [code],
        state: () => [peer.view, peer.view.raft],
        round(number) {
          const added = { id: 1_000_000 + number, storeId: 4 };
          runAdmin(code, peer, transferTo(REGION.peers[1]!));
          runAdmin(code, peer, addPeer(added));
          runAdmin(code, peer, removePeer(added));
          // The peer keeps the left half, so the keys descend.
          runAdmin(code, peer, splitAt(String(99_999 - number), 2 + number));
        },
      };
    },
  ),
});
