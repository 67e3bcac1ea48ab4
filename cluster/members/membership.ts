import type { RegionOrder } from '#cluster/scheduler/operator';
import type { Engine } from '#kit/engine';
import { RAFT_COLUMN_FAMILY, knownStoresKey } from '#kit/store/layout';
import type { Transport } from '#kit/transport';
import { type Peer, StoreList } from '#kit/wire/meta';
import { EntryType } from '#kit/wire/raft';
import type { RaftMessage } from '#kit/wire/raft-server';
import { type GetMembersRequest, GetMembersResponse, type Member } from '#kit/wire/scheduler';

import type { Discovery } from './discovery';
import type { StoreDirectory } from './store-directory';

export interface MembershipEnvironment {
  readonly discovery: Pick<Discovery, 'directory' | 'scheduler'>;
  readonly engine: Pick<Engine, 'snapshot' | 'write'>;
  readonly failed: (error: unknown) => void;
  readonly clusterId: number;
  /** `https` if connections are encrypted. Default: `http`. */
  readonly scheme?: 'http' | 'https' | undefined;
}

/** The peers of the scheduler's Raft group, and the id of the one that leads. */
export interface GroupView {
  readonly peers: readonly Peer[];
  readonly leader: number;
}

/**
 * Makes sure that a store has the address of every store with which it shares a Raft group, on disk, before it depends
 * on that store. The scheduler cannot be the source of these addresses, because its own election needs them.
 *
 * 1. A leader proposes a change of peers only after it has saved the addresses of their stores (`admits`).
 * 2. Other stores learn of a peer from such an entry, or from a snapshot. Both carry the sender's directory (`carry`).
 * 3. The receiver saves the directory before it handles the message (`receive`).
 */
export class Membership {
  private readonly directory: StoreDirectory;
  /** Completes when all that the directory knows is on disk. `undefined` if that is so already. */
  private saving: Promise<void> | undefined;
  private isChanged = false;
  private unwatch: (() => void) | undefined;

  constructor(private readonly environment: MembershipEnvironment) {
    this.directory = environment.discovery.directory;
  }

  /** Adds the stores on the disk to the directory, and saves each change from now on. The engine must be open. */
  async start(): Promise<void> {
    const reader = this.environment.engine.snapshot();
    const saved = await reader.get(RAFT_COLUMN_FAMILY, knownStoresKey()).finally(() => reader.close());
    if (saved !== undefined) this.directory.learn(StoreList.decode(saved).stores);
    this.unwatch = this.directory.watch(() => this.changed());
    this.changed();
    await this.saving;
  }

  /** Completes after the disk write in flight. */
  async stop(): Promise<void> {
    this.unwatch?.();
    await this.saving;
  }

  /** Looks up and saves the stores whose peers an order changes. @returns false if one of them cannot be found */
  async admits({ changePeer, changePeerV2 }: RegionOrder): Promise<boolean> {
    const changes = changePeerV2?.changes ?? (changePeer === undefined ? [] : [changePeer]);
    const ids = changes.flatMap(({ peer }) => peer?.storeId ?? []);
    await Promise.all(ids.map((id) => this.directory.find(id)));
    const isKnown = ids.every((id) => this.directory.knows(id));
    await this.saving;
    return isKnown;
  }

  /** A transport that adds the directory to each message from which the receiver can learn of a new peer. */
  carry(transport: Transport): Transport {
    const withStores = (message: RaftMessage): RaftMessage => ({ ...message, knownStores: this.list() });
    return {
      send: (message) => transport.send(changesPeers(message) ? withStores(message) : message),
      sendSnapshot: (message, chunks) => transport.sendSnapshot(withStores(message), chunks),
    };
  }

  /** Passes messages to `deliver`. If they bring news of stores, they wait until those are saved. */
  receive(messages: readonly RaftMessage[], deliver: (messages: readonly RaftMessage[]) => void): void {
    if (messages.every(({ knownStores }) => knownStores === undefined)) return deliver(messages);
    for (const { knownStores } of messages) this.directory.learn(knownStores?.stores ?? []);
    if (this.saving === undefined) deliver(messages);
    else this.saving.then(() => deliver(messages)).catch(this.environment.failed);
  }

  /**
   * Answers `GetMembers`: the cluster's id, the known stores, and the scheduler.
   * @param group `undefined` if this store does not replicate the scheduler. It then names all stores as members
   */
  getMembers({ sender }: GetMembersRequest, group: GroupView | undefined): GetMembersResponse {
    const { clusterId, discovery } = this.environment;
    if (sender !== undefined) this.directory.hear(sender.id, sender.address);
    const peers = group?.peers ?? this.directory.ids().map((id) => ({ id, storeId: id }));
    const members = peers.map((peer) => this.memberOf(peer));
    const leader = members.find(({ memberId }) => memberId === (group?.leader ?? discovery.scheduler));
    const knownStores = this.list();
    return GetMembersResponse.create({ header: { clusterId }, members, leader, etcdLeader: leader, knownStores });
  }

  private memberOf({ id, storeId }: Peer): Member {
    const address = this.directory.get(storeId);
    // Clients and other members use the same port.
    const urls = address === undefined ? [] : [`${this.environment.scheme ?? 'http'}://${address}`];
    return { name: `store-${storeId}`, memberId: id, peerUrls: urls, clientUrls: urls, leaderPriority: 0 };
  }

  private list(): StoreList {
    return { stores: this.directory.entries() };
  }

  private changed(): void {
    this.isChanged = true;
    if (this.saving !== undefined) return;
    this.saving = this.save();
    this.saving.catch(this.environment.failed);
  }

  private async save(): Promise<void> {
    // Wait for the rest of a list of stores, so that one write is enough.
    await Promise.resolve();
    while (this.isChanged) {
      this.isChanged = false;
      const value = StoreList.encode(this.list()).finish();
      const record = { type: 'put', cf: RAFT_COLUMN_FAMILY, key: knownStoresKey(), value } as const;
      await this.environment.engine.write([record], { sync: true });
    }
    this.saving = undefined;
  }
}

function changesPeers({ message }: RaftMessage): boolean {
  return message !== undefined && message.entries.some(({ entryType }) => entryType !== EntryType.EntryNormal);
}
