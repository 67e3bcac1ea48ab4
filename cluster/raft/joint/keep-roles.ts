/**
 * Keeps the roles of peers (voter, learner) across commands of lab3b. lab3b knows no roles, so the regions that it
 * builds in a split or a peer change may lose them. We let it run, and then rewrite its results: the peer's region, the
 * region records in its write batch, and the new peer of a split.
 */
import type { WriteOperation } from '#kit/engine';
import type { InitialPeer } from '#kit/store/initial-peer';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';
import { decodeRegionState, putRegion } from '#kit/store/records';
import { areVoters, roleOf, withRole } from '#kit/store/roles';
import type { AppliedAdmin, StorePeer } from '#kit/store/store-peer';
import type { Peer, PeerRole, Region } from '#kit/wire/meta';

/** The role of each peer, by the peer's id. */
type Roles = ReadonlyMap<number, PeerRole>;

/** Runs lab3b's functions for one peer, and restores the roles afterwards. */
export class RoleKeeper {
  /**
   * The roles of the peers in both halves of a split, kept from when the split is applied until it is written to disk.
   */
  private ofSplit: Roles = new Map();

  constructor(private readonly peer: Pick<StorePeer, 'region'>) {}

  /**
   * @param rolesAfter computes the roles after the command from the peers before it
   * @param apply lab3b's function, which changes the region and adds its record to `batch`
   */
  keep(
    rolesAfter: (peers: readonly Peer[]) => Roles,
    batch: WriteOperation[],
    apply: () => AppliedAdmin,
  ): AppliedAdmin {
    const { peers } = this.peer.region;
    if (areVoters(peers)) return apply();
    const roles = rolesAfter(peers);
    const { length } = batch;
    const { response, afterWrite } = apply();
    this.peer.region = withRoles(this.peer.region, roles);
    addRoles(batch, length, roles);
    const withNewRoles = (): void => {
      this.ofSplit = roles;
      afterWrite?.();
    };
    return { response, afterWrite: withNewRoles };
  }

  /** Adds the roles to the region of the peer that a split has created. Called after the split is written. */
  newPeer(initial: InitialPeer): InitialPeer {
    return this.ofSplit.size === 0 ? initial : { ...initial, region: withRoles(initial.region, this.ofSplit) };
  }
}

export function rolesOf(peers: readonly Peer[]): Map<number, PeerRole> {
  return new Map(peers.map((peer) => [peer.id, roleOf(peer)]));
}

/**
 * The roles of all peers after a split. Each new peer gets the role of the old peer on the same store.
 * @param newPeerIds the ids of the new peers, in the same order as `peers`
 */
export function rolesAfterSplit(peers: readonly Peer[], newPeerIds: readonly number[]): Roles {
  const ofNew = newPeerIds.map((id, i): [number, PeerRole] => [id, roleOf(peers[i]!)]);
  return new Map([...rolesOf(peers), ...ofNew]);
}

function withRoles(region: Region, roles: Roles): Region {
  return { ...region, peers: region.peers.map((peer) => withRole(peer, roles.get(peer.id) ?? roleOf(peer))) };
}

/**
 * Rewrites the region records in a batch, so that they have the roles.
 * @param from the position of the first operation that lab3b has added
 */
function addRoles(batch: WriteOperation[], from: number, roles: Roles): void {
  for (let i = from; i < batch.length; i++) {
    const operation = batch[i]!;
    if (
      operation.type !== 'put' ||
      operation.cf !== RAFT_COLUMN_FAMILY ||
      parseRecordKey(operation.key)?.kind !== 'region'
    )
      continue;
    const { region, isTombstone } = decodeRegionState(operation.value);
    if (!isTombstone) batch[i] = putRegion(withRoles(region, roles));
  }
}
