/** The state machine: the values, and one session per client. */
import type { Operation, Result } from '#kit/design/replicated-store';
import type { Command, Session, Snapshot } from './messages';

export class Store {
  private values = new Map<string, string>();
  private sessions = new Map<number, Session>();

  read(key: string): string | null {
    return this.values.get(key) ?? null;
  }

  sessionOf(client: number): Session {
    return this.sessions.get(client) ?? { sequence: 0, result: null };
  }

  /** Executes a command, unless it was executed before: a log can hold several copies of it. */
  apply({ client, sequence, operation }: Command): void {
    if (sequence <= this.sessionOf(client).sequence) return;
    this.sessions.set(client, { sequence, result: this.execute(operation) });
  }

  toSnapshot(length: number): Snapshot {
    return { length, values: [...this.values], sessions: [...this.sessions] };
  }

  restore(snapshot: Snapshot): void {
    this.values = new Map(snapshot.values);
    this.sessions = new Map(snapshot.sessions);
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
