import { chooseBetween, purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';

/** The kinds of faults, with their relative probabilities. */
const WEIGHTS = {
  /** Kills one store. */
  kill: 36,
  /** Kills the store that is the scheduler. */
  scheduler: 18,
  /** Kills two stores at the same time. */
  two: 6,
  /** Kills all stores at the same time. */
  all: 4,
  /** Pauses the process of a store for a while. */
  pause: 14,
  /** Partitions one or two stores from the others, possibly in one direction only. */
  cut: 12,
  /** Delays all messages from and to one store. */
  slow: 6,
  /** Makes the disk of a store full. */
  disk: 4,
};

export type FaultKind = keyof typeof WEIGHTS;

export const FAULT_KINDS = Object.keys(WEIGHTS) as readonly FaultKind[];

const KILLS: readonly FaultKind[] = ['kill', 'scheduler', 'two', 'all'];

/** The shortest and the longest duration of a fault, in milliseconds. */
const FAULT_MS = { min: 500, max: 3_000 };
/**
 * The shortest and the longest time before a killed store is restarted. Its startup adds a second or more of downtime.
 */
const KILLED_MS = { min: 0, max: 1_500 };

export interface Fault {
  readonly kind: FaultKind;
  /**
   * The affected stores. A `scheduler` fault hits the store that is the scheduler at that time, or this store if there
   * is none.
   */
  readonly stores: readonly number[];
  /** For a partition: the direction in which messages are blocked, as seen from the affected stores. */
  readonly direction: 'both' | 'from' | 'to';
  readonly lastsMs: number;
  /** The fault-free time after this fault, in milliseconds. */
  readonly calmMs: number;
}

export interface FaultPlanOptions {
  readonly seed: number;
  /** The number of stores. */
  readonly stores: number;
  readonly kinds: readonly FaultKind[];
}

const KIND = purpose('torture: kind of fault');
const STORE = purpose('torture: store of a fault');
const SIZE = purpose('torture: number of stores that are cut off');
const DIRECTION = purpose('torture: direction of a cut');
const DURATION = purpose('torture: duration of a fault');
const CALM = purpose('torture: time after a fault');

/** The faults of a run, in their order. Each is a pure function of the options and its number. */
export class FaultPlan {
  private readonly choices: SeededChoices;

  constructor(private readonly options: FaultPlanOptions) {
    this.choices = new SeededChoices(options.seed, 'torture');
  }

  /** @param number the 0-based index of the fault */
  fault(number: number): Fault {
    const { choices } = this;
    const kind = this.kind(number);
    const { min, max } = KILLS.includes(kind) ? KILLED_MS : FAULT_MS;
    return {
      kind,
      stores: this.stores(number, this.size(kind, number)),
      direction: (['both', 'both', 'from', 'to'] as const)[choices.choose(DIRECTION, 0, number, 4)]!,
      lastsMs: chooseBetween(choices, DURATION, 0, number, min, max),
      calmMs: chooseBetween(choices, CALM, 0, number, 100, 1_000),
    };
  }

  private kind(number: number): FaultKind {
    const { kinds } = this.options;
    const total = kinds.reduce((sum, kind) => sum + WEIGHTS[kind], 0);
    let left = this.choices.choose(KIND, 0, number, total);
    return kinds.find((kind) => (left -= WEIGHTS[kind]) < 0)!;
  }

  private size(kind: FaultKind, number: number): number {
    const { stores } = this.options;
    if (kind === 'all') return stores;
    if (kind === 'two') return Math.min(2, stores);
    return kind === 'cut' && stores > 3 ? 1 + this.choices.choose(SIZE, 0, number, 2) : 1;
  }

  private stores(number: number, size: number): number[] {
    const left = Array.from({ length: this.options.stores }, (_, i) => i + 1);
    return Array.from(
      { length: size },
      (_, i) => left.splice(this.choices.choose(STORE, i, number, left.length), 1)[0]!,
    );
  }
}
