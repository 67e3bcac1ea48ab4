import { deadline, type Operation } from './history';
import { whyStuck } from './illegal-reason';

import type { SequentialModel } from './model';
import { PartitionCheck } from './partition-check';
import { byRank } from './search/timeline';

/** Explains why a history is not linearizable, in terms of its shortest illegal prefix. */
export interface IllegalExplanation<Input, Output> {
  /** A linearization of the history up to, but not including, the first illegal return. */
  readonly longestPrefix: readonly Operation<Input, Output>[];
  /**
   * First the operation whose return makes the history illegal, then the other operations that were open (invoked, but
   * not returned) at that time and are not in `longestPrefix`.
   */
  readonly stuck: readonly Operation<Input, Output>[];
  readonly message: string;
  /** The other operations that `message` names as its proof. */
  readonly named: readonly Operation<Input, Output>[];
}

/**
 * Finds the first return that no linearization explains. Every prefix of a linearizable history is linearizable, so the
 * history is legal up to one return and illegal from there on.
 *
 * `check` is the finished check of the whole partition, with the verdict `illegal`. `maxSteps` is the budget for each
 * prefix. A prefix that exceeds it counts as linearizable, and the explanation may then not be the shortest.
 */
export function explainIllegal<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  check: PartitionCheck<State, Input, Output>,
  maxSteps: number,
): IllegalExplanation<Input, Output> {
  const search = new FirstIllegalReturn(model, check, maxSteps);
  const time = search.find();
  const stuck = stuckAt(check.operations, time, search.longestPrefix);
  const { message, named } = whyStuck(model, search.shortestIllegal.history, check.operations, stuck);
  return { longestPrefix: search.longestPrefix, stuck, message, named };
}

class FirstIllegalReturn<State, Input, Output> {
  longestPrefix: Operation<Input, Output>[] = [];
  /**
   * The check of the shortest prefix that was found illegal so far. That prefix ends with the return at index `high`.
   */
  private illegal: PartitionCheck<State, Input, Output> | undefined;
  private readonly returns: readonly number[];
  /**
   * Bounds of the search, as indexes into `returns`: the history is linearizable before return `low`, and illegal once
   * it includes return `high`.
   */
  private low: number;
  private high: number;
  /** The index of the return at which `longestPrefix` ends. */
  private longest = -1;

  constructor(
    private readonly model: SequentialModel<State, Input, Output>,
    private readonly check: PartitionCheck<State, Input, Output>,
    private readonly maxSteps: number,
  ) {
    const returns = check.operations.map(deadline).filter((time) => time < Infinity);
    this.returns = Float64Array.from(returns).sort() as unknown as readonly number[];
    ({ low: this.low, high: this.high } = check.firstIllegalReturn());
  }

  /**
   * Finds the first illegal return, and returns its time. That return is usually close to one of the bounds, so the
   * search starts at a bound with doubling steps, and then bisects.
   */
  find(): number {
    const fromBelow = this.low > 0;
    for (let stride = 1; this.low < this.high; stride *= 2) {
      const index = fromBelow ? Math.min(this.high - 1, this.low + stride - 1) : Math.max(this.low, this.high - stride);
      if (this.probe(index) === fromBelow) break;
    }
    while (this.low < this.high) this.probe((this.low + this.high) >> 1);
    if (this.longest < this.low - 1) this.probe(this.low - 1);
    return this.returns[this.low]!;
  }

  /** The check of the history up to the return that was found. */
  get shortestIllegal(): PartitionCheck<State, Input, Output> {
    return this.illegal ?? this.checkUpTo(this.high);
  }

  private checkUpTo(index: number): PartitionCheck<State, Input, Output> {
    return new PartitionCheck(this.model, prefixUpTo(this.check.operations, this.returns[index]!));
  }

  /** Whether the prefix of the history that ends with return `index` is illegal. */
  private probe(index: number): boolean {
    const check = this.checkUpTo(index);
    const verdict = check.run(this.maxSteps);
    if (verdict === 'illegal') [this.high, this.illegal] = [index, check];
    else this.low = index + 1;
    if (verdict === 'linearizable') [this.longest, this.longestPrefix] = [index, check.linearization()];
    return verdict === 'illegal';
  }
}

/**
 * The operation that returned at `time`, followed by the other open operations that are not linearized, in the order of
 * their returns.
 */
function stuckAt<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  time: number,
  placed: readonly Operation<Input, Output>[],
): Operation<Input, Output>[] {
  const isPlaced = new Set(placed.map((operation) => operation.invokedAt));
  return operations
    .filter((operation) => operation.invokedAt < time && deadline(operation) >= time)
    .filter((operation) => deadline(operation) === time || !isPlaced.has(operation.invokedAt))
    .sort(byRank);
}

/** The prefix of the history up to the event at `time`: operations that are open at that time are indeterminate. */
export function prefixUpTo<Input, Output>(
  operations: readonly Operation<Input, Output>[],
  time: number,
): Operation<Input, Output>[] {
  return operations
    .filter((operation) => operation.invokedAt <= time)
    .map((operation) =>
      deadline(operation) <= time ? operation : { ...operation, output: undefined, returnedAt: Infinity },
    );
}
