/** The replicated state machine: the values, and the client table that recognizes repeated requests. */
import type { Operation, Result } from '#kit/design/replicated-store';
import type { Checkpoint, ClientRecord, Request } from './messages';

export class Machine {
  /** The number of the last operation that was executed: the commit number of the paper. */
  op: number;
  readonly clients: Map<number, ClientRecord>;
  private readonly values: Map<string, string>;

  constructor(checkpoint: Checkpoint) {
    this.op = checkpoint.op;
    this.values = new Map(checkpoint.values);
    this.clients = new Map(checkpoint.clients);
  }

  checkpoint(): Checkpoint {
    return { op: this.op, values: [...this.values], clients: [...this.clients] };
  }

  hasExecuted({ client, number }: Request): boolean {
    return number <= (this.clients.get(client)?.number ?? 0);
  }

  /** Executes the next entry of the log. The primary sees to it that no request is in the log twice. */
  execute({ client, number, operation }: Request): void {
    this.op++;
    this.clients.set(client, { number, result: this.perform(operation) });
  }

  private perform(operation: Operation): Result {
    const current = this.values.get(operation.key) ?? null;
    if (operation.kind === 'get') return current;
    if (operation.kind === 'cas' && current !== operation.expected) return false;
    this.values.set(operation.key, operation.kind === 'append' ? (current ?? '') + operation.value : operation.value);
    return operation.kind === 'cas' ? true : null;
  }
}
