/**
 * Keeps the leaders of a benchmark's cluster on the same stores in every run. Elections choose them by chance, and the
 * rates depend on that choice: a store that is the scheduler and leads a region gets its timestamps without a call.
 */
import { join } from 'node:path';

import { GROUP_REGION_ID, groupRegion } from '#cluster/scheduler-group/group-region';
import { makeMessage } from '#kit/raft/message';
import { peerOnStore } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import { MessageType } from '#kit/wire/raft';
import { RaftMessage } from '#kit/wire/raft-server';
import { until } from '#operations/torture/machines/commands';
import { HistoryFile } from '#server/directory/history-file';
import { identityOf, securityOf } from '#server/directory/network-record';
import { GrpcTransport } from '#server/grpc/raft/grpc-transport';
import type { LocalCluster } from '#server/supervisor/local-cluster';

import { type Keys, regionsOn } from './benched-regions';

/** A Raft group, and the store that must lead it. */
interface Place {
  readonly region: Region;
  readonly storeId: number;
}

interface ClusterState {
  /** The leader in the latest term, by the id of the region. A group without a leader is missing. */
  readonly leaders: ReadonlyMap<number, { readonly storeId: number; readonly term: number }>;
  readonly quorumRounds: number;
}

export class FixedLeaders {
  private readonly places: readonly Place[];

  /**
   * The first store is the scheduler, and the regions go round-robin from the second store on. That is typical: two of
   * three regions are led by another store than the scheduler. It is also even, so the scheduler does not change it.
   *
   * @param directory that of the cluster
   * @param starts the start keys with which `makeDividedCluster` has created the cluster
   * @param signal ends the wait for the leaders
   */
  constructor(
    private readonly cluster: Pick<LocalCluster, 'record' | 'inspect'>,
    private readonly directory: string,
    starts: Keys,
    private readonly signal: AbortSignal,
  ) {
    const stores = [...cluster.record.addresses.keys()];
    const groups = [groupRegion(stores), ...regionsOn(stores.length, starts)];
    this.places = groups.map((region, i) => ({ region, storeId: stores[i % stores.length]! }));
  }

  /**
   * Puts the leaders in their places, and runs one window.
   * @returns the window's result, and the quorum rounds of all stores during it
   * @throws Error if a leader has changed or a region has split, so that the window must not count
   */
  async during<Result>(window: () => Promise<Result>): Promise<{ result: Result; quorumRounds: number }> {
    const before = await this.place();
    const result = await window();
    const after = await this.inspect();
    if (after.leaders.size > this.places.length) throw new Error('a region has split');
    for (const [id, { term }] of before.leaders) {
      const group = id === GROUP_REGION_ID ? "the scheduler's group" : `region ${id}`;
      if (after.leaders.get(id)?.term !== term) throw new Error(`the leader of ${group} has changed`);
    }
    return { result, quorumRounds: after.quorumRounds - before.quorumRounds };
  }

  /** Moves the leaders to their places, and waits until all are there. */
  async place(): Promise<ClusterState> {
    const { record } = this.cluster;
    const access = { security: securityOf(record), cluster: identityOf(record) };
    const transports = new Map<string, GrpcTransport>();
    const send = (message: RaftMessage): void => {
      // A store accepts messages only from a run of another store that it has met, so they are sent in its name.
      const { storeId } = message.fromPeer!;
      const history = new HistoryFile(join(this.directory, `store-${message.toPeer!.storeId}`));
      history.load();
      const run = history.markOf(storeId)?.run;
      if (run === undefined) return;
      const sender = { storeId, address: record.addresses.get(storeId)!, run };
      if (!transports.has(run)) transports.set(run, new GrpcTransport(record.addresses, { ...access, sender }));
      transports.get(run)!.send(message);
    };
    return until('the leaders do not move to their places', async () => {
      this.signal.throwIfAborted();
      const state = await this.inspect();
      const misplaced = this.places.filter(({ region, storeId }) => state.leaders.get(region.id)?.storeId !== storeId);
      for (const place of misplaced) {
        const leader = state.leaders.get(place.region.id);
        if (leader !== undefined) send(transferRequest(place, leader.storeId, leader.term));
      }
      return misplaced.length === 0 && state;
    }).finally(() => transports.forEach((transport) => transport.close()));
  }

  private async inspect(): Promise<ClusterState> {
    const stores = await Promise.all(
      [...this.cluster.record.addresses.keys()].map(async (storeId) => {
        const inspection = await this.cluster.inspect(storeId);
        const groups = inspection?.schedulerPeer ? [inspection.schedulerPeer, ...inspection.peers] : [];
        return { peers: groups.map((peer) => ({ ...peer, storeId })), rounds: inspection?.metrics.quorumRounds ?? 0 };
      }),
    );
    const peers = stores.flatMap((store) => store.peers);
    const leaders = peers.filter(
      ({ leads, regionId, term }) => leads && !peers.some((other) => other.regionId === regionId && other.term > term),
    );
    return {
      leaders: new Map(leaders.map((leader) => [leader.regionId, leader])),
      quorumRounds: stores.reduce((sum, { rounds }) => sum + rounds, 0),
    };
  }
}

/** The message with which a follower asks for the leadership (Raft thesis, section 3.10). */
function transferRequest({ region, storeId }: Place, leaderStoreId: number, term: number): RaftMessage {
  const fromPeer = peerOnStore(region, storeId)!;
  const toPeer = peerOnStore(region, leaderStoreId)!;
  const message = makeMessage(MessageType.MsgTransferLeader, toPeer.id, { from: fromPeer.id, term });
  return RaftMessage.create({ regionId: region.id, regionEpoch: region.regionEpoch, fromPeer, toPeer, message });
}
