import type { KvStoreService } from '#harness/scenario/store/store-group';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { RaftState } from '#kit/raft/state';
import { RAFT_COLUMN_FAMILY, raftStateKey } from '#kit/store/layout';
import { type DurableRaftState, decodeRaftState } from '#kit/store/records';

/**
 * Describes the state that a store's peers have in memory but not on disk, with no write pending. A crash would lose
 * it.
 */
export function onlyInMemory({ service, disk }: SimulatedNode<unknown>): readonly string[] {
  try {
    const peers = (service as Partial<KvStoreService> | undefined)?.store?.allPeers?.() ?? [];
    return peers.flatMap((peer) => {
      const durable = decodeRaftState(disk.durableTree.get(RAFT_COLUMN_FAMILY, raftStateKey(peer.regionId)));
      const region = peers.length > 1 ? `Region ${peer.regionId}: ` : '';
      return lostInCrash(peer.inspect(), durable).map((text) => region + text);
    });
  } catch {
    // Decoding can fail, because the student's code wrote this state and it may be malformed. Then report nothing.
    return [];
  }
}

export function lostInCrash(
  {
    term,
    vote,
    log,
  }: Pick<RaftState, 'term' | 'vote'> & {
    readonly log: Pick<RaftState['log'], 'entries' | 'snapshotIndex' | 'snapshotTerm'>;
  },
  { hardState, lastIndex, lastTerm }: DurableRaftState,
): readonly string[] {
  const lost: string[] = [];
  if (term !== hardState.term || vote !== hardState.vote)
    lost.push(
      `vote ${vote} of term ${term} is only in memory: the disk has vote ${hardState.vote} of term ${hardState.term}`,
    );
  const last = log.entries.at(-1) ?? { index: log.snapshotIndex, term: log.snapshotTerm };
  if (last.index !== lastIndex || last.term !== lastTerm)
    lost.push(
      `the last entry ${last.index}@${last.term} is only in memory: ` +
        `the last entry of the disk is ${lastIndex}@${lastTerm}`,
    );
  return lost;
}
