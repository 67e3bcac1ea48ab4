/** The messages of Viewstamped Replication, and the data that they carry. */
import type { Operation, Result } from '#kit/design/replicated-store';

/** An entry of the log. Each client numbers its requests 1, 2, 3, and so on. */
export type Request = { readonly client: number; readonly number: number; readonly operation: Operation };

/** The last request of a client that was executed. */
export type ClientRecord = { readonly number: number; readonly result: Result };

/** The state after the operations 1 to `op`. */
export interface Checkpoint {
  readonly op: number;
  readonly values: readonly (readonly [string, string])[];
  readonly clients: readonly (readonly [number, ClientRecord])[];
}

/** A whole log: a checkpoint, and the entries that follow it. */
export type History = { readonly checkpoint: Checkpoint; readonly entries: readonly Request[] };

/** A backup passes requests and replies on, for a client that cannot reach the primary. */
export type ClientMessage =
  | { readonly type: 'request'; readonly request: Request }
  | { readonly type: 'reply'; readonly client: number; readonly number: number; readonly result: Result };

/** `new-state` is also the start-view message of the paper. `start-view-change` only spreads the view. */
export type ReplicaMessage = { readonly view: number } & (
  | Readonly<{ type: 'prepare'; serial: number; after: number; entries: readonly Request[]; commit: number }>
  | { readonly type: 'prepare-ok' | 'get-state'; readonly op: number }
  | { readonly type: 'new-state'; readonly history: History }
  | { readonly type: 'suspect' | 'start-view-change' }
  | { readonly type: 'do-view-change'; readonly normalView: number; readonly history: History }
);

export type Message = ClientMessage | ReplicaMessage;
export type MessageOf<Type extends Message['type']> = Message & { readonly type: Type };

/** The number of the last operation in a history. */
export function lastOp(history: History): number {
  return history.checkpoint.op + history.entries.length;
}
