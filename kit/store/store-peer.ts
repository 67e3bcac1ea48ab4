import type { Ready } from '#kit/raft/ready';
import type { RaftStatus } from '#kit/raft/state';
import type { WriteOperation } from '#kit/engine';
import type { RegionError } from '#kit/wire/error';
import type { Peer, Region } from '#kit/wire/meta';
import type { Entry, Message, Snapshot } from '#kit/wire/raft';
import type { AdminResponse, RaftCmdRequest } from '#kit/wire/raft-command';

import type { Callback } from './callback';
import type { DurableApplyState, DurableRaftState } from './records';

/**
 * One peer of a store: a region's Raft node, its persisted state, and the proposals that wait for answers. The parts of
 * lab2b, lab2c and lab3b are functions on this record. The given host (cluster/store/peer) creates it and implements
 * its methods.
 */
export interface StorePeer {
  readonly regionId: number;
  /** This peer's id and the id of its store. */
  readonly self: Peer;
  /** The region as of entry `applyState.appliedIndex`. */
  region: Region;

  /** The Raft node. Its members are the ids of the region's peers, or those of a snapshot that has just arrived. */
  readonly raft: PeerRaft;

  /** The hard state and the last log entry, as they will be on disk once the current write batch is written. */
  raftState: DurableRaftState;
  /**
   * The applied index and the log's truncation point, as they will be on disk once the current write batch is written.
   */
  applyState: DurableApplyState;

  /**
   * The commands that were proposed here and are not answered yet, in the order in which they were proposed: ascending
   * by term, and by index within a term. Several proposals can have the same index. One of a higher term can have a
   * lower index, if this peer's log was truncated in between.
   */
  proposals: Proposal[];

  /** Sends a Raft message to the peer `message.to`, even if `region` lacks it. Does not wait; messages can be lost. */
  send(message: Message): void;

  /**
   * Whether the command of a committed entry may still take effect: the region may have changed since the command was
   * proposed. In lab2 regions never change, and every command may take effect.
   *
   * @returns why it may not, for the answer; `undefined` if it may
   */
  checkApply(command: RaftCmdRequest): RegionError | undefined;

  /**
   * Applies a command that has an `adminRequest`. It calls the lab code that handles this kind of request, which adds
   * its operations to `batch`. It does not change the applied index.
   */
  applyAdmin(entry: Entry, command: RaftCmdRequest, batch: WriteOperation[]): AppliedAdmin;

  /** Installs the snapshot of a ready (lab2c): adds everything that it changes to `batch`. */
  installSnapshot(snapshot: Snapshot, batch: WriteOperation[]): Promise<void>;
}

/** The result of an admin command. */
export interface AppliedAdmin {
  /** The response for the caller. */
  readonly response: AdminResponse;
  /**
   * Call it after the batch was written. It completes the command on the host: for example, it starts the new peer of a
   * split (lab3b).
   */
  readonly afterWrite?: () => void;
}

/**
 * A command that was proposed and waits for its answer. It took effect if the entry that is applied at `index` has this
 * `term`.
 */
export interface Proposal {
  readonly index: number;
  readonly term: number;
  readonly callback: Callback;
}

/** The operations of a Raft node that a store uses. The given node implements them with your functions of lab2a. */
export interface PeerRaft {
  /** Whether `ready` would return any work. */
  hasReady(): boolean;
  /** Returns all pending work. Call `advance` before you call it again. */
  ready(): Ready;
  /** Tells the node that the work of `done` is finished. */
  advance(done: Ready): void;
  /**
   * Appends an entry with `data` to the leader's log.
   * @returns the index and term of the entry
   * @throws TypeKVError `NotLeader`
   */
  propose(data: Uint8Array): { index: number; term: number };
  /**
   * Discards the entries up to and including `index` from memory, as soon as `advance` has reported them as applied.
   */
  compact(index: number): void;
  /** The node's current role, term, leader and indexes. */
  status(): RaftStatus;
}
