import type { SizeThreshold, Sizes } from '#harness/scenario/inputs';

/** Up to this size, an input is simply what the case needs. A report mentions only a larger one. */
const SMALL_SIZE_MAX = 8;

/** The factor between the common limits that are tried. */
const GROWTH = 4;

/** The runs that the search needs. Each has the sizes of the best run so far, apart from the changed ones. */
export interface SizeTrials {
  /** The sizes of the best run. */
  sizes(): Sizes;
  hasBudget(): boolean;
  /** Whether the run reproduces the failure. If so, it becomes the best run. */
  fails(changed: Sizes): Promise<boolean>;
  /** Whether the run has no failure at all. This run is not charged to the budget. */
  passes(changed: Sizes): Promise<boolean>;
}

/** Searches for the smallest inputs with which a run still fails. */
export class SizeSearch {
  /** For each input, the largest size that was tried and did not reproduce the failure. */
  private readonly tooSmall = new Map<string, number>();
  /** The largest limit for all inputs that did not reproduce the failure. */
  private commonTooSmall = 0;

  /** @param replayed the sizes of a replay file, which are minimal already */
  constructor(
    private readonly trials: SizeTrials,
    private readonly replayed: Sizes = {},
  ) {}

  /**
   * A case often has several large inputs, of which the failure needs only one. A run with any large input is
   * expensive, so all are reduced together first. Then the others are removed, and only then the bisection begins.
   */
  async minimize(): Promise<void> {
    await this.reduceTogether();
    for (const name of Object.keys(this.trials.sizes())) await this.step(name);
    const needed = Object.entries(this.trials.sizes()).flatMap(([name, size]) => (size > 1 ? [name] : []));
    if (needed.length === 1 && this.commonTooSmall > 0) this.tooSmall.set(needed[0]!, this.commonTooSmall);
    for (const name of needed) while (await this.step(name));
  }

  /** Gives all inputs the same limit, and raises it until the run fails. */
  private async reduceTogether(): Promise<void> {
    const sizes = Object.entries(this.trials.sizes());
    for (let limit = 1; sizes.some(([, size]) => size > limit) && this.trials.hasBudget(); limit *= GROWTH) {
      const limited = Object.fromEntries(sizes.map(([name, size]) => [name, Math.min(size, limit)]));
      if (await this.trials.fails(limited)) return;
      if (this.trials.hasBudget()) this.commonTooSmall = limit;
    }
  }

  /**
   * Tries the next size of an input. The sizes double from 1 until the run fails, and then the search bisects. So no
   * candidate is much larger than the result.
   *
   * @returns false if no size or no budget is left
   */
  private async step(name: string): Promise<boolean> {
    const [tooSmall, failing] = [this.tooSmall.get(name) ?? 0, this.trials.sizes()[name] ?? 0];
    if (tooSmall + 1 >= failing || !this.trials.hasBudget()) return false;
    const size = Math.min(Math.max(1, 2 * tooSmall), Math.floor((tooSmall + failing) / 2));
    const fails = await this.trials.fails({ [name]: size });
    // The end of the budget may have stopped the run before its failure.
    if (!fails && this.trials.hasBudget()) this.tooSmall.set(name, size);
    return true;
  }

  /**
   * Looks for a large input of the best run with which a smaller run passes. It takes a run of its own, because later
   * reductions may have moved the threshold, and a candidate may have been stopped or have failed in another way.
   */
  async findThreshold(): Promise<SizeThreshold | undefined> {
    for (const [name, failsWith] of Object.entries(this.trials.sizes())) {
      const tried = this.tooSmall.get(name) ?? 0;
      // If the budget has ended early, the common limit may be the best guess.
      const guess = this.commonTooSmall < failsWith ? Math.max(tried, this.commonTooSmall) : tried;
      const passesWith = name in this.replayed ? failsWith - 1 : guess;
      if (passesWith < SMALL_SIZE_MAX || passesWith >= failsWith) continue;
      if (await this.trials.passes({ [name]: passesWith })) return { name, passesWith, failsWith };
    }
    return undefined;
  }
}
