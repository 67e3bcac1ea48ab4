import type { ScenarioContext } from '#harness/scenario/context';
import type { ChoiceStream } from '#harness/scenario/inputs';
import { type Purpose, chooseWeighted } from '#harness/simulation/choices/choices';

/** A sequential stream of random choices for one test. */
export class Draws implements ChoiceStream {
  position = 0;

  /** @param actor gives each of several concurrent users an independent stream */
  constructor(
    private readonly context: ScenarioContext,
    private readonly purpose: Purpose,
    private readonly actor = 0,
  ) {}

  /**
   * Yields the numbers of the steps, from 0 to `count` - 1. Shrinking can remove any step, and the other steps keep
   * their random choices. Each step must therefore be legal after any subset of the earlier steps.
   *
   * @param name unique among the streams of this actor. Replay files contain it, so it never changes
   * @param stride makes step n start at the choice (n + 1) × `stride`. Default: a step continues after the previous one
   */
  *steps(name: string, count: number, stride?: number): Generator<number> {
    for (const step of this.context.inputs.steps(this.actor === 0 ? name : `${name} ${this.actor}`, count, this)) {
      if (stride !== undefined) this.position = (step + 1) * stride;
      yield step;
    }
  }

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

  /** Draws a name with a probability that is proportional to its weight: `weighted({ get: 3, put: 1 })`. */
  weighted<Name extends string>(weights: Readonly<Record<Name, number>>): Name {
    return chooseWeighted(weights, (bound) => this.below(bound));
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

/** Runs a scenario several times. Each run has its own random choices, so it can be replayed alone. */
export async function drawnRuns(
  context: ScenarioContext,
  purpose: Purpose,
  runs: number,
  run: (draws: Draws) => Promise<void> | void,
): Promise<void> {
  for (let number = 1; number <= runs; number++) await context.part(() => run(new Draws(context, purpose, number)));
}
