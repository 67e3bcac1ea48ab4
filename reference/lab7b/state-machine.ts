import type { Operation, Result } from '#kit/design/replicated-store';

import type { Command, MachineState, Session } from './messages';

/**
 * The keys and values, and a session per client (Ongaro 2014, section 6.3). A retried write can be
 * in the log several times. The sessions are replicated like the values, so all servers skip the
 * same repetitions.
 */
export class SessionMachine {
  private readonly values: Map<string, string>;
  private readonly sessions: Map<number, Session>;

  constructor(state: MachineState) {
    this.values = new Map(state.values);
    this.sessions = new Map(state.sessions);
  }

  /** The number of records in a snapshot of this state. */
  get size(): number {
    return this.values.size + this.sessions.size;
  }

  read(key: string): string | null {
    return this.values.get(key) ?? null;
  }

  /**
   * Executes a command, unless it was executed before. A client has one operation at a time, so it
   * no longer waits for any result but its latest.
   * @returns the client's session afterwards
   */
  apply({ client, sequence, operation }: Command): Session {
    const latest = this.sessions.get(client);
    if (latest !== undefined && sequence <= latest.sequence) return latest;
    const session = { sequence, result: this.execute(operation) };
    this.sessions.set(client, session);
    return session;
  }

  state(): MachineState {
    return { values: [...this.values], sessions: [...this.sessions] };
  }

  private execute(operation: Operation): Result {
    const current = this.read(operation.key);
    switch (operation.kind) {
      case 'get':
        return current;
      case 'put':
        this.values.set(operation.key, operation.value);
        return null;
      case 'append':
        this.values.set(operation.key, (current ?? '') + operation.value);
        return null;
      case 'cas':
        if (current !== operation.expected) return false;
        this.values.set(operation.key, operation.value);
        return true;
    }
  }
}
