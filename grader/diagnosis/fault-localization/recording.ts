import { costSince, milestones } from '#harness/simulation/milestones';

/** When a probe was hit in a run. Times are values of the counters in `milestones`. */
export interface Hits {
  count: number;
  lastStep: number;
  /** The number of steps in which it was hit. */
  steps: number;
  lastCheck: number;
  /** The number of intervals between two checks in which it was hit. */
  checks: number;
  lastSubject: number;
}

/** A change of the solution's behaviour at one probe. See `ProbeKind`. */
export interface Switch {
  readonly probe: number;
  /** Only this hit is changed, counted from 1. Default: every hit. */
  readonly hit?: number;
}

/** The costs that `costSince` does not count, in its unit. */
const COST = { run: 1000, instance: 1500, hit: 0.5 };

/** Records the probes that one run hits until it fails, applies its switch, and ends it at its cost limit. */
export class Recording {
  /** By the id of the probe. */
  readonly hits = new Map<number, Hits>();
  /** Whether the run has exceeded its limit before it failed. */
  isCut = false;
  private readonly start = { ...milestones };
  private ownCost = COST.run;

  constructor(
    private readonly costMax: number,
    private readonly switched?: Switch,
  ) {}

  get cost(): number {
    return this.ownCost + costSince(this.start);
  }

  /** The number of checks that have passed. */
  get checks(): number {
    return milestones.checks - this.start.checks;
  }

  /** A store or node loads its own instance of the modules. */
  addInstance(): void {
    this.ownCost += COST.instance;
  }

  /** Whether the run must end. */
  isOverLimit(): boolean {
    if (this.cost <= this.costMax) return false;
    this.isCut ||= !this.hasFailed;
    return true;
  }

  /**
   * Records a hit, and returns whether it is switched.
   *
   * @throws Error if the run is over its limit. This ends the endless loops that switches cause.
   */
  hit(probe: number): boolean {
    this.ownCost += COST.hit;
    if (this.isOverLimit()) throw new Error('The run is over its limit.');
    // The description of a failure calls the solution again.
    if (this.hasFailed) return false;
    const { steps, checks, subjects } = milestones;
    let hits = this.hits.get(probe);
    if (hits === undefined) {
      hits = { count: 0, lastStep: -1, steps: 0, lastCheck: -1, checks: 0, lastSubject: -1 };
      this.hits.set(probe, hits);
    }
    hits.count++;
    if (hits.lastStep !== steps) hits.steps++;
    if (hits.lastCheck !== checks) hits.checks++;
    hits.lastStep = steps;
    hits.lastCheck = checks;
    hits.lastSubject = subjects;
    return probe === this.switched?.probe && (this.switched.hit ?? hits.count) === hits.count;
  }

  private get hasFailed(): boolean {
    return milestones.failures !== this.start.failures;
  }
}

/** The functions that instrumented code calls. A call with several probes gets the id of the first. */
export interface ProbeCalls {
  /** Returns whether the statement runs. */
  statement(probe: number): boolean;
  condition(probe: number, value: unknown): boolean;
  order(probe: number, left: number, operator: string, right: number): boolean;
  sum(probe: number, value: unknown): unknown;
}

/** @param isSwitched records the hit of a probe */
export function probeCalls(isSwitched: (probe: number) => boolean): ProbeCalls {
  const condition = (probe: number, value: unknown): boolean => (value ? !isSwitched(probe) : isSwitched(probe + 1));
  return {
    statement: (probe) => !isSwitched(probe),
    condition,
    order(probe, left, operator, right) {
      const result = condition(probe, compare(left, operator, right));
      return left === right && isSwitched(probe + 2) ? !result : result;
    },
    sum(probe, value) {
      if (typeof value !== 'number' && typeof value !== 'bigint') return value;
      const change = Number(isSwitched(probe)) - Number(isSwitched(probe + 1));
      if (change === 0) return value;
      return typeof value === 'number' ? value + change : value + BigInt(change);
    },
  };
}

function compare(left: number, operator: string, right: number): boolean {
  if (operator === '<') return left < right;
  if (operator === '<=') return left <= right;
  return operator === '>' ? left > right : left >= right;
}
