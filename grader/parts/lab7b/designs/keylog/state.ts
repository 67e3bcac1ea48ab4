/** The state machine of one key. */
import type { Batch, Command, KeyState } from './messages';

/** The state of a key that was never used. A hash of the key picks the owner of its first slot. */
export function initialState(key: string, servers: readonly number[]): KeyState {
  let hash = 0;
  for (let i = 0; i < key.length; i++) hash = (hash * 31 + key.charCodeAt(i)) % 65_521;
  const owner = servers.toSorted((a, b) => a - b)[hash % servers.length]!;
  return { slot: 0, owner, value: null, sessions: {} };
}

export function isApplied(sessions: KeyState['sessions'], { client, sequence }: Command): boolean {
  return sequence <= (sessions[client]?.sequence ?? 0);
}

/** The state after the slot `state.slot`, in which `batch` was chosen. */
export function applyBatch(state: KeyState, batch: Batch): KeyState {
  const sessions = { ...state.sessions };
  let { value } = state;
  for (const command of batch.commands) {
    if (isApplied(sessions, command)) continue;
    const { client, sequence, operation } = command;
    let result: boolean | null = null;
    if (operation.kind === 'put') value = operation.value;
    else if (operation.kind === 'append') value = (value ?? '') + operation.value;
    else if (operation.kind === 'cas') {
      result = value === operation.expected;
      if (result) value = operation.value;
    }
    sessions[client] = { sequence, result };
  }
  return { slot: state.slot + 1, owner: batch.author, value, sessions };
}
