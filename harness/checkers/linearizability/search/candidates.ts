import type { CompiledHistory } from './compiled-history';
import type { Configuration } from './configuration';
import type { DeadEnds } from './dead-ends';
import { NONE } from './facts';
import { NO_STATE } from './state-table';

/**
 * Selects the operations that the search tries next in a configuration C. The *target* is the remaining operation that
 * returns first. A *completion* is a legal order of the remaining operations.
 *
 * Each pruning rule here preserves the theorem in `pruned-search.ts`: if C has a completion, then a minimal one begins
 * with a candidate. Completions are compared by their number of indeterminate operations, then by their number of
 * operations before the target.
 */
export class Candidates {
  /**
   * Sets that never need clearing. Element `i` is in a set if `set[i]` equals `mark`, a counter that is incremented for
   * each step of the search.
   */
  private readonly classSeen: Int32Array;
  private readonly factNeeded: Int32Array;
  private readonly locationNeeded: Int32Array;
  private readonly locationWritten: Int32Array;
  private readonly garbageOpen: Int32Array;
  private readonly writers: Int32Array;
  private readonly indeterminateUse: { readonly written: Float64Array; readonly dependedOn: Float64Array };
  private mark = 0;

  constructor(
    private readonly history: CompiledHistory,
    private readonly configuration: Configuration,
    private readonly deadEnds: DeadEnds,
  ) {
    const { facts, classes } = history;
    this.classSeen = new Int32Array(classes);
    this.factNeeded = new Int32Array(facts.count);
    this.locationNeeded = new Int32Array(facts.locations.length);
    this.locationWritten = new Int32Array(facts.locations.length);
    this.garbageOpen = new Int32Array(facts.locations.length);
    this.writers = new Int32Array(facts.locations.length);
    this.indeterminateUse = indeterminateUseOf(history);
  }

  /**
   * Adds the candidates' ranks to `found`, in the order in which to try them: by return time, indeterminate operations
   * last.
   */
  collect(found: number[]): void {
    this.mark++;
    this.noteNeeds();
    this.collectDeterminate(found);
    this.collectIndeterminate(found);
  }

  private noteNeeds(): void {
    const { configuration, mark } = this;
    const { timeline, facts } = this.history;
    const end = timeline.openStart[configuration.target + 1]!;
    for (let at = timeline.openStart[configuration.target]!; at < end; at++) {
      const rank = timeline.open[at]!;
      if (configuration.isLinearized(rank)) continue;
      if (facts.garbageAt[rank] !== NONE) this.garbageOpen[facts.garbageAt[rank]!] = mark;
      for (const fact of facts.requires[rank]!) this.factNeeded[fact] = mark;
      for (const location of facts.dependsOn[rank]!) this.locationNeeded[location] = mark;
      for (const location of facts.overwrites[rank]!) {
        this.writers[location] = (this.locationWritten[location] === mark ? this.writers[location]! : 0) + 1;
        this.locationWritten[location] = mark;
      }
    }
  }

  private collectDeterminate(found: number[]): void {
    const { configuration } = this;
    const { timeline, isReadOnly, next } = this.history;
    const end = timeline.openStart[configuration.target + 1]!;
    for (let at = timeline.openStart[configuration.target]!; at < end; at++) {
      const rank = timeline.open[at]!;
      // Skip reads: any read that is legal now has already been linearized.
      if (isReadOnly[rank] === 1 || configuration.isLinearized(rank) || !this.isFirstOfClass(rank)) continue;
      if (next(configuration.state, rank) === NO_STATE) continue;
      if (rank === configuration.target || !this.canWait(rank)) found.push(rank);
    }
  }

  private collectIndeterminate(found: number[]): void {
    const { configuration } = this;
    const { timeline, next } = this.history;
    const end = timeline.determinate + timeline.indeterminateOpen[configuration.target]!;
    for (let rank = timeline.determinate; rank < end; rank++) {
      if (configuration.isLinearized(rank) || !this.isFirstOfClass(rank)) continue;
      if (next(configuration.state, rank) !== NO_STATE && !this.hasNoEffect(rank) && !this.isUseless(rank))
        found.push(rank);
    }
  }

  /**
   * **Pruning rule: no effect.** An indeterminate operation that does not change the state can be removed from the
   * front of any completion. The exception is a write to a location in which an open operation leaves garbage (see
   * `Facts`). The search places the garbage directly before such a write, so the write must be tried even though the
   * two together do not change the state.
   */
  private hasNoEffect(rank: number): boolean {
    const { facts, next } = this.history;
    if (next(this.configuration.state, rank) !== this.configuration.state) return false;
    const fact = facts.blind[rank]!;
    return fact === NONE || this.garbageOpen[facts.locationOf[fact]!] !== this.mark;
  }

  /**
   * **Pruning rule: symmetry.** Among equivalent open operations (one class), only the operation A that returns first
   * is tried. If a completion begins with another operation B of the class, swap A and B, or replace B by A if A does
   * not occur in the completion. Both are open, so either may come first, and B still precedes its own, later return.
   * Indeterminate operations are tried only if no determinate operation of the class is open.
   */
  private isFirstOfClass(rank: number): boolean {
    const operationClass = this.history.classOf[rank]!;
    if (this.classSeen[operationClass] === this.mark) return false;
    this.classSeen[operationClass] = this.mark;
    return true;
  }

  /**
   * **Pruning rule: an indeterminate write that no open operation needs.** The operation only writes one location, and
   * no open operation requires its value or depends on the location.
   *
   * In a completion, all operations before the target are open. So between this write and the target, no operation uses
   * the location before its next write. If there is a next write, remove this one; otherwise move it directly after the
   * target. Either way the completion becomes smaller.
   */
  private isUseless(rank: number): boolean {
    const fact = this.history.facts.blind[rank]!;
    return fact !== NONE && !this.isAwaited(fact);
  }

  /**
   * **Pruning rule: postpone a write with a known outcome that no open operation needs.** The rule does not apply to
   * the target, the remaining operation that returns first. Unlike in `isUseless`, the write cannot be removed, but it
   * can move directly after the target if no other write of its location precedes the target. That is certain if no
   * other write of the location is open, or if another write would lose the value permanently.
   *
   * **An operation that leaves garbage** (a value that no read sees; see `Facts`) can always be postponed: to directly
   * after the target, or to directly before the next write of its location. `PrunedSearch` places it there when it
   * tries that write. Reads in between would be illegal, and appends in between leave garbage too. Garbage directly
   * before a write moves with that write, so it does not affect the two rules for writes.
   */
  private canWait(rank: number): boolean {
    const { facts } = this.history;
    if (facts.garbageAt[rank] !== NONE) return true;
    const fact = facts.blind[rank]!;
    if (fact === NONE) return false;
    return (
      !this.isAwaited(fact) &&
      (!this.isWrittenByAnother(facts.locationOf[fact]!) || this.deadEnds.isLostForGood(fact, rank))
    );
  }

  private isAwaited(fact: number): boolean {
    const location = this.history.facts.locationOf[fact]!;
    const opened = this.isOpenAt(this.indeterminateUse.dependedOn[location]!);
    return opened || this.factNeeded[fact] === this.mark || this.locationNeeded[location] === this.mark;
  }

  /** Whether a second open operation writes the location, besides the one that is being considered. */
  private isWrittenByAnother(location: number): boolean {
    return this.writers[location]! > 1 || this.isOpenAt(this.indeterminateUse.written[location]!);
  }

  private isOpenAt(invokedAt: number): boolean {
    return invokedAt < this.history.timeline.returnedAt[this.configuration.target]!;
  }
}

/**
 * For each location, two times: the earliest invocation of an indeterminate operation that writes the location, and the
 * earliest invocation of an indeterminate operation that depends on it. Operations count whether they are linearized or
 * not.
 */
function indeterminateUseOf({ timeline, facts }: CompiledHistory): { written: Float64Array; dependedOn: Float64Array } {
  const written = new Float64Array(facts.locations.length).fill(Infinity);
  const dependedOn = new Float64Array(facts.locations.length).fill(Infinity);
  for (let rank = timeline.operations.length - 1; rank >= timeline.determinate; rank--) {
    for (const location of facts.overwrites[rank]!) written[location] = timeline.invokedAt[rank]!;
    for (const location of [
      ...facts.dependsOn[rank]!,
      ...facts.requires[rank]!.map((fact) => facts.locationOf[fact]!),
    ]) {
      dependedOn[location] = timeline.invokedAt[rank]!;
    }
  }
  return { written, dependedOn };
}
