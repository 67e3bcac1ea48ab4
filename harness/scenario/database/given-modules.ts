/** Versions of given modules that report to `DatabaseChangeNotes`, and otherwise behave as the originals do. */
import type { RaftNode } from '#cluster/raft-node';
import type { WatchedCallback } from '#cluster/store/watched-callback';
import type { LatchedStore } from '#cluster/transactions/latched-store';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { LineFields } from '#harness/trace/vocabulary';
import type { WriteBatch } from '#kit/engine';
import type { newRaftState } from '#kit/raft/new-state';
import type { Callback } from '#kit/store/callback';
import type { RaftState } from '#kit/raft/state';
import type { Proposal } from '#kit/store/store-peer';

/** What the modules report to. `DatabaseChangeNotes` documents the methods. */
export interface ChangeListener {
  runningLine(): LineFields;
  change(actor: string, field: string, value: () => unknown): void;
  callNote(store: string, called: (...args: never[]) => unknown): () => void;
  watchState(store: string, fresh: RaftState): RaftState;
  checkAfter<Result>(state: RaftState, call: () => Result): Result;
  watchBatch(actor: string, batch: WriteBatch, asked?: LineFields): void;
  operations(actor: string, operations: readonly unknown[]): void;
}

/** Returns the exports that replace those of the same name. */
type Replace = (exports: never, notes: ChangeListener, actor: string) => object;

export const GIVEN_MODULES: ReadonlyMap<string, Replace> = new Map<string, Replace>([
  ['#kit/raft/new-state', watchingState],
  ['#kit/store/records', notingOperations],
  ['#kit/store/initial-peer', notingOperations],
  ['#cluster/raft-node', checkingCalls],
  ['#cluster/store/watched-callback', notingAnswers],
  ['#cluster/transactions/latched-store', watchingBatches],
]);

function watchingState(
  given: { newRaftState: typeof newRaftState },
  notes: ChangeListener,
  actor: string,
): typeof given {
  return { newRaftState: (config, storage) => notes.watchState(actor, given.newRaftState(config, storage)) };
}

type AnyFunction = (...args: unknown[]) => unknown;

/** The given code calls these functions after every event, so their calls say nothing. */
const POLLED: ReadonlySet<string> = new Set(['hasReady', 'lastIndex', 'lastTerm']);

/** Notes where the test or the given code enters a module of the solution. */
export function notingCalls(solution: object, notes: ChangeListener, actor: string): object {
  const noting = (called: AnyFunction): AnyFunction => {
    const note = notes.callNote(actor, called);
    return (...args) => {
      note();
      return called(...args);
    };
  };
  const functions = Object.entries(solution).filter(
    ([name, value]) => typeof value === 'function' && /^[a-z]/.test(name) && !POLLED.has(name),
  );
  return Object.fromEntries(functions.map(([name, called]) => [name, noting(called as AnyFunction)]));
}

/** A solution creates the batches of lab2b itself. So the notes come from the functions that create the operations. */
function notingOperations(given: Record<string, AnyFunction>, notes: ChangeListener, actor: string): typeof given {
  const noting =
    (create: AnyFunction): AnyFunction =>
    (...args) => {
      const created = create(...args);
      notes.operations(actor, [created].flat());
      return created;
    };
  const creators = Object.entries(given).filter(([name]) => /^(put|delete)[A-Z]/.test(name));
  return Object.fromEntries(creators.map(([name, create]) => [name, noting(create)]));
}

/** The methods of a node that let the solution change its state. */
const CHANGING = [
  ...(['tick', 'tickWithoutCampaign', 'campaign', 'step', 'stepExpedited', 'transferLeader', 'readIndex'] as const),
  ...(['propose', 'proposeConfChange', 'proposeConfChangeV2', 'applyConfChange', 'applyConfChangeV2'] as const),
  ...(['ready', 'advance', 'compact'] as const),
];

function checkingCalls(given: { RaftNode: typeof RaftNode }, notes: ChangeListener): typeof given {
  const Node = class RaftNode extends given.RaftNode {};
  for (const name of CHANGING) {
    const method = given.RaftNode.prototype[name] as AnyFunction;
    Object.defineProperty(Node.prototype, name, {
      value(this: RaftNode, ...args: unknown[]): unknown {
        return notes.checkAfter(this.inspect(), () => method.apply(this, args));
      },
    });
  }
  Object.freeze(Node.prototype);
  return { RaftNode: Node };
}

function notingAnswers(
  given: { WatchedCallback: typeof WatchedCallback },
  notes: ChangeListener,
  actor: string,
): typeof given {
  const Noting = class WatchedCallback extends given.WatchedCallback {
    #entry = '';

    override belongsTo(proposal: Proposal | undefined): void {
      if (proposal !== undefined) this.#entry ||= `${proposal.index}@${proposal.term}: `;
      super.belongsTo(proposal);
    }

    override answer(...args: Parameters<Callback['answer']>): void {
      notes.change(actor, 'answer', () => `${this.#entry}${args[0].header?.error?.message ?? 'done'}`);
      super.answer(...args);
    }

    override outcomeUnknown(): void {
      notes.change(actor, 'answer', () => `${this.#entry}outcome unknown`);
      super.outcomeUnknown();
    }
  };
  Object.freeze(Noting.prototype);
  return { WatchedCallback: Noting };
}

function watchingBatches(
  given: { LatchedStore: typeof LatchedStore },
  notes: ChangeListener,
  actor: string,
): typeof given {
  const Watching = class LatchedStore extends given.LatchedStore {
    override update<Response>(
      startTimestamp: bigint,
      keys: readonly Uint8Array[],
      request: (transaction: MvccTransaction) => Promise<Response>,
    ): Promise<Response> {
      const asked = notes.runningLine();
      return super.update(startTimestamp, keys, (transaction) => {
        notes.watchBatch(actor, transaction.batch, asked);
        return request(transaction);
      });
    }
  };
  Object.freeze(Watching.prototype);
  return { LatchedStore: Watching };
}
