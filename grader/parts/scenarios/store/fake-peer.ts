import { assert } from '#kit/assert';
import { EMPTY_BYTES } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { describeInput } from '#harness/trace/describe-ready';
import { frozen } from '#harness/simulation/own-data';
import { type DurableApplyState, type DurableRaftState, putApplyState, putRaftState } from '#kit/store/records';
import { peerOnStore } from '#kit/store/region';
import type { AppliedAdmin, Proposal, StorePeer } from '#kit/store/store-peer';
import type { RegionError } from '#kit/wire/error';
import type { Peer, Region } from '#kit/wire/meta';
import type { Entry, Message, Snapshot } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';
import { callsFake, returns } from '#harness/trace/facts';

import { FakeRaft } from './fake-raft';

/** The peer on store 1 of a region with peers on stores 1 to 3. The ids of peers differ from those of stores. */
export class FakePeer implements Omit<StorePeer, 'applyAdmin' | 'checkApply'> {
  readonly self: Peer;
  region: Region;
  readonly raft: FakeRaft;
  /** The object that is passed to the solution. Its identity never changes. */
  readonly view: StorePeer;
  raftState: DurableRaftState = { hardState: { term: 0, vote: 0, commit: 0 }, lastIndex: 0, lastTerm: 0 };
  applyState: DurableApplyState = { appliedIndex: 0, truncatedIndex: 0, truncatedTerm: 0 };
  proposals: Proposal[] = [];
  readonly sent: Message[] = [];
  /** Is called at each message that is sent. */
  onSend: (message: Message) => void = () => undefined;
  /** A stub for `checkApply`, which lab3b implements. It returns an error if a command must not take effect. */
  onCheck: (command: RaftCmdRequest) => RegionError | undefined = () => undefined;
  /** Is called while a snapshot is installed. */
  onInstall: (snapshot: Snapshot, batch: WriteOperation[]) => void = () => undefined;
  /** A stub for `applyAdmin`, which applies admin commands and is implemented in later labs. */
  onAdmin: (entry: Entry, command: RaftCmdRequest, batch: WriteOperation[]) => AppliedAdmin = () => {
    assert(false, 'applyAdmin was called, but no admin command was proposed');
  };

  constructor(
    readonly regionId: number,
    region = wholeRegion(regionId),
    makeRaft: (id: number, members: readonly number[]) => FakeRaft = (id, members) => new FakeRaft(id, members),
  ) {
    this.region = region;
    this.self = peerOnStore(region, 1)!;
    this.raft = makeRaft(
      this.self.id,
      region.peers.map(({ id }) => id),
    );
    this.view = viewOf(this);
  }

  /** Lets the empty log begin after this index, as if entries of term 1 had been applied and discarded. */
  startAfter(index: number): void {
    if (index === 0) return;
    this.raft.startAfter(index);
    this.raftState = { hardState: { term: 1, vote: 0, commit: index }, lastIndex: index, lastTerm: 1 };
    this.applyState = { appliedIndex: index, truncatedIndex: index, truncatedTerm: 1 };
  }

  /** The id of the region's peer on a store. */
  on(storeId: number): number {
    return this.region.peers.find((peer) => peer.storeId === storeId)!.id;
  }

  send(message: Message): void {
    this.sent.push(message);
    this.raft.onCall(() => {
      const content = describeInput(message);
      return { what: `sends ${content}`, deed: 'sends', content, is: message.reject ? 'refusal' : undefined };
    });
    this.onSend(message);
  }

  checkApply(command: RaftCmdRequest): RegionError | undefined {
    const refused = this.onCheck(command);
    if (refused !== undefined)
      this.raft.onCall(
        callsFake('checkApply', { gave: { ...returns(`the error "${refused.message}"`), is: 'refusal' } }),
      );
    return refused;
  }

  applyAdmin(entry: Entry, command: RaftCmdRequest, batch: WriteOperation[]): AppliedAdmin {
    this.raft.onCall({ ...callsFake('applyAdmin'), what: 'applyAdmin is called' });
    return this.onAdmin(entry, command, batch);
  }

  /** A fake installation: it moves the peer's state to the snapshot's last entry, and ends the proposals up to it. */
  installSnapshot(snapshot: Snapshot, batch: WriteOperation[]): Promise<void> {
    const { index: lastIndex, term: lastTerm } = snapshot.metadata!;
    this.onInstall(snapshot, batch);
    this.raftState = { ...this.raftState, lastIndex, lastTerm };
    this.applyState = { appliedIndex: lastIndex, truncatedIndex: lastIndex, truncatedTerm: lastTerm };
    batch.push(putRaftState(this.regionId, this.raftState), putApplyState(this.regionId, this.applyState));
    const skipped = this.proposals.filter(({ index }) => index <= lastIndex);
    this.proposals = this.proposals.filter(({ index }) => index > lastIndex);
    for (const proposal of skipped) proposal.callback.outcomeUnknown();
    return Promise.resolve();
  }
}

/** A region with all keys, and peers on the stores 1 to `size`. */
export function wholeRegion(id: number, size = 3): Region {
  const peers = Array.from({ length: size }, (_, i) => ({ id: id * 10 + i + 1, storeId: i + 1 }));
  return { id, startKey: EMPTY_BYTES, endKey: EMPTY_BYTES, regionEpoch: { confVer: 1, version: 1 }, peers };
}

/** Exposes only the members of `StorePeer`, so that the solution cannot reach the test's records. */
function viewOf(fake: FakePeer): StorePeer {
  const { regionId, self } = fake;
  return Object.freeze<StorePeer>({
    regionId,
    self: frozen({ ...self }),
    raft: fake.raft.view(),
    get region() {
      return fake.region;
    },
    set region(region) {
      fake.region = region;
    },
    get raftState() {
      return fake.raftState;
    },
    set raftState(raftState) {
      fake.raftState = raftState;
    },
    get applyState() {
      return fake.applyState;
    },
    set applyState(applyState) {
      fake.applyState = applyState;
    },
    get proposals() {
      return fake.proposals;
    },
    set proposals(proposals) {
      fake.proposals = proposals;
    },
    send: (message) => fake.send(frozen(message)),
    checkApply: (command) => fake.checkApply(command),
    applyAdmin: (entry, command, batch) => fake.applyAdmin(entry, command, batch),
    installSnapshot: (snapshot, batch) => fake.installSnapshot(snapshot, batch),
  });
}
