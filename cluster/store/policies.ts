/**
 * The decisions that a store leaves to its **policies**. Each method states its default, which is the simplest correct
 * answer: `Store.defaultPolicies` has the code. The creator of a store can replace them (`StoreEnvironment.policies`).
 */
import type { Caller } from '#cluster/services/caller';
import type { CommandAnswer } from '#cluster/services/command-answer';
import type { Engine } from '#kit/engine';
import type { Callback } from '#kit/store/callback';
import type { AdminRequest, RaftCmdRequest } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';

import type { LoadedPeer } from './disk/load-peers';
import type { Peer, PeerPolicy } from './peer';
import type { MeasuredRegion } from './regions/region-size';
import type { ScheduleTransfer } from './snapshots/snapshot-sender';

export interface StorePolicies {
  admission: Admission;
  rounds: Rounds;
  ticks: Ticks;
  peers: PeerPolicy;
  logs: Logs;
  sizes: RegionSizes;
  orders: Orders;
}

/** What a store knows about the client of a command. */
export interface ExecuteOptions {
  /** Whether the command is background work, for which no user waits. Default: false. */
  readonly isBackground?: boolean | undefined;
  /** Tells when the client has stopped waiting. */
  readonly caller?: Caller | undefined;
}

/** Decides when commands and messages reach their peers. */
export interface Admission {
  /** Decides when the store handles a command. Default: at once. */
  submit(command: RaftCmdRequest, options?: ExecuteOptions): Promise<CommandAnswer>;
  /** Passes a command to its peer. Default: calls `Peer.request`, and tells the loop that the peer has work. */
  request(peer: Peer, command: RaftCmdRequest, callback: Callback): void;
  /** Decides when the store handles a message. Default: at once. */
  receive(message: RaftMessage): void;
  /** Whether a peer gets a message. Raft tolerates the loss of any message. Default: always. */
  admits(peer: Peer, message: RaftMessage): boolean;
}

/** Decides when a round of the store's loop runs, and what it does. */
export interface Rounds {
  /** Whether the loop starts after an event. Default: always. */
  isNeeded(): boolean;
  /** Returns a promise if the next round must wait. Default: it begins at once. */
  prepare(): Promise<void> | undefined;
  /** The peers of the round. Default: all that have a ready. */
  select(): Peer[];
  /** Writes, sends, applies and answers the readies of these peers. Default: `handleReadies` of lab2b. */
  process(engine: Engine, peers: readonly Peer[]): Promise<void>;
  /** Returns a promise if the round has more to do. Another round then follows. Default: nothing more. */
  finish(peers: readonly Peer[]): Promise<void> | undefined;
}

/** Decides for which peers time passes. */
export interface Ticks {
  /** Called once per tick of the store. Returns the peers that tick. Default: all. */
  next(): Iterable<Peer>;
  /** Ticks one of these peers. Default: `Peer.tick`. */
  tick(peer: Peer): void;
}

/** Decides how much of its logs a store loads, and when a follower that needs more gets a snapshot. */
export interface Logs {
  /** Reads the peers from the disk, when the store starts. Default: `loadPeers`, with the whole logs. */
  load(): Promise<LoadedPeer[]>;
  /** Default: a snapshot is sent as soon as Raft asks for it. */
  readonly scheduleTransfer: ScheduleTransfer;
}

/** Decides when and how the size of a region is measured. */
export interface RegionSizes {
  /** Called for each applied command. Returns what it adds to `Peer.bytesWritten`. Default: all that it puts. */
  count(peer: Peer, command: RaftCmdRequest): number;
  /** Asked for each leader at each check. Default: after writes of an eighth of the maximum size. */
  isDue(peer: Peer): boolean;
  /** Resolves with `undefined` if the measurement was abandoned. Default: `regionSize`, at once. */
  measure(peer: Peer): Promise<MeasuredRegion | undefined>;
}

/** Decides when an order of the scheduler is executed. */
export interface Orders {
  /** @param execute executes the order. It need not be called: the scheduler repeats its orders. Default: at once */
  schedule(regionId: number, request: AdminRequest, execute: () => void): void;
}
