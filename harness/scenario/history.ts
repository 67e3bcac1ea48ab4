import type { Operation } from '#harness/checkers/linearizability/history';
import type { SequentialModel } from '#harness/checkers/linearizability/model';
import type { CallEnd } from '#harness/trace/vocabulary';
import type { ClientOperation } from '#harness/verdict/verdict';
import type { CallResult } from '#harness/simulation/node-call';

/** Decides which operations a run executes. A shrunk run leaves some of them out. */
export interface OperationFilter {
  shouldRun(clientId: number, operation: number): boolean;
  /** Waits until the operation's earliest start time. Returns `undefined` if it may start now. */
  untilDue?(clientId: number, operation: number): Promise<void> | undefined;
}

/**
 * Records the operations that clients observed, for a checker. Times are logical: each call and each return gets the
 * next number.
 *
 * The history skips the operations that the filter rejects, so a scenario that uses it can be shrunk without further
 * code. This is sound because a checker expects nothing of an operation that was not executed.
 */
export class History<Input, Output> {
  private readonly recorded: Operation<Input, Output>[] = [];
  private positions = 0;
  /**
   * For each client, the number of operations that it has requested, and the number that were executed. They differ if
   * a shrunk run skips operations.
   */
  private readonly requested = new Map<number, number>();
  private readonly executed = new Map<number, number>();
  private readonly names = new Map<Operation<Input, Output>, ClientOperation>();
  /** The calls that have not returned yet. Their outcome is unknown. */
  private readonly inFlight = new Map<Operation<Input, Output>, ClientOperation>();

  constructor(
    private readonly filter: OperationFilter,
    private readonly model: Pick<SequentialModel<unknown, Input, Output>, 'describe'>,
  ) {}

  get operations(): readonly Operation<Input, Output>[] {
    return this.recorded;
  }

  /**
   * Executes `call` and records it when it returns. A refused call was not applied and is not recorded. Either all
   * calls of a client must go through this method or none, because a report finds them in the trace by their sequence
   * number.
   * @returns how the call ended; `skipped` if the filter left it out
   */
  async record<Response>(
    client: number,
    input: Input,
    call: () => Promise<CallResult<Response>>,
    outputOf: (response: Response) => Output,
  ): Promise<CallEnd | 'skipped'> {
    const number = count(this.requested, client);
    if (!this.filter.shouldRun(client, number)) return 'skipped';
    const due = this.filter.untilDue?.(client, number);
    if (due !== undefined) await due;
    const invokedAt = ++this.positions;
    const name = { actor: `client ${client}`, operation: count(this.executed, client) };
    const unknown = { client, input, output: undefined, invokedAt, returnedAt: Infinity };
    this.inFlight.set(unknown, name);
    const outcome = await call();
    this.inFlight.delete(unknown);
    const returnedAt = ++this.positions;
    if (outcome.kind === 'answered')
      this.add({ client, input, output: outputOf(outcome.response), invokedAt, returnedAt }, name);
    if (outcome.kind === 'unknown') this.add(unknown, name);
    return outcome.kind;
  }

  /** A copy of the history that includes the calls in flight, for a check in the middle of a run. */
  soFar(): History<Input, Output> {
    const copy = new History(this.filter, this.model);
    for (const [operation, name] of [...this.names, ...this.inFlight]) copy.add(operation, name);
    return copy;
  }

  private add(operation: Operation<Input, Output>, name: ClientOperation): void {
    this.recorded.push(operation);
    this.names.set(operation, name);
  }

  /** The client and the number by which the trace identifies an operation of this history. */
  nameOf(operation: Operation<Input, Output>): ClientOperation | undefined {
    return this.names.get(operation);
  }

  /** One line per operation, in the order of their calls. */
  print(): string {
    const ordered = [...this.recorded].sort((left, right) => left.invokedAt - right.invokedAt);
    return ordered.map((operation) => this.printOperation(operation)).join('\n');
  }

  private printOperation({ client, input, output, invokedAt, returnedAt }: Operation<Input, Output>): string {
    const end = returnedAt === Infinity ? '?' : String(returnedAt);
    return (
      `[${String(invokedAt).padStart(4)} to ${end.padStart(4)}] client ${client}: ` +
      `${this.model.describe(input, output)}`
    );
  }
}

/** Adds one to a client's counter. */
function count(counters: Map<number, number>, client: number): number {
  const next = (counters.get(client) ?? 0) + 1;
  counters.set(client, next);
  return next;
}
