import type { AssemblyConfig, Optimizations } from '#cluster/assemble-policies';
import { bytesOf } from '#kit/bytes';
import { COLUMN_FAMILIES, DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { Engine, EngineSnapshot, WriteBatch, WriteOperation, WriteOptions } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import type { RegionHeartbeat, SchedulerClient } from '#kit/scheduler-client';
import { adminCommand, readCommand, writeCommand } from '#kit/store/command';
import { hasPeer } from '#kit/store/region';
import { Unavailable } from '#kit/unavailable';
import type { Peer as PeerId, Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import { AdminCmdType, type AdminRequest, type RaftCmdRequest, type RaftCmdResponse } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';

import type { Peer } from '../peer';
import type { Store } from '../store';

/** A disk that records its write batches. To simulate a crash, make a new disk from a prefix of these batches. */
export class RecordedDisk implements Engine {
  readonly batches: WriteBatch[] = [];

  constructor(
    private readonly initial: readonly WriteBatch[] = [],
    private readonly engine: Engine = new MemEngine(),
  ) {}

  async open(): Promise<void> {
    await this.engine.open();
    for (const batch of this.initial) await this.write(batch);
  }

  write(batch: WriteBatch, options: WriteOptions = { sync: true }): Promise<void> {
    this.batches.push(batch);
    return this.engine.write(batch, options);
  }

  snapshot(): EngineSnapshot {
    return this.engine.snapshot();
  }

  close(): Promise<void> {
    return this.engine.close();
  }
}

export type Passes = (message: RaftMessage) => boolean;

export const ALL: Passes = () => true;

/** Messages to and from a store are lost. */
export function without(storeId: number): Passes {
  return ({ fromPeer, toPeer }) => fromPeer?.storeId !== storeId && toPeer?.storeId !== storeId;
}

/**
 * Real stores whose ticks, network and scheduler a test controls. By default, region 7 has the peers 11, 12 and 13 on
 * the stores 1, 2 and 3. Use `SteppedStores` of the harness, which checks the invariants of Raft and of stores.
 * `StoreCluster` is only for tests that these invariants cannot follow.
 */
export abstract class DrivenCluster {
  /** The messages that arrive; the others are lost. */
  passes: Passes = ALL;
  /** The regions that the scheduler knows, keyed by region id. */
  readonly known = new Map<number, Region>();
  isSchedulerAway = false;
  /** The heartbeats that the scheduler has received. */
  readonly heartbeats: RegionHeartbeat[] = [];
  /** Snapshots are held back until this promise resolves. */
  snapshotsArrive = Promise.resolve();
  private lastId = 100;

  protected constructor(
    protected readonly storeIds: readonly number[],
    protected readonly config: Partial<AssemblyConfig>,
  ) {}

  abstract store(storeId: number): Store;

  abstract optimizations(storeId: number): Optimizations;

  abstract disk(storeId: number): RecordedDisk;

  /** Runs the stores and delivers their messages until nothing more happens without a tick. */
  abstract settle(): Promise<void>;

  /** Fires the timers of these stores, or of all stores if none is named, and then settles. */
  abstract tick(...stores: readonly number[]): Promise<void>;

  /** Waits for work that reads a disk. */
  protected abstract complete<Result>(work: Promise<Result>): Promise<Result>;

  protected scheduler(): SchedulerClient {
    const regionById = (id: number) =>
      this.known.has(id) ? { region: this.known.get(id)!, leader: undefined } : undefined;
    return {
      getRegionById: async (id: number) => regionById(id),
      askSplit: async ({ peers }: Region) => {
        if (this.isSchedulerAway) throw new Unavailable('the scheduler does not answer');
        return { newRegionId: ++this.lastId, newPeerIds: peers.map(() => ++this.lastId) };
      },
      sendRegionHeartbeat: (heartbeat: RegionHeartbeat) => void this.heartbeats.push(heartbeat),
      sendStoreHeartbeat: async () => undefined,
      onRegionOrder: () => undefined,
      bootstrap: async () => true,
    } as unknown as SchedulerClient;
  }

  /** Stores that start from now on have this configuration. */
  configure(some: Partial<AssemblyConfig>): void {
    Object.assign(this.config, some);
  }

  peer(storeId: number, regionId: number): Peer | undefined {
    return this.store(storeId).peer(regionId);
  }

  /** Calls `tick` `count` times. */
  async ticks(count: number, ...stores: readonly number[]): Promise<void> {
    for (let i = 0; i < count; i++) await this.tick(...stores);
  }

  /** Lets time pass until `isTrue`. */
  async until(isTrue: () => boolean, ticks = 400): Promise<void> {
    for (let i = 0; i < ticks && !isTrue(); i++) await this.tick();
    if (!isTrue()) throw new Error(`after ${ticks} ticks this is still not true: ${isTrue.toString()}`);
  }

  leader(regionId: number): Peer | undefined {
    const leaders = this.storeIds
      .flatMap((id) => this.peer(id, regionId) ?? [])
      .filter((peer) => peer.status().role === 'leader');
    return leaders.sort((left, right) => right.status().term - left.status().term)[0];
  }

  /** Makes the peer on a store the leader. */
  async elect(storeId: number, regionId = 7): Promise<Peer> {
    const peer = this.peer(storeId, regionId)!;
    for (let tries = 0; peer.status().role !== 'leader' && tries < 20; tries++) {
      peer.raft.campaign();
      await this.tick();
    }
    await this.settle();
    if (peer.status().role !== 'leader') throw new Error(`store ${storeId} does not lead region ${regionId}`);
    return peer;
  }

  /** Executes a command on the leader of a region, or on a store. */
  async execute(
    regionId: number,
    toCommand: (region: Region) => RaftCmdRequest,
    storeId?: number,
  ): Promise<RaftCmdResponse> {
    const peer = storeId === undefined ? this.leader(regionId)! : this.peer(storeId, regionId)!;
    const answer = this.store(peer.self.storeId).execute(toCommand(peer.region));
    let isAnswered = false;
    const seen = (): void => void (isAnswered = true);
    answer.then(seen, seen);
    await this.settle();
    await this.until(() => isAnswered);
    const { response, reader } = await answer;
    reader?.close();
    return response;
  }

  put(regionId: number, key: string, value: string): Promise<RaftCmdResponse> {
    return this.execute(regionId, (region) => putOf(region, key, value));
  }

  read(regionId: number): Promise<RaftCmdResponse> {
    return this.execute(regionId, (region) => readCommand(headerOf(region)));
  }

  admin(regionId: number, request: AdminRequest): Promise<RaftCmdResponse> {
    return this.execute(regionId, (region) => adminCommand(headerOf(region), request));
  }

  add(regionId: number, peer: PeerId): Promise<RaftCmdResponse> {
    return this.admin(regionId, changePeer(ConfChangeType.AddNode, peer));
  }

  remove(regionId: number, peer: PeerId): Promise<RaftCmdResponse> {
    return this.admin(regionId, changePeer(ConfChangeType.RemoveNode, peer));
  }

  split(regionId: number, key: string, newRegionId: number): Promise<RaftCmdResponse> {
    return this.execute(regionId, (region) => splitOf(region, key, newRegionId));
  }

  /** All data of a store: `default/key=value`. */
  async data(storeId: number): Promise<string[]> {
    const content = await this.content(storeId);
    const text = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
    return content.flatMap((operation) =>
      operation.type === 'put' && DATA_COLUMN_FAMILIES.some((cf) => cf === operation.cf)
        ? [`${operation.cf}/${text(operation.key)}=${text(operation.value)}`]
        : [],
    );
  }

  /** All records on the disk of a store, as put operations. */
  async content(storeId: number): Promise<WriteOperation[]> {
    return this.complete(contentOf(this.disk(storeId)));
  }

  /** Whether the members of the Raft node are exactly the peers of the region. */
  membersMatch(storeId: number, regionId: number): boolean {
    const peer = this.peer(storeId, regionId)!;
    const { members } = peer.status();
    return members.length === peer.region.peers.length && members.every((id) => hasPeer(peer.region, id));
  }
}

export function headerOf({ id: regionId, regionEpoch }: Region) {
  return { regionId, regionEpoch, peer: undefined, term: 0 };
}

export function putOf(region: Region, key: string, value: string): RaftCmdRequest {
  return writeCommand(headerOf(region), [{ type: 'put', cf: 'default', key: bytesOf(key), value: bytesOf(value) }]);
}

export function changePeer(changeType: ConfChangeType, peer: PeerId): AdminRequest {
  return { cmdType: AdminCmdType.ChangePeer, changePeer: { changeType, peer } };
}

/**
 * Builds the command that splits `region` at `key`. The id of each new peer is `10 * newRegionId` plus the last digit
 * of the old peer's id.
 */
export function splitOf(region: Region, key: string, newRegionId: number): RaftCmdRequest {
  const newPeerIds = region.peers.map(({ id }) => newRegionId * 10 + (id % 10));
  return adminCommand(headerOf(region), {
    cmdType: AdminCmdType.Split,
    split: { splitKey: bytesOf(key), newRegionId, newPeerIds },
  });
}

export async function contentOf(engine: Engine): Promise<WriteOperation[]> {
  const reader = engine.snapshot();
  const content: WriteOperation[] = [];
  for (const cf of COLUMN_FAMILIES) {
    const iterator = reader.iterator(cf);
    for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
      content.push({ type: 'put', cf, ...entry });
  }
  reader.close();
  return content;
}
