/** Runs the Raft of lab2a on a node of an instructor's own lab. The lab must list `lab2a` under `needs`. */
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import type { Node } from '#kit/node';
import type { RaftStatus } from '#kit/raft/state';

/** One member of a Raft group. */
export interface Raft<Command> {
  /**
   * Appends a command to the log, if this node is the leader. The proposal has succeeded if `apply` later gets this
   * index with this term. That may never happen, because another leader can replace the entry, or a snapshot can
   * cover it.
   *
   * @returns the index and the term of the entry, or `undefined` if this node is not the leader
   * @throws TypeKVError `InvalidArgument` if JSON cannot represent the command
   */
  propose(command: Command): { readonly index: number; readonly term: number } | undefined;
  /** What this node believes. A leader that is cut off does not notice it. `leader` is the name of a node. */
  status(): Pick<RaftStatus, 'role' | 'term'> & { readonly leader: string | undefined };
}

// A call such as `startRaft<Command>(…)` infers no further type, and `restore` must still be able to use its argument.
// eslint-disable-next-line @typescript-eslint/no-explicit-any
type AnyState = any;

/** The code that uses Raft. None of its functions is called before `startRaft` has resolved, or during `propose`. */
export interface RaftService<Command, Message, State = AnyState> {
  /**
   * Gets the committed commands in the order of the log, and after each restart again from the first one that no
   * snapshot covers. The indexes have gaps, because each leader adds an entry without a command. Raft does not wait for
   * a promise.
   */
  readonly apply: (command: Command, entry: { readonly index: number; readonly term: number }) => void;
  /** Gets the messages that are not Raft's. Use it instead of `node.onMessage`, which would replace Raft's handler. */
  readonly onMessage?: (from: string, message: Message) => void | Promise<void>;
  /**
   * Keeps the log short, in memory and on the disk (Raft, section 7). The lab must list `lab2c` under `needs`, and all
   * nodes of the group must have this field. Default: the log keeps all entries.
   */
  readonly snapshots?: {
    /** Returns everything that the commands so far have changed, as JSON. Raft copies it at once. */
    save(): State;
    /**
     * Replaces the whole state with one that `save` has returned on some node. Raft calls it after a restart, and when
     * this node needs entries that the leader has discarded. Raft does not wait for a promise.
     *
     * `apply` does not get the commands that the snapshot covers. So a proposal that still waits on this node may have
     * succeeded or not, and only the state can tell.
     */
    restore(state: State): void;
    /** A node takes a snapshot when it has applied this many entries since its last one. At least 1. Default: 20. */
    readonly everyEntries?: number;
  };
}

/**
 * Starts Raft with what the node's disk has. Call it once in each start of each node of `node.group`.
 *
 * The leader sends heartbeats every 30 ms, and an election begins after 150 to 300 ms without them. The types of Raft's
 * messages and its keys on the disk begin with `raft `. Reports show the role and the term, unless you call
 * `node.onDescribe` afterwards. The members never change.
 *
 * @throws TypeKVError `InvalidArgument` if `snapshots` has an invalid value or an unknown key, or the lab lacks `lab2c`
 */
export function startRaft<Command, Message extends TypedMessage = TypedMessage, State = AnyState>(
  _node: Node<Message>,
  _service: RaftService<Command, Message, State>,
): Promise<Raft<Command>> {
  // The kit cannot import a part. So the loader of the simulation replaces this module with `cluster/start-raft.ts`.
  throw new TypeKVError('InvalidArgument', 'Only a solution can call startRaft, and only in the simulation.');
}
