import { Candidates } from './candidates';
import type { CompiledHistory } from './compiled-history';
import { Configuration } from './configuration';
import { DeadEnds } from './dead-ends';
import { NONE } from './facts';
import { VisitedConfigurations } from './visited-configurations';

export type SearchVerdict = 'linearizable' | 'illegal' | 'unknown';

/**
 * A depth-first search for a linearization (Wing & Gong 1993, with the cache of Lowe 2017), with pruning. A step visits
 * one configuration. The search can be paused, which changes neither its verdict nor its number of steps.
 *
 * **Theorem.** If the search ends without a linearization, there is none.
 *
 * **Proof.** A *completion* of a configuration is a legal order of its remaining operations. Order the configurations
 * that have a completion by (remaining determinate operations, indeterminate operations in a minimal completion,
 * operations before the target in it, positions of garbage in it). Let C be a minimal visited one.
 *
 * If a read is linearized at once in C, that configuration has a completion too (see `takeReads`). Otherwise a minimal
 * completion begins with an operation x in `Candidates`. The successor of C by x, or the configuration that replaces it
 * because garbage is placed before x, has a completion, so it is no dead end. It is smaller than C: it has fewer
 * remaining determinate operations, or a completion with one indeterminate operation less.
 *
 * Because it is smaller, it was not visited. So it was dominated by a visited configuration, which has the same
 * completion and so is not greater: a contradiction.
 */
export class PrunedSearch {
  /** The number of visited configurations. */
  steps = 0;
  /**
   * How far the search has got, as the index of an operation in `Timeline.operations`. The history is linearizable up
   * to, but not including, the return of that operation.
   */
  furthestTarget = 0;
  private readonly configuration: Configuration;
  private readonly visited: VisitedConfigurations;
  private readonly deadEnds: DeadEnds;
  private readonly candidates: Candidates;
  /**
   * The search stack: for each level, the saved fields of the `Configuration`. Of the path, only the length is saved.
   */
  private readonly targets: number[] = [];
  private readonly states: number[] = [];
  private readonly bits: Int32Array[] = [];
  private readonly pathLengths: number[] = [];
  /**
   * For each level, the index in `choices` of its first candidate, and of the next one to try. A level's candidates end
   * where those of the next level begin.
   */
  private readonly choiceStarts: number[] = [];
  private readonly cursors: number[] = [];
  private readonly choices: number[] = [];
  private depth = -1;
  private verdict: SearchVerdict = 'unknown';

  constructor(private readonly history: CompiledHistory) {
    const { timeline } = history;
    this.configuration = new Configuration(timeline);
    this.visited = new VisitedConfigurations(this.configuration.determinateWords, this.configuration.bits.length);
    this.deadEnds = new DeadEnds(history, this.configuration);
    this.candidates = new Candidates(history, this.configuration, this.deadEnds);
  }

  /** Continues for at most `maxSteps` steps. */
  run(maxSteps: number): SearchVerdict {
    const end = this.steps + maxSteps;
    if (this.steps === 0 && maxSteps > 0) this.enter();
    while (this.verdict === 'unknown' && this.steps < end) this.tryNext();
    return this.verdict;
  }

  /**
   * The operations in the legal order that the search found, each given by its index in `Timeline.operations`. Call
   * this only after the verdict `linearizable`.
   */
  linearization(): readonly number[] {
    return this.configuration.path;
  }

  private tryNext(): void {
    const { depth } = this;
    if (depth < 0) {
      this.verdict = 'illegal';
    } else if (this.cursors[depth]! === this.choices.length) {
      this.choices.length = this.choiceStarts[depth]!;
      this.depth--;
    } else {
      this.restore(depth);
      const before = this.configuration.state;
      this.apply(this.choices[this.cursors[depth]!++]!);
      if (!this.deadEnds.isDeadEnd(before)) this.enter();
    }
  }

  private enter(): void {
    const { configuration } = this;
    this.steps++;
    this.takeReads();
    if (configuration.target > this.furthestTarget) this.furthestTarget = configuration.target;
    if (configuration.target === this.history.timeline.determinate) this.verdict = 'linearizable';
    else if (this.visited.enter(configuration.target, configuration.state, configuration.bits)) this.push();
  }

  private push(): void {
    const { configuration } = this;
    const depth = ++this.depth;
    this.targets[depth] = configuration.target;
    this.states[depth] = configuration.state;
    const bits = (this.bits[depth] ??= new Int32Array(configuration.bits.length));
    for (let word = 0; word < bits.length; word++) bits[word] = configuration.bits[word]!;
    this.pathLengths[depth] = configuration.path.length;
    this.choiceStarts[depth] = this.choices.length;
    this.cursors[depth] = this.choices.length;
    this.candidates.collect(this.choices);
  }

  private restore(depth: number): void {
    const { configuration } = this;
    const bits = this.bits[depth]!;
    configuration.target = this.targets[depth]!;
    configuration.state = this.states[depth]!;
    for (let word = 0; word < bits.length; word++) configuration.bits[word] = bits[word]!;
    configuration.path.length = this.pathLengths[depth]!;
  }

  private apply(rank: number): void {
    const { configuration, history } = this;
    const { blind, garbageAt, locationOf } = history.facts;
    const overwritten =
      garbageAt[rank] !== NONE ? garbageAt[rank]! : blind[rank] !== NONE ? locationOf[blind[rank]!]! : NONE;
    if (overwritten !== NONE) this.hideGarbage(rank, overwritten);
    configuration.state = history.next(configuration.state, rank);
    configuration.take(rank);
    configuration.advance();
  }

  /**
   * Before `rank` overwrites a location, linearizes all open determinate operations that leave garbage (a value that no
   * read sees) there.
   *
   * This loses no linearization. If one of these operations came later, no read of the location could lie between it
   * and the next write, and appends there would leave garbage. So it can be moved here, where no operation sees it.
   */
  private hideGarbage(rank: number, location: number): void {
    const { configuration } = this;
    const { facts, timeline } = this.history;
    const end = timeline.openStart[configuration.target + 1]!;
    for (let at = timeline.openStart[configuration.target]!; at < end; at++) {
      const other = timeline.open[at]!;
      if (facts.garbageAt[other] === location && other !== rank && !configuration.isLinearized(other))
        configuration.take(other);
    }
  }

  /**
   * Linearizes each open determinate read as soon as it is legal. This loses no linearization, because moving a read
   * earlier does not change the state that any other operation sees.
   */
  private takeReads(): void {
    const { configuration } = this;
    const { timeline, isReadOnly, next } = this.history;
    while (configuration.target < timeline.determinate) {
      const target = configuration.target;
      const end = timeline.openStart[target + 1]!;
      for (let at = timeline.openStart[target]!; at < end; at++) {
        const rank = timeline.open[at]!;
        if (isReadOnly[rank] === 0 || configuration.isLinearized(rank)) continue;
        if (next(configuration.state, rank) === configuration.state) configuration.take(rank);
      }
      configuration.advance();
      if (configuration.target === target) return;
    }
  }
}
