/** The replicated state. It is immutable plain data, so it can be sent and stored as it is. */
import type { Operation, Result } from '#kit/design/replicated-store';

/** An operation, named by its client and by its number among the operations of that client. */
export interface Command {
  readonly client: number;
  readonly sequence: number;
  readonly operation: Operation;
}

/** The latest update of a client that was executed. */
export interface Receipt {
  readonly client: number;
  readonly sequence: number;
  readonly result: Result;
}

export interface State {
  readonly values: readonly { readonly key: string; readonly value: string }[];
  readonly receipts: readonly Receipt[];
}

export function valueOf(state: State, key: string): string | null {
  return state.values.find((entry) => entry.key === key)?.value ?? null;
}

export function receiptOf(state: State, client: number): Receipt {
  return state.receipts.find((receipt) => receipt.client === client) ?? { client, sequence: 0, result: null };
}

/** The state after `command`. Reads and repeated updates change nothing. */
export function execute(state: State, { client, sequence, operation }: Command): State {
  if (operation.kind === 'get' || sequence <= receiptOf(state, client).sequence) return state;
  const { key } = operation;
  const current = valueOf(state, key);
  const result = operation.kind === 'cas' ? current === operation.expected : null;
  const receipts = [...state.receipts.filter((receipt) => receipt.client !== client), { client, sequence, result }];
  if (result === false) return { values: state.values, receipts };
  const value = operation.kind === 'append' ? (current ?? '') + operation.value : operation.value;
  return { values: [...state.values.filter((entry) => entry.key !== key), { key, value }], receipts };
}

/** The result of `command` in `state`. Undefined for an update that is not the latest executed one of its client. */
export function resultOf(state: State, { client, sequence, operation }: Command): Result | undefined {
  if (operation.kind === 'get') return valueOf(state, operation.key);
  const receipt = receiptOf(state, client);
  return receipt.sequence === sequence ? receipt.result : undefined;
}
