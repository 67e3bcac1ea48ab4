import type { Peer, PeerEnvironment } from '#cluster/store/peer';
import { SnapshotSender } from '#cluster/store/snapshots/snapshot-sender';
import { storeConfigWithDefaults } from '#cluster/store/store-config';
import { NOBODY } from '#cluster/store/store-observer';
import { RecordedEngine } from '#grader/parts/scenarios/store/recorded-engine';
import type { ModuleScope } from '#harness/simulation/code-source';
import { answerPeek } from '#harness/simulation/disk/peek';
import { frozen } from '#harness/simulation/own-data';
import type { Engine, EngineSnapshot, WriteOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { MemTree } from '#kit/engines/mem-tree';
import { makeEntry } from '#kit/raft/message';
import { unknownRegion } from '#kit/store/region';
import type { Transport } from '#kit/transport';
import type { Region } from '#kit/wire/meta';

import { REGION } from './store-disk';

/**
 * Loads the peer of region 1 from its disk, as a starting store does. The peer sends its messages to `transport`.
 * @param engine is passed to the solution, so it must be a restricted view and not the test's own engine
 */
export async function loadPeer(code: ModuleScope, engine: Engine, transport: Transport = NO_TRANSPORT): Promise<Peer> {
  const { loadPeers } = code.load('#cluster/store/disk/load-peers');
  const { Peer: PeerClass } = code.load('#cluster/store/peer');
  const [loaded] = await loadPeers(engine);
  frozen(loaded!.region);
  return new PeerClass(loaded!, environment(engine, transport));
}

/** Creates a peer as a store does at the first message for it: without a range, members, a log or any record. */
export function createPeer(code: ModuleScope, engine: Engine, { id, regionEpoch, peers }: Region): Peer {
  const { withStorage } = code.load('#cluster/store/disk/load-peers');
  const { Peer: PeerClass } = code.load('#cluster/store/peer');
  const persisted = {
    region: frozen(unknownRegion(id, regionEpoch!)),
    raftState: { hardState: { term: 0, vote: 0, commit: 0 }, lastIndex: 0, lastTerm: 0 },
    applyState: { appliedIndex: 0, truncatedIndex: 0, truncatedTerm: 0 },
  };
  return new PeerClass({ ...withStorage(persisted, []), self: peers[0]! }, environment(engine, NO_TRANSPORT));
}

/** Creates the peer of `REGION` with a committed log of these terms. The log is only in memory, not in the engine. */
export function peerWithLog(code: ModuleScope, engine: Engine, terms: readonly number[], appliedIndex: number): Peer {
  const { withStorage } = code.load('#cluster/store/disk/load-peers');
  const { Peer: PeerClass } = code.load('#cluster/store/peer');
  const [lastIndex, lastTerm] = [terms.length, terms.at(-1)!];
  const persisted = {
    region: frozen(REGION),
    raftState: { hardState: { term: lastTerm, vote: 0, commit: lastIndex }, lastIndex, lastTerm },
    applyState: { appliedIndex, truncatedIndex: 0, truncatedTerm: 0 },
  };
  const entries = terms.map((term, i) => makeEntry(term, i + 1));
  return new PeerClass(withStorage(persisted, entries), environment(engine, NO_TRANSPORT));
}

const NO_TRANSPORT: Transport = { send: () => undefined, sendSnapshot: () => Promise.resolve() };

function environment(engine: Engine, transport: Transport): PeerEnvironment {
  const config = storeConfigWithDefaults({ clusterId: 1, storeId: 1, regions: [] });
  const failed = (error: unknown): void => {
    throw error;
  };
  const snapshots = new SnapshotSender(engine, transport, config.snapshotChunkBytes, failed);
  return { config, engine, transport, snapshots, observer: NOBODY, random: () => 0 };
}

/** Lets contracts see the content of an engine that is not simulated. */
class PeekableEngine extends RecordedEngine {
  override snapshot(): EngineSnapshot {
    answerPeek(() => MemTree.empty().apply(this.writes.flatMap(({ batch }) => batch)));
    return super.snapshot();
  }
}

/** An engine in memory with this content. */
export async function engineWith(content: readonly WriteOperation[]): Promise<RecordedEngine> {
  const engine = new PeekableEngine(new MemEngine());
  await engine.open();
  await engine.write(content, { sync: true });
  return engine;
}
