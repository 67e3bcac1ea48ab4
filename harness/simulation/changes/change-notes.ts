import type { Printers } from '#harness/trace/printers';
import type { Trace } from '#harness/trace/trace';
import type { LineFields, MessageLines, NoteData, NoteKind } from '#harness/trace/vocabulary';
import type { WriteBatch, WriteOperation } from '#kit/engine';

import { watchMethods } from './watch';

/** The maximum length of the value in a note. */
const VALUE_LENGTH_MAX = 100;

/** The maximum numbers of stacks that are read before `linesFrom`, and in a whole run. Each takes about 0.1 ms. */
const STACKS_MAX = { atStart: 1_000, inRun: 6_000 };

/** What the notes need of the `Simulation`. */
interface Simulation {
  readonly trace: Trace;
  readonly printers: Printers;
  note<Kind extends NoteKind>(actor: string, kind: Kind, data: () => NoteData[Kind]): void;
  runningLine(): LineFields;
  firstLine(defined: (...args: never[]) => unknown): LineFields;
}

/**
 * Records the `change` notes of a run, and remembers the lines behind batches that are written later. A subclass can
 * watch the state and the messages of a protocol. No method throws or changes what the solution does.
 */
export class ChangeNotes {
  /** The actor of the latest object that a scripted test has created. */
  subject = '';
  /** The lines that have queued a message or asked for a batch. */
  protected readonly origins = new WeakMap<object, LineFields>();
  private changes = 0;
  private stacks = 0;
  /** Whether the last call of `mayReadStack` has returned false. */
  private isSkipping = false;

  /** @param linesFrom see `SimulationOptions.linesFrom` */
  constructor(
    protected readonly simulation: Simulation,
    private readonly linesFrom: number,
  ) {}

  private get isAtEnd(): boolean {
    return this.simulation.trace.recorded - this.changes >= this.linesFrom;
  }

  /** Whether the run can afford to read the current stack. If so, counts it. */
  mayReadStack(): boolean {
    this.isSkipping = this.stacks >= (this.isAtEnd ? STACKS_MAX.inRun : STACKS_MAX.atStart);
    if (!this.isSkipping) this.stacks++;
    return !this.isSkipping;
  }

  /** The exports that the code of `actor` gets for a module of the given code, or that given code gets. */
  replaceModule(_actor: string, _name: string, exports: object): object {
    return exports;
  }

  runningLine(): LineFields {
    return this.simulation.runningLine();
  }

  /**
   * Records a change, if a line of the solution is running. If the stack was not read, it records the change without a
   * line, so that nobody takes an earlier change for the last one.
   */
  change(actor: string, field: string, value: () => unknown, region?: number, lines = this.runningLine()): void {
    if (lines.line === undefined && !this.isSkipping) return;
    this.changes++;
    const text = attempt(() => String(value())) ?? 'an invalid value';
    const shown = text.length > VALUE_LENGTH_MAX ? `${text.slice(0, VALUE_LENGTH_MAX)}…` : text;
    this.simulation.note(actor, 'change', () => ({ field, value: shown, ...(region && { region }), ...lines }));
  }

  /** Returns a function that records a call of `called`, a function of the solution on `store`. */
  callNote(store: string, called: (...args: never[]) => unknown): () => void {
    let lines: LineFields | undefined;
    return () => {
      if (!this.isAtEnd) return;
      lines ??= this.simulation.firstLine(called);
      const last = this.simulation.trace.events().at(-1)?.actor;
      const actor = last?.startsWith(`${store}, `) === true ? last : store;
      if (lines.line !== undefined) this.change(actor, 'call', () => called.name, undefined, lines);
    };
  }

  /** The lines of a message that `actor` sends now. */
  messageLines(_actor: string, _body: unknown): MessageLines {
    return this.runningLine();
  }

  /**
   * Records the operations that are added to a batch.
   * @param asked the line that has asked the given code to write the batch
   */
  watchBatch(actor: string, batch: WriteBatch, asked?: LineFields): void {
    if (asked !== undefined) this.origins.set(batch, asked);
    watchMethods(batch, (_, added) => this.operations(actor, added));
  }

  /** The lines of a batch that is written now. */
  batchLines(batch: WriteBatch): LineFields {
    return this.origins.get(batch) ?? this.runningLine();
  }

  /** Records operations for a batch. Skips other values. */
  operations(actor: string, operations: readonly unknown[]): void {
    const lines = this.runningLine();
    const { printers } = this.simulation;
    for (const operation of operations as WriteOperation[]) {
      const field = attempt(() => printers.key(operation.cf, operation.key));
      if (field !== undefined)
        this.change(actor, field, () => describeEffect(printers, operation, field), undefined, lines);
    }
  }
}

/** Describes what an operation does to its key, without the key. */
function describeEffect(printers: Printers, operation: WriteOperation, key: string): string {
  if (operation.type === 'delete') return 'deleted';
  const record = printers.record(operation.cf, operation.key, operation.value);
  const prefix = [`${key}: `, `${key}=`].find((each) => record.startsWith(each)) ?? '';
  return record.slice(prefix.length);
}

/** Returns `undefined` if `compute` throws. It reads values of the solution, which may be invalid. */
export function attempt<Value>(compute: () => Value): Value | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
