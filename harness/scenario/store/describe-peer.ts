import type { ObservedPeer as Peer } from '#cluster/store/store-observer';
import { describeState, entryPosition } from '#harness/trace/describe-state';
import { actorName } from '#harness/simulation/address';
import type { StateNote } from '#harness/trace/vocabulary';
import type { StorePeer } from '#kit/store/store-peer';

/** The maximum number of proposals that are listed. */
const SHOWN_MAX = 8;

/**
 * Describes a peer's unanswered proposals, its Raft state and its apply state, as fields of a `state` event. Never
 * throws, although the solution may have left invalid values there.
 */
export function describeProposals({ proposals, raftState, applyState }: StorePeer): StateNote {
  try {
    const { hardState, lastIndex, lastTerm } = raftState;
    const { appliedIndex, truncatedIndex } = applyState;
    const shown = proposals.slice(0, SHOWN_MAX).map(({ index, term }) => `${index}@${term}`);
    const more = proposals.length - shown.length;
    return {
      proposals: [...shown, ...(more > 0 ? [`and ${more} more`] : [])].join(' '),
      lastProposal: proposals.slice(-1).map(entryPosition)[0],
      raftState:
        `term ${hardState.term} vote ${hardState.vote} commit ${hardState.commit}, last entry ` +
        `${lastIndex}@${lastTerm}`,
      applyState: `applied ${appliedIndex}${truncatedIndex === 0 ? '' : `, truncated to ${truncatedIndex}`}`,
    };
  } catch {
    return {};
  }
}

/**
 * Describes the internal state of a peer: its Raft node, its Raft state and apply state, and its unanswered proposals.
 */
export function describePeer(peer: Peer): StateNote {
  return { ...describeState(peer.inspect(), (id) => actorName(storeOf(peer, id))), ...describeProposals(peer) };
}

/** The id of the store that hosts the peer `peerId` of the same region; 0 if the region has no such peer. */
export function storeOf({ region }: Peer, peerId: number): number {
  return region.peers.find(({ id }) => id === peerId)?.storeId ?? 0;
}
