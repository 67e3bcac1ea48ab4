import type { ScenarioContext } from '#harness/scenario/context';
import type { ChoiceStream } from '#harness/scenario/inputs';
import type { Purpose } from '#harness/simulation/choices/choices';

/** A sequential stream of random choices for one test. */
export class Draws implements ChoiceStream {
  position = 0;

  /** @param actor gives each of several concurrent users an independent stream */
  constructor(
    private readonly context: ScenarioContext,
    private readonly purpose: Purpose,
    private readonly actor = 0,
  ) {}

  /** An integer in [0, `bound`). */
  below(bound: number): number {
    return this.context.simulation.choices.choose(this.purpose, this.actor, this.position++, bound);
  }

  /** An integer in [`min`, `max`]. */
  between(min: number, max: number): number {
    return min + this.below(max - min + 1);
  }

  /** Returns true with probability 1 / `count`. */
  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  oneOf<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  /** Draws `count` of the items, in random order. */
  some<Item>(items: readonly Item[], count: number): Item[] {
    const left = [...items];
    return Array.from({ length: count }, () => left.splice(this.below(left.length), 1)[0]!);
  }

  shuffled<Item>(items: readonly Item[]): Item[] {
    return this.some(items, items.length);
  }
}
