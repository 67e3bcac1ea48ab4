import type { Dependency } from '../snapshot-isolation-result';
import type { Transaction } from '../transaction';
import type { ConstraintGraph } from './constraint-graph';
import { dependencyCycle } from './dependency-cycle';
import { type LikelyExecution, likelyExecution } from './likely-execution';
import { Reachability } from './reachability';
import { strongComponents } from './strong-components';
import { type OpenPair, OrderInference, VersionOrder } from './version-order';
import type { Versions } from './versions';

/** Negative if the first writer's version likely came before the second's. It affects only the speed. */
type LikelyOrder = (first: number, second: number) => number;

export type Inference =
  | { readonly kind: 'cycle'; readonly cycle: readonly Dependency[] }
  | { readonly kind: 'open'; readonly pairs: readonly OpenPair[] }
  | { readonly kind: 'unknown' };

/**
 * Searches for an order of the versions of each key for which the graph has no cycle.
 *
 * It first infers what it can: if one order of two versions would close a cycle, the other order must hold, and this
 * may rule out further orders. For the pairs that are still unordered, it tries a few likely orders of all pairs at
 * once. If those fail, it backtracks, trying both orders of one pair at a time.
 */
export class VersionSearch {
  /** The cost in steps: the number of bit set words, pairs and readers that were visited. */
  steps = 0;
  private readonly order: VersionOrder;

  constructor(
    private readonly graph: ConstraintGraph,
    private readonly versions: readonly Versions[],
    private readonly likelyOrder: LikelyOrder,
    private readonly maxSteps: number,
  ) {
    this.order = new VersionOrder(graph);
  }

  /** Adds all implied edges to the graph, or stops at a cycle. */
  infer(): Inference {
    for (;;) {
      this.steps += Reachability.cost(this.graph);
      if (this.steps > this.maxSteps) return { kind: 'unknown' };
      const components = strongComponents(this.graph.successors);
      if (components.length < this.graph.successors.length)
        return { kind: 'cycle', cycle: dependencyCycle(this.graph)! };
      const backInTime = components.flat();
      const inference = new OrderInference(this.order, new Reachability(this.graph, backInTime), ranks(backInTime));
      inference.run(this.versions);
      this.steps += inference.steps;
      if (!inference.hasGrown) return { kind: 'open', pairs: inference.open };
    }
  }

  /**
   * Searches for an order of the pairs of versions that `infer` could not order.
   * @returns `open` with no pairs if an order without a cycle exists; the first cycle found if every order has one; or
   *   `unknown` if the step budget is exhausted
   */
  decide(pairs: readonly OpenPair[]): Inference {
    if (this.isAcyclicIn(pairs, this.likelyOrder)) return { kind: 'open', pairs: [] };
    let conflict: OpenPair | undefined;
    for (const preference of preferences(this.graph.ids.length)) {
      const mark = this.order.trail.length;
      const execution = this.repairedExecution(preference);
      this.order.takeBackTo(mark);
      const { commitAt } = execution;
      if (
        execution.conflict === undefined &&
        this.isAcyclicIn(pairs, (first, second) => commitAt[first]! - commitAt[second]!)
      )
        return { kind: 'open', pairs: [] };
      if (this.steps > this.maxSteps) return { kind: 'unknown' };
      conflict ??= execution.conflict;
    }
    return this.branch(conflict ?? inOrder(pairs[0]!, this.likelyOrder));
  }

  /**
   * Guesses an execution (`likelyExecution`) repeatedly. After each failed guess, it adds an order for the two versions
   * on which the guess failed. This is much cheaper than inferring all consequences of that order.
   */
  private repairedExecution(preference: Int32Array): LikelyExecution {
    for (let repairs = 0; ; repairs++) {
      const execution = likelyExecution(this.graph, this.versions, preference);
      this.steps += execution.steps;
      const { conflict } = execution;
      if (conflict === undefined || repairs === REPAIRS || this.steps > this.maxSteps) return execution;
      if (!this.addIfAcyclic(conflict) && !this.addIfAcyclic(reversed(conflict))) return execution;
    }
  }

  private addIfAcyclic(pair: OpenPair): boolean {
    const mark = this.order.trail.length;
    this.add(pair);
    const isAcyclic = this.isAcyclic();
    if (!isAcyclic) this.order.takeBackTo(mark);
    return isAcyclic;
  }

  private isAcyclic(): boolean {
    return strongComponents(this.graph.successors).length === this.graph.successors.length;
  }

  private isAcyclicIn(pairs: readonly OpenPair[], order: LikelyOrder): boolean {
    const mark = this.order.trail.length;
    for (const pair of pairs) this.add(inOrder(pair, order));
    this.steps += this.order.trail.length - mark;
    const isAcyclic = this.isAcyclic();
    this.order.takeBackTo(mark);
    return isAcyclic;
  }

  /**
   * Tries both orders of a pair of versions. Branching is most effective on a pair on which a guessed execution has
   * failed.
   */
  private branch(pair: OpenPair): Inference {
    const inference = this.attempt(pair);
    if (inference.kind !== 'cycle') return inference;
    const reverse = this.attempt(reversed(pair));
    return reverse.kind === 'cycle' ? inference : reverse;
  }

  private attempt(pair: OpenPair): Inference {
    const mark = this.order.trail.length;
    this.add(pair);
    const inference = this.infer();
    const outcome = inference.kind === 'open' ? this.decide(inference.pairs) : inference;
    this.order.takeBackTo(mark);
    return outcome;
  }

  /** Adds all edges for the pair's order, even redundant ones, because the reachability is outdated here. */
  private add({ versions, first, second }: OpenPair): void {
    this.order.add(versions, first, second, undefined);
  }
}

function inOrder(pair: OpenPair, order: LikelyOrder): OpenPair {
  return order(pair.first, pair.second) <= 0 ? pair : reversed(pair);
}

function reversed(pair: OpenPair): OpenPair {
  return { ...pair, first: pair.second, second: pair.first };
}

/** The number of guessed executions to try before each branch. More would rarely find more legal orders. */
const EXECUTIONS = 4;

/** How many wrong orders are corrected in one execution. */
const REPAIRS = 50;

/**
 * Different tie-breaking orders for the guessed executions: the order of the history, its reverse, and two mixed
 * orders.
 */
function preferences(transactions: number): Int32Array[] {
  return Array.from({ length: EXECUTIONS }, (_, which) =>
    Int32Array.from({ length: transactions }, (__, index) => {
      if (which === 0) return index;
      if (which === 1) return -index;
      return Math.imul(index + which, 0x9e3779b1) >>> 1;
    }),
  );
}

function ranks(backInTime: readonly number[]): Int32Array {
  const rank = new Int32Array(backInTime.length);
  backInTime.forEach((point, index) => (rank[point] = -index));
  return rank;
}

/** Orders transactions by commit timestamp if both are known, else by end, else by position in the history. */
export function likelyOrderOf(transactions: readonly Transaction[]): LikelyOrder {
  return (first, second) => {
    const [left, right] = [transactions[first]!, transactions[second]!];
    const [leftCommit, rightCommit] = [left.commitTimestamp, right.commitTimestamp];
    if (leftCommit !== undefined && rightCommit !== undefined && leftCommit !== rightCommit)
      return leftCommit < rightCommit ? -1 : 1;
    if (left.endedAt !== right.endedAt) return left.endedAt < right.endedAt ? -1 : 1;
    return first - second;
  };
}
