import type { Trace } from '#harness/trace/trace';
import type { LineFields, MessageLines } from '#harness/trace/vocabulary';
import type { WriteBatch } from '#kit/engine';

/** The maximum numbers of stacks that are read before `linesFrom`, and in a whole run. Each takes about 0.1 ms. */
const STACKS_MAX = { atStart: 1_000, inRun: 6_000 };

/** What the notes need of the `Simulation`. */
interface Simulation {
  readonly trace: Trace;
  runningLine(): LineFields;
}

/**
 * Finds the lines of the solution behind messages and batches, and limits how many stacks a run reads. A subclass can
 * watch the messages and the batches of a protocol. No method throws or changes what the solution does.
 */
export class ChangeNotes {
  /** The lines that have queued a message or asked for a batch. */
  protected readonly origins = new WeakMap<object, LineFields>();
  private stacks = 0;

  /** @param linesFrom see `SimulationOptions.linesFrom` */
  constructor(
    protected readonly simulation: Simulation,
    private readonly linesFrom: number,
  ) {}

  /** Whether the run can afford to read the current stack. If so, counts it. */
  mayReadStack(): boolean {
    const isAtEnd = this.simulation.trace.recorded >= this.linesFrom;
    if (this.stacks >= (isAtEnd ? STACKS_MAX.inRun : STACKS_MAX.atStart)) return false;
    this.stacks++;
    return true;
  }

  /** The exports that the code of `actor` gets for a module of the given code, or that given code gets. */
  replaceModule(_actor: string, _name: string, exports: object): object {
    return exports;
  }

  /** The lines of a message that `actor` sends now. */
  messageLines(_actor: string, _body: unknown): MessageLines {
    return this.simulation.runningLine();
  }

  /** The lines of a batch that is written now. */
  batchLines(batch: WriteBatch): LineFields {
    return this.origins.get(batch) ?? this.simulation.runningLine();
  }
}
