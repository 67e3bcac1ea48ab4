import type { CodeSource } from '#harness/simulation/code-source';
import type { RunVariation, Timetable } from '#harness/scenario/context';
import type { InputValues, SizeThreshold, Sizes } from '#harness/scenario/inputs';
import { PADDING } from '#harness/scenario/padding';
import { type RunOptions, type RunResult, maxEventsOf, runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import { type Fault, isTactic } from '#harness/simulation/faults/kinds';
import { STEP_COST, costSince, milestones } from '#harness/simulation/milestones';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import type { TraceEvent } from '#harness/trace/trace';

import { countEvents } from './count-events';
import { minimize } from './minimize';
import { isSameFailure } from './same-failure';
import { SizeSearch, type SizeTrials } from './size-search';
import { besideOperations, clientsOf, firstOperations, namesOf, ofClients, only, untimed } from './timetables';

export interface ShrinkOptions {
  readonly scenario: Scenario;
  readonly code: CodeSource;
  /** The run that failed. Its events are needed if it has tactics, or if it is to be shown when nothing is smaller. */
  readonly run: RunResult;
  /**
   * The shrinking budget, in simulation events. Other work of a candidate run is converted to events. It is not a time,
   * so that the shrunk run is the same on every machine. 0 disables shrinking.
   */
  readonly maxEvents: number;
  /** The variation with which the failed run was started. */
  readonly variation?: RunVariation;
  /** See `RunOptions`. */
  readonly onStart?: RunOptions['onStart'];
  readonly beats?: Record<number, number>;
}

/** A smaller run that violates the same property. Its seed and variation reproduce it. */
export interface Shrunk {
  readonly seed: number;
  readonly variation: RunVariation;
  /** The shrunk run, with its events. */
  readonly run: RunResult;
  /** The size of the shrunk run; see `countEvents`. */
  readonly events: number;
  /** Set if the shrunk run has a large input, and passes with a smaller one. */
  readonly threshold?: SizeThreshold | undefined;
  readonly runsTried: number;
  /** The part of the budget that was used. */
  readonly eventsTried: number;
}

/**
 * The fixed cost of a run, charged to the budget in events. It stands for loading the solution's code for each store.
 */
const RUN_COST = 200;

/** The maximum number of shrinking rounds. A round tries each kind of reduction once. Usually two rounds are enough. */
const MAX_ROUNDS = 4;

/** The small runs that are tried first, with their numbers of clients and of operations per client. */
const SMALL = [
  { clients: 1, operations: 0 },
  { clients: 1, operations: 4 },
  { clients: 2, operations: 8 },
  { clients: 2, operations: 32 },
  { clients: 4, operations: 64 },
] as const;

/** The number of seeds that are tried for each small run. */
const SEEDS_PER_SMALL = 4;

/** The share of the shrinking budget that may be spent on the runs in `SMALL`. */
const SMALL_SHARE = 1 / 3;

/** The share of the shrinking budget that may be spent on runs with a single tactic. */
const TACTIC_SHARE = 1 / 3;

/** When a single tactic is tried, as shares of the time at which it began in the failed run. */
const TACTIC_STARTS = [1, 0, 0.5, 0.75];

/**
 * The number of seeds that are tried for a candidate that changes the latency, the faults, the stores or the clients.
 */
const SEEDS_PER_CANDIDATE = 2;

/**
 * At first, shrinking removes operations only in large chunks. This is the number of chunks into which it divides the
 * list of operations.
 */
const PIECES_OF_FIRST_PASS = 8;

/** The part of the budget that may be spent on a scenario's inputs: at most 100 runs. */
const INPUTS_EVENTS_MAX = 20_000;

/**
 * A run from which something was removed may have this many events, even if the best run has fewer. Without a request,
 * a client may notice the failure only later, for example in its last read.
 */
const EVENTS_ALLOWED_MIN = 500;

/**
 * Searches for a smaller run that violates the same property: default settings, smaller inputs, fewer faults, fewer
 * stores, fewer operations, minimal latency.
 *
 * The search first tries small runs with a few seeds, because most bugs need only a few operations. Then it removes
 * unnecessary faults and operations from the best run. Every random choice has its own identity, so a removal leaves
 * all other choices unchanged, and most candidates fail in the same way.
 */
export async function shrink(options: ShrinkOptions): Promise<Shrunk> {
  const search = new Search(options);
  if (isTooLong(options)) return search.result();
  await search.leaveOutParts();
  // A run with large inputs is expensive, so the sizes come before all other reductions.
  await search.sizes.minimize();
  await search.keepOnlyPadding();
  await search.resetSettings();
  await search.findSmall();
  await search.isolateTactic();
  for (let round = 0; round < MAX_ROUNDS; round++) {
    const before = search.size();
    await search.round();
    if (search.size() >= before) break;
  }
  return search.result();
}

/** A run that hit its event limit is shrunk only if the budget covers at least this many such runs. */
const ENDLESS_RUNS_MIN = 4;

/**
 * Whether shrinking is too expensive. If a run failed by hitting its event limit, every candidate that fails in the
 * same way costs that many events, too.
 */
function isTooLong({ run, scenario, maxEvents }: ShrinkOptions): boolean {
  const isEndless = run.failure?.verdict === 'stuck' && run.events > maxEventsOf(scenario, run.settings);
  return isEndless && run.events * ENDLESS_RUNS_MIN > maxEvents;
}

/**
 * The tactics that had begun before the last operation of the violation, the latest first. Each is listed with several
 * starts, because alone it meets another state of the stores.
 */
function suspectedTactics({ playedTactics, failure, trace }: RunResult): Fault[] {
  const isIllegal = ({ kind, actor, data }: TraceEvent): boolean =>
    kind === 'invoke' &&
    (failure?.operations ?? []).some((each) => each.actor === actor && each.operation === data.operation);
  const beforeMs = (trace.findLast(isIllegal)?.at ?? Infinity) / MICROSECONDS_PER_MILLISECOND;
  return playedTactics
    .filter(({ atMs }) => atMs <= beforeMs)
    .reverse()
    .flatMap(({ tactic, atMs }) =>
      TACTIC_STARTS.map((share) => ({ ...tactic, atMs: Math.floor(share * atMs) }) as Fault),
    );
}

function countSteps({ inputs }: RunResult): number {
  return Object.values(inputs.steps).reduce((sum, steps) => sum + Object.keys(steps).length, 0);
}

/** Whether a run has passed the place at which `best` fails, and has reached another large input. */
function hasOtherSizes(run: RunResult, best: RunResult): boolean {
  return Object.keys(run.inputs.sizes).some((name) => !(name in best.inputs.sizes));
}

class Search {
  private best: RunResult;
  private variation: RunVariation;
  private runs = 0;
  private spent = 0;
  private spentOnInputs = 0;
  readonly sizes: SizeSearch;

  constructor(private readonly options: ShrinkOptions) {
    this.best = options.run;
    const { settings, faults, operations } = options.run;
    this.variation = { ...options.variation, settings, faults, operations };
    this.sizes = new SizeSearch(this.sizeTrials(), options.variation?.sizes);
  }

  size(): number {
    const { settings, faults, operations, stores } = this.best;
    const latency = this.variation.minimalLatency === true ? 0 : 1;
    const inputs = Object.keys(settings).length + namesOf(operations).length + countSteps(this.best);
    return faults.length + inputs + stores + latency;
  }

  /**
   * Tries to skip the parts of the scenario before the failing part. They have passed, so they are probably irrelevant.
   */
  async leaveOutParts(): Promise<void> {
    const { part } = this.best;
    if (part > 1) await this.tries({ part });
  }

  /** Gives each setting its default, unless the failure needs the drawn value. */
  async resetSettings(): Promise<void> {
    await minimize(Object.entries(this.best.settings), (kept) => this.tries({ settings: Object.fromEntries(kept) }));
  }

  /**
   * Most padded cases need no other setting. This run is not charged, because the sizes may have used up the budget,
   * and a report would then list settings that do not matter.
   */
  async keepOnlyPadding(): Promise<void> {
    const { seed, settings, events } = this.best;
    const { [PADDING.name]: amount, ...others } = settings;
    if (amount === undefined || Object.keys(others).length === 0 || this.options.maxEvents === 0) return;
    const variation = { ...this.variation, settings: { [PADDING.name]: amount } };
    const maxEvents = Math.max(EVENTS_ALLOWED_MIN, events);
    this.accept(await this.run(seed, variation, { keepEvents: false, maxEvents }), variation);
  }

  private sizeTrials(): SizeTrials {
    const withSizes = (changed: Sizes): RunVariation => {
      // Only the failing part runs. Otherwise a candidate that passes the first part would run all others.
      const part = this.best.part === 1 ? 1 : this.variation.part;
      return { ...(part && { part }), sizes: { ...this.variation.sizes, ...changed } };
    };
    return {
      sizes: () => this.best.inputs.sizes,
      hasBudget: () => this.hasBudgetForInputs(),
      fails: (changed) => this.tryInputs(withSizes(changed)),
      passes: async (changed) => {
        const variation = { ...this.variation, ...withSizes(changed) };
        const { failure } = await this.run(this.best.seed, variation, { keepEvents: false, maxEvents: Infinity });
        return failure === undefined;
      },
    };
  }

  /**
   * Tries single tactics as the only fault. Tactics play one after another, so removing one moves all later ones. A
   * tactic finds its moment again only while the clients are busy, so this comes before operations are removed.
   */
  async isolateTactic(): Promise<void> {
    const { faults, playedTactics, seed, events } = this.best;
    if (faults.length === 1 || playedTactics.length === 0) return;
    const until = this.spent + this.options.maxEvents * TACTIC_SHARE;
    for (const tactic of suspectedTactics(this.best)) {
      if (this.spent > until) break;
      // With fewer faults, the stores do more work.
      if (await this.tryRun(seed, { ...this.variation, faults: [tactic] }, 2 * events)) return;
    }
    const hasActed = (fault: Fault): boolean =>
      !isTactic(fault.kind) || playedTactics.some(({ tactic }) => tactic === fault);
    if (!faults.every(hasActed)) await this.tries({ faults: faults.filter(hasActed) }, 1);
  }

  /**
   * Tries runs with few clients and operations, either without faults or with the faults that the seed draws. The first
   * attempts omit the clients' extra actions, such as crashes (see `BESIDE_OPERATIONS`).
   */
  async findSmall(): Promise<void> {
    const { operations } = this.options.run;
    const sizes = namesOf(operations).length === 0 ? SMALL.slice(0, 1) : SMALL;
    for (const size of sizes) if (await this.tryAsSmall(firstOperations(operations, size))) return;
    for (const size of sizes) {
      const beside = besideOperations(operations, size.clients);
      if (namesOf(beside).length === 0) return;
      if (await this.tryAsSmall({ ...firstOperations(operations, size), ...beside })) return;
    }
  }

  /**
   * Runs only these operations, with as few stores as possible and minimal latency, for several seeds.
   * @returns whether one of the runs reproduced the failure
   */
  private async tryAsSmall(operations: Timetable): Promise<boolean> {
    const { run, scenario, maxEvents } = this.options;
    for (const faults of scenario.faults.length === 0 ? [[]] : [[], undefined]) {
      for (let i = 0; i < SEEDS_PER_SMALL; i++) {
        if (this.spent > maxEvents * SMALL_SHARE) return false;
        const variation = {
          part: this.variation.part,
          sizes: this.variation.sizes,
          settings: this.best.settings,
          minimalLatency: true,
          stores: 1,
          operations,
          ...(faults && { faults }),
        };
        if (await this.tryRun(run.seed + i, variation)) return true;
      }
    }
    return false;
  }

  /** Tries each kind of reduction once. Larger reductions come first, because they make the following runs cheaper. */
  async round(): Promise<void> {
    await this.tries({ minimalLatency: true });
    await this.leaveOutClients();
    await this.leaveOutOperations(PIECES_OF_FIRST_PASS);
    await minimize(this.best.faults, (faults) => this.tries({ faults }));
    await this.leaveOutStores();
    await this.leaveOutSteps();
    await this.crashAtOnce();
    await this.leaveOutOperations();
    await this.resetSettings();
  }

  private async leaveOutStores(): Promise<void> {
    // A scripted test may create its stores whatever the variation says.
    for (let stores = this.best.stores - 1; stores > 0; stores--)
      if (!(await this.tries({ stores })) || this.best.stores > stores) break;
  }

  /** Removes the steps that the failure does not need from each sequence that the scenario declares. */
  private async leaveOutSteps(): Promise<void> {
    // Run only the failing part. Otherwise a candidate without the decisive step could fail in a later part instead.
    const { part } = this.best;
    if (part > 0 && this.variation.part === undefined && countSteps(this.best) > 0) await this.tries({ part }, 1);
    for (const name of Object.keys(this.best.inputs.steps)) {
      await minimize(Object.entries(this.best.inputs.steps[name] ?? {}), (kept) =>
        this.tryInputs({ steps: { ...this.variation.steps, [name]: Object.fromEntries(kept) } }),
      );
    }
  }

  /** A crash that waits for some calls of the store needs requests that make these calls. Tries it without the wait. */
  private async crashAtOnce(): Promise<void> {
    const waits = (fault: Fault): fault is Extract<Fault, { kind: 'crash' }> =>
      fault.kind === 'crash' && fault.afterCalls > 0;
    const { faults } = this.best;
    if (!faults.some(waits)) return;
    await this.tries({ faults: faults.map((fault) => (waits(fault) ? { ...fault, afterCalls: 0 } : fault)) }, 1);
  }

  private hasBudgetForInputs(): boolean {
    return this.spentOnInputs < INPUTS_EVENTS_MAX && this.eventsLeft() > 0;
  }

  private async tryInputs(change: InputValues & Pick<RunVariation, 'part'>): Promise<boolean> {
    if (!this.hasBudgetForInputs()) return false;
    const before = this.spent;
    const fails = await this.tries(change, 1);
    this.spentOnInputs += this.spent - before;
    return fails;
  }

  private async leaveOutClients(): Promise<void> {
    const { operations } = this.best;
    await minimize(clientsOf(operations), (clients) => this.tries({ operations: ofClients(operations, clients) }));
  }

  /**
   * Removes the operations that are not needed to reproduce the failure.
   * @param pieces limits the search to chunks of at least 1/`pieces` of all operations. Default: single operations are
   *   removed, too
   */
  private async leaveOutOperations(pieces?: number): Promise<void> {
    const { operations } = this.best;
    const names = namesOf(operations);
    await minimize(
      names,
      // With thousands of operations, it would take seconds to build candidates that never run.
      async (kept) => this.eventsLeft() > 0 && this.tries({ operations: only(operations, kept) }, 1),
      pieces && Math.ceil(names.length / pieces),
    );
  }

  private async tries(change: RunVariation, seeds = SEEDS_PER_CANDIDATE): Promise<boolean> {
    const variation = { ...this.variation, ...change };
    if (await this.tryRun(this.best.seed, variation, EVENTS_ALLOWED_MIN)) return true;
    for (let i = 1; i < seeds; i++) {
      const other =
        variation.operations === undefined ? variation : { ...variation, operations: untimed(variation.operations) };
      if (await this.tryRun(this.best.seed + i, other)) return true;
    }
    return false;
  }

  /** The budget for the events of the next candidate. */
  private eventsLeft(): number {
    return this.options.maxEvents - this.spent - RUN_COST;
  }

  /**
   * Runs a candidate, and returns whether it violates the property. If so, the candidate becomes the best run.
   *
   * @param eventsAllowed the candidate may have this many events, or as many as the best run so far. At least 1,
   *   because a test that only calls functions has no events
   */
  private async tryRun(seed: number, variation: RunVariation, eventsAllowed = 1): Promise<boolean> {
    const left = this.eventsLeft();
    if (left <= 0) return false;
    const maxEvents = Math.min(Math.max(eventsAllowed, this.best.events), left);
    const start = { ...milestones };
    const run = await this.run(seed, variation, { keepEvents: false, maxEvents });
    this.runs++;
    // A scripted test can make thousands of calls and checks in a few events.
    this.spent += Math.ceil(costSince(start) / STEP_COST) + RUN_COST;
    return this.accept(run, variation);
  }

  /** Makes a run the best one if it violates the property, and returns whether it does. */
  private accept(run: RunResult, variation: RunVariation): boolean {
    if (!isSameFailure(run.failure, this.options.run.failure) || hasOtherSizes(run, this.best)) return false;
    this.best = run;
    // Pin the list of operations. Otherwise a later candidate that runs for longer would execute more operations.
    this.variation = { ...variation, faults: run.faults, operations: run.operations };
    return true;
  }

  /**
   * Runs a candidate. A run that reaches `maxEvents` is not smaller than the best run so far, so it is stopped without
   * a verdict.
   */
  private run(
    seed: number,
    variation: RunVariation,
    bounds: { keepEvents: boolean; maxEvents: number },
  ): Promise<RunResult> {
    const { scenario, code, onStart, beats } = this.options;
    let events = 0;
    const afterEvent = (): boolean => ++events >= bounds.maxEvents;
    return runScenario(scenario, { seed, code, keepEvents: bounds.keepEvents, variation, onStart, beats, afterEvent });
  }

  async result(): Promise<Shrunk> {
    const threshold = await this.sizes.findThreshold();
    const isShrunk = this.best !== this.options.run;
    const run = isShrunk
      ? await this.run(this.best.seed, this.variation, { keepEvents: true, maxEvents: Infinity })
      : this.best;
    // A report takes the amount of padding from these sizes, so it needs those that were not reduced, too.
    const sizes = this.variation.sizes && { sizes: run.inputs.sizes };
    return {
      seed: this.best.seed,
      variation: { ...this.variation, ...sizes },
      run,
      events: countEvents(run),
      threshold,
      runsTried: this.runs + 1,
      eventsTried: this.spent,
    };
  }
}
