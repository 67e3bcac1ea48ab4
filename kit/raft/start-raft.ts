/** Runs the Raft of lab2a on a node of an instructor's own lab. The lab must list `lab2a` under `needs`. */
import type { TypedMessage } from '#kit/design/replicated-store';
import { TypeKVError } from '#kit/errors';
import type { Node } from '#kit/node';
import type { RaftStatus } from '#kit/raft/state';

/** One member of a Raft group. */
export interface Raft<Command> {
  /**
   * Appends a command to the log, if this node is the leader. The proposal has succeeded if `apply` later gets this
   * index with this term. That may never happen, because another leader can replace the entry.
   *
   * @returns the index and the term of the entry, or `undefined` if this node is not the leader
   * @throws TypeKVError `InvalidArgument` if JSON cannot represent the command
   */
  propose(command: Command): { readonly index: number; readonly term: number } | undefined;
  /** What this node believes. A leader that is cut off does not notice it. `leader` is the name of a node. */
  status(): Pick<RaftStatus, 'role' | 'term'> & { readonly leader: string | undefined };
}

/** The code that uses Raft. Neither function is called before `startRaft` has resolved, or during `propose`. */
export interface RaftService<Command, Message> {
  /**
   * Gets the committed commands in the order of the log, and after each restart again from the first one. The indexes
   * have gaps, because each leader adds an entry without a command. Raft does not wait for a promise.
   */
  readonly apply: (command: Command, entry: { readonly index: number; readonly term: number }) => void;
  /** Gets the messages that are not Raft's. Use it instead of `node.onMessage`, which would replace Raft's handler. */
  readonly onMessage?: (from: string, message: Message) => void | Promise<void>;
}

/**
 * Starts Raft with what the node's disk has. Call it once in each start of each node of `node.group`.
 *
 * The leader sends heartbeats every 30 ms, and an election begins after 150 to 300 ms without them. The types of Raft's
 * messages and its keys on the disk begin with `raft `. Reports show the role and the term, unless you call
 * `node.onDescribe` afterwards. There are no snapshots, and the members never change.
 */
export function startRaft<Command, Message extends TypedMessage = TypedMessage>(
  _node: Node<Message>,
  _service: RaftService<Command, Message>,
): Promise<Raft<Command>> {
  // The kit cannot import a part. So the loader of the simulation replaces this module with `cluster/start-raft.ts`.
  throw new TypeKVError('InvalidArgument', 'Only a solution can call startRaft, and only in the simulation.');
}
