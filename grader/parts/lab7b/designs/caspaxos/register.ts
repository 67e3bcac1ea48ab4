import type { Operation, Result } from '#kit/design/replicated-store';

export interface Command {
  readonly client: number;
  readonly sequence: number;
  readonly operation: Operation;
}

/**
 * The value of a key, and each client's latest write to it. An attempt that fails may still take effect, because
 * another proposer can adopt its register. The sessions are part of the register, so that the retry notices this.
 */
export interface Register {
  readonly value: string | null;
  readonly sessions: Readonly<Record<number, { readonly sequence: number; readonly result: Result }>>;
}

export const EMPTY_REGISTER: Register = { value: null, sessions: {} };

/** @returns the register after the command, which is the same object if nothing has changed, and the result */
export function applyCommand(register: Register, { client, sequence, operation }: Command): [Register, Result] {
  if (operation.kind === 'get') return [register, register.value];
  const latest = register.sessions[client];
  if (latest !== undefined && sequence <= latest.sequence) return [register, latest.result];
  const result = operation.kind === 'cas' ? register.value === operation.expected : null;
  const written = operation.kind === 'append' ? (register.value ?? '') + operation.value : operation.value;
  const sessions = { ...register.sessions, [client]: { sequence, result } };
  return [{ value: result === false ? register.value : written, sessions }, result];
}
