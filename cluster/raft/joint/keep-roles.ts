/**
 * Part 3b changes the peers of a region, and knows no roles. So the host adds them again to the regions that part 3b
 * has made.
 */
import type { WriteOperation } from '#kit/engine';
import type { InitialPeer } from '#kit/store/initial-peer';
import { RAFT_COLUMN_FAMILY, parseRecordKey } from '#kit/store/layout';
import { decodeRegionState, putRegion } from '#kit/store/records';
import { areVoters, roleOf, withRole } from '#kit/store/roles';
import type { AppliedAdmin, StorePeer } from '#kit/store/store-peer';
import type { Peer, PeerRole, Region } from '#kit/wire/meta';

/** By the id of a peer. */
type Roles = ReadonlyMap<number, PeerRole>;

/** Lets part 3b apply commands to the region of a peer. */
export class RoleKeeper {
  /** The roles of the peers of a split that is being written. */
  private ofSplit: Roles = new Map();

  constructor(private readonly peer: Pick<StorePeer, 'region'>) {}

  /**
   * @param apply changes the region, and adds its record to `batch`
   * @param rolesAfter of the peers afterwards, from those before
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

  /** The peer that a split has created, after its batch was written. */
  newPeer(initial: InitialPeer): InitialPeer {
    return this.ofSplit.size === 0 ? initial : { ...initial, region: withRoles(initial.region, this.ofSplit) };
  }
}

export function rolesOf(peers: readonly Peer[]): Map<number, PeerRole> {
  return new Map(peers.map((peer) => [peer.id, roleOf(peer)]));
}

/** A split makes a new peer on the store of each old one. @param newPeerIds in the order of the peers */
export function rolesAfterSplit(peers: readonly Peer[], newPeerIds: readonly number[]): Roles {
  const ofNew = newPeerIds.map((id, i): [number, PeerRole] => [id, roleOf(peers[i]!)]);
  return new Map([...rolesOf(peers), ...ofNew]);
}

function withRoles(region: Region, roles: Roles): Region {
  return { ...region, peers: region.peers.map((peer) => withRole(peer, roles.get(peer.id) ?? roleOf(peer))) };
}

/**
 * Adds the roles to the records of regions in a batch.
 * @param from the position of the first operation that can be without roles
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
