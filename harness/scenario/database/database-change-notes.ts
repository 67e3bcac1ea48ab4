import type { LatchedStore } from '#cluster/transactions/latched-store';
import { ChangeNotes } from '#harness/simulation/changes/change-notes';
import { watchMethods, watchedCopy } from '#harness/simulation/changes/watch';
import { attempt } from '#harness/trace/attempt';
import type { LineFields, MessageLines } from '#harness/trace/vocabulary';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { newRaftState } from '#kit/raft/new-state';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

/**
 * Finds the lines behind Raft's messages and the batches of transactions, which the given code sends and writes later.
 * It replaces two given modules with versions that report to it, and that otherwise behave as the originals do.
 */
export class DatabaseChangeNotes extends ChangeNotes {
  /** The lines of messages by `messageKey`, because a host may send a copy of a message. */
  private readonly latestOrigins = new Map<string, LineFields>();

  override replaceModule(actor: string, name: string, exports: object): object {
    const replaced = (by: object): object => Object.freeze({ __esModule: true, ...exports, ...by });
    if (name === '#kit/raft/new-state') return replaced(this.watchingMessages(actor, exports as never));
    if (name === '#cluster/transactions/latched-store') return replaced(this.watchingBatches(exports as never));
    return exports;
  }

  private watchingMessages(store: string, given: { newRaftState: typeof newRaftState }): typeof given {
    return { newRaftState: (config, storage) => this.watchMessages(store, given.newRaftState(config, storage)) };
  }

  /** Returns the state that a new Raft node must use instead of `fresh`. */
  private watchMessages(store: string, fresh: RaftState): RaftState {
    const queued = (added: readonly unknown[]): void => attempt(() => this.queued(store, added as Message[]));
    const follow = (messages: unknown): void => {
      // The array can outlive its place in the state, as it does in a `Ready`.
      watchMethods(messages, (added) => state.messages === messages && queued(added));
      if (Array.isArray(messages)) queued(messages);
    };
    const state = watchedCopy(fresh, 'messages', follow);
    follow(state.messages);
    return state;
  }

  private queued(store: string, messages: readonly Message[]): void {
    let lines: LineFields | undefined;
    for (const message of messages) {
      if (typeof message !== 'object' || this.origins.has(message)) continue;
      lines ??= this.simulation.runningLine();
      this.origins.set(message, lines);
      this.latestOrigins.set(messageKey(store, message), lines);
    }
  }

  /** @param body a Raft message, an envelope or a piece of a snapshot that contains one, or any other message */
  override messageLines(actor: string, body: unknown): MessageLines {
    const running = this.simulation.runningLine();
    const origin = this.latestOrigins.size === 0 ? undefined : attempt(() => this.origin(actor, body as Message));
    if (origin === undefined) return running;
    return running.line === undefined ? origin : { ...origin, sentLine: running.line, sentBy: running.by };
  }

  private origin(actor: string, body: Message | { readonly message: Message }): LineFields | undefined {
    if ('message' in body) return this.origin(actor, body.message);
    return this.origins.get(body) ?? this.latestOrigins.get(messageKey(actor, body));
  }

  /** The write of a transaction's batch gets the line that has asked for the transaction. */
  private watchingBatches(given: { LatchedStore: typeof LatchedStore }): typeof given {
    const { simulation, origins } = this;
    const Watching = class LatchedStore extends given.LatchedStore {
      override update<Response>(
        startTimestamp: bigint,
        keys: readonly Uint8Array[],
        request: (transaction: MvccTransaction) => Promise<Response>,
      ): Promise<Response> {
        const asked = simulation.runningLine();
        return super.update(startTimestamp, keys, (transaction) => {
          origins.set(transaction.batch, asked);
          return request(transaction);
        });
      }
    };
    Object.freeze(Watching.prototype);
    return { LatchedStore: Watching };
  }
}

/** The fields that a host keeps when it copies or merges messages. */
function messageKey(store: string, { msgType, to, index, reject }: Message): string {
  return `${store} ${msgType} ${to} ${index} ${reject}`;
}
