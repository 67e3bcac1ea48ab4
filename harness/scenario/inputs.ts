/** The sizes of a run's inputs, by name. */
export type Sizes = Readonly<Record<string, number>>;

/** The steps of one sequence. Maps the number of each step to the position of its first random choice. */
export type Steps = Readonly<Record<string, number>>;

/** The inputs of a run, or those that replace the usual ones. An input that is not named stays as it is. */
export interface InputValues {
  readonly sizes?: Sizes;
  /** The steps that run, by the name of their sequence. */
  readonly steps?: Readonly<Record<string, Steps>>;
}

/** Two values of one size, with which a run passes and fails. */
export interface SizeThreshold {
  readonly name: string;
  readonly passesWith: number;
  readonly failsWith: number;
}

/** A stream of random choices that all steps of a sequence share. */
export interface ChoiceStream {
  /** The number of choices that were drawn so far. */
  position: number;
}

/**
 * The inputs that a scenario declares, so that shrinking can make them smaller. Correct code must pass with every size
 * and with every subset of the steps. Replay files contain the names, so a name never changes.
 */
export class Inputs {
  private readonly usedSizes = new Map<string, number>();
  private readonly usedSteps = new Map<string, Record<string, number>>();

  constructor(private readonly planned: InputValues) {}

  /**
   * The size of an input: `usual`, or in a shrunk run any number from 1 to `usual`.
   *
   * @param name a plural noun, such as `keys`. A failure may show it
   */
  size(name: string, usual: number): number {
    const size = Math.min(usual, this.planned.sizes?.[name] ?? usual);
    this.usedSizes.set(name, size);
    return size;
  }

  /** All items, or in a shrunk run the first ones: see `size`. */
  first<Item>(name: string, items: readonly Item[]): readonly Item[] {
    return items.slice(0, this.size(name, items.length));
  }

  /**
   * Yields the numbers from 0 to `count` - 1, or in a shrunk run some of them.
   *
   * @param name unique in the run
   * @param stream the choices that the steps draw. A shrunk run starts each step at its original position, so that the
   *   removal of a step does not change the choices of the later ones
   */
  *steps(name: string, count: number, stream?: ChoiceStream): Generator<number> {
    const planned = this.planned.steps?.[name];
    const used: Record<string, number> = {};
    this.usedSteps.set(name, used);
    for (let step = 0; step < count; step++) {
      const position = planned === undefined ? (stream?.position ?? 0) : planned[step];
      if (position === undefined) continue;
      if (stream !== undefined) stream.position = position;
      used[step] = position;
      yield step;
    }
  }

  /** All items, or in a shrunk run some of them, but at least one: see `steps`. */
  some<Item>(name: string, items: readonly Item[]): readonly Item[] {
    const kept = Array.from(this.steps(name, items.length), (step) => items[step]!);
    return kept.length > 0 ? kept : items.slice(0, 1);
  }

  /** The sizes that the run has asked for, and the steps that it has started. */
  get used(): Required<InputValues> {
    return { sizes: Object.fromEntries(this.usedSizes), steps: Object.fromEntries(this.usedSteps) };
  }
}
