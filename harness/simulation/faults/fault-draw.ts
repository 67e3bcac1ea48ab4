import { type Choices, type Purpose, chooseBetween, purpose } from '#harness/simulation/choices/choices';
import type { Address } from '#harness/simulation/address';
import type { Direction, Window } from '#harness/simulation/faults/conditions';

const WHICH_STORE = purpose('faults: which store');
const SENDER = purpose('faults: which sender');
const RECEIVER = purpose('faults: which receiver');
const SIDE = purpose('faults: is it on this side');
const WHEN = purpose('faults: when');
const HOW_LONG = purpose('faults: how long');
const HOW_MUCH = purpose('faults: how much');
const HOW_LATE = purpose('faults: how late');
const PARAMETER = purpose('faults: parameter');

/** The maximum number of parameters of one fault; see `FaultDraw.parameter`. */
const PARAMETERS_MAX = 64;

/** An upper bound for the number of kinds of faults. */
const KINDS_MAX = 1_000;

/** The parameters from which the faults of a run are drawn. */
export interface FaultSpace {
  readonly stores: readonly number[];
  /** The stores that a fault of a single store can hit. Default: all. */
  readonly victims?: readonly number[];
  /** The other participants of the network: clients, the scheduler. */
  readonly others: readonly Address[];
  /** Faults start at this virtual time or later. Default: 0. */
  readonly fromMs?: number;
  /** Faults start before this virtual time. */
  readonly untilMs: number;
  /** The maximum duration of a fault, such as a store's downtime or a partition, in virtual milliseconds. */
  readonly maxDurationMs: number;
}

/**
 * Draws the random parameters of one fault. The choices are identified by the fault's kind and its index among the
 * faults of that kind.
 */
export class FaultDraw {
  constructor(
    private readonly choices: Choices,
    private readonly space: FaultSpace,
    private readonly subject: number,
    private readonly number: number,
  ) {}

  /** An integer in [`min`, `max`]. */
  between(what: Purpose, min: number, max: number): number {
    return chooseBetween(this.choices, what, this.subject, this.number, min, Math.max(min, max));
  }

  /** Draws the fault's intensity (a probability, a factor or a count): an integer in [`min`, `max`]. */
  amount(min: number, max: number): number {
    return this.between(HOW_MUCH, min, max);
  }

  /** Draws a delay: an integer in [`min`, `max`]. */
  lateness(min: number, max: number): number {
    return this.between(HOW_LATE, min, max);
  }

  /** Draws the `index`-th of several independent parameters: an integer in [`min`, `max`]. */
  parameter(index: number, min: number, max: number): number {
    return chooseBetween(this.choices, PARAMETER, this.subject, this.number * PARAMETERS_MAX + index, min, max);
  }

  /** The draws for one of several parts of the fault, such as its steps. Each part has parameters of its own. */
  part(index: number): FaultDraw {
    return new FaultDraw(this.choices, this.space, this.subject + (index + 1) * KINDS_MAX, this.number);
  }

  private one<Element>(what: Purpose, elements: readonly Element[]): Element {
    return elements[this.choices.choose(what, this.subject, this.number, elements.length)]!;
  }

  store(): number {
    return this.one(WHICH_STORE, this.space.victims ?? this.space.stores);
  }

  atMs(): number {
    const { fromMs = 0, untilMs } = this.space;
    return fromMs + this.choices.choose(WHEN, this.subject, this.number, untilMs - fromMs);
  }

  downMs(): number {
    return this.between(HOW_LONG, 1, this.space.maxDurationMs);
  }

  window(): Window {
    const { maxDurationMs } = this.space;
    const fromMs = this.atMs();
    return { fromMs, toMs: fromMs + this.between(HOW_LONG, Math.ceil(maxDurationMs / 10), maxDurationMs) };
  }

  /**
   * Draws the direction of a link fault. In about a third of the draws, one end is `any`. If there are many clients,
   * only some are candidates, so that faults hit stores often enough.
   */
  direction(): Direction {
    const { stores, others } = this.space;
    const ends = [
      ...stores,
      ...others.slice(0, stores.length),
      ...Array.from({ length: Math.ceil(stores.length / 2) }, () => 'any' as const),
    ];
    const from = this.one(SENDER, ends);
    return {
      from,
      to: this.one(
        RECEIVER,
        ends.filter((end) => end === 'any' || end !== from),
      ),
    };
  }

  /** Draws one side of a partition, with one coin flip per participant. */
  side(): readonly Address[] {
    const { stores, others } = this.space;
    return [...stores, ...others].filter((address) => this.choices.choose(SIDE, address, this.number, 2) === 0);
  }
}
