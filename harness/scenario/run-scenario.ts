import { type Choices, withMinimalLatency } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';
import { DecidedEvents } from '#harness/simulation/decisions/decided-events';
import type { Decision } from '#harness/simulation/decisions/decision';
import type { Fault } from '#harness/simulation/faults/kinds';
import type { PlayedTactic } from '#harness/simulation/faults/tactics/player';
import type { CodeSource, ModuleScope, Moment } from '#harness/simulation/code-source';
import { type RunVariation, ScenarioContext, type Timetable, type UnawaitedCall } from '#harness/scenario/context';
import { type FailureOrigin, originOf } from '#harness/scenario/failure-origin';
import type { InputValues } from '#harness/scenario/inputs';
import { PADDING } from '#harness/scenario/padding';
import { type Scenario, furtherKindsOf } from '#harness/scenario/scenario';
import { type SettingValues, drawSettings } from '#harness/scenario/settings';
import { Trace, type TraceEvent } from '#harness/trace/trace';
import { SIMULATION_ACTOR } from '#harness/trace/vocabulary';
import { type Failure, crash } from '#harness/verdict/verdict';
import { catchFailure } from '#harness/simulation/failure-from';
import type { EarlyAnswer } from '#harness/simulation/early-answers';
import type { RefusedCall } from '#harness/simulation/refused-calls';
import type { NetworkOptions } from '#harness/simulation/network/simulated-network';
import { MICROSECONDS_PER_MILLISECOND, Simulation, type SimulationOptions } from '#harness/simulation/simulation';

export interface RunOptions {
  readonly seed: number;
  readonly code: CodeSource;
  /** Keep the events of the run for a report. */
  readonly keepEvents: boolean;
  /** Whether a failing run gets `RunResult.origin`, which takes time. Default: the value of `keepEvents`. */
  readonly locatesFailure?: boolean;
  /** See `TraceOptions.keptMax`. */
  readonly keptMax?: number;
  /** See `SimulationOptions.linesFrom`, and `traceWithLines`. */
  readonly linesFrom?: number;
  /**
   * Called at the start with a function that fails the run. The caller uses it for errors that surface outside the run,
   * such as unhandled rejections.
   */
  readonly onStart?: (fail: (error: unknown) => void) => void;
  /** See `SimulationOptions.beats`. */
  readonly beats?: Record<number, number>;
  readonly variation?: RunVariation;
  /** See `ScenarioContext.onlyPath`. */
  readonly onlyPath?: readonly string[] | undefined;
  /** Replaces the choices that the seed would give, for an exploration. */
  readonly choices?: Choices;
  /** See `SimulationOptions.afterEvent`. */
  readonly afterEvent?: () => boolean;
  /** See `SimulationOptions.pace`. */
  readonly pace?: SimulationOptions['pace'];
  /** Called before the first event, so that the debugger can attach to the run. */
  readonly watch?: (context: ScenarioContext, decided: DecidedEvents) => void;
}

/** Figures that do not depend on the machine, by name, in the order in which they were recorded. */
export type FigureValues = Readonly<Record<string, number>>;

export interface RunResult {
  readonly seed: number;
  /** Why the run failed; `undefined` if it passed. */
  readonly failure: Failure | undefined;
  /** Where the run has failed. See `RunOptions.locatesFailure`. */
  readonly origin?: FailureOrigin | undefined;
  /** See `Simulation.isIdle`. */
  readonly isIdle: boolean;
  readonly events: number;
  readonly virtualMs: number;
  /** 16 hexadecimal digits: the hash of all events. */
  readonly traceHash: string;
  readonly covered: readonly string[];
  /** See `ScenarioContext.measure`. */
  readonly figures: FigureValues;
  readonly sharedObject: ScenarioContext['sharedObject'];
  readonly unawaited: readonly UnawaitedCall[];
  readonly settings: SettingValues;
  /** The random faults. Shrinking removes some of them. */
  readonly faults: readonly Fault[];
  /** The faults that the scenario injects in every run. */
  readonly scriptedFaults: readonly Fault[];
  /** The decisions that have injected or ended a fault. Other code may not reach all decisions of a replay file. */
  readonly decidedFaults: readonly Decision[];
  /** The tactics among `faults` that have begun, in this order. */
  readonly playedTactics: readonly PlayedTactic[];
  /** The scenario's description of its state; empty if the run passed. */
  readonly description: string;
  readonly trace: readonly TraceEvent[];
  /** The operations that clients executed, with their start times, in the order in which they started. */
  readonly operations: Timetable;
  /** See `Inputs.used`. */
  readonly inputs: Required<InputValues>;
  /** The number of stores. */
  readonly stores: number;
  /**
   * The solution's calls of the simulated interfaces (such as the engine) that failed, most recent first. Empty if the
   * run passed, or if its events were not kept.
   */
  readonly refused: readonly RefusedCall[];
  /**
   * The stacks of the solution's last calls of the simulated interfaces (such as the engine), most recent first. Filled
   * only if the run got stuck or crashed, and its events were kept.
   */
  readonly lastCalls: readonly string[];
  /**
   * The last request that was answered before its write had completed. `undefined` if there is none, or events were not
   * kept.
   */
  readonly earlyAnswer: EarlyAnswer | undefined;
  /**
   * The number of the last scenario part (see `ScenarioContext.part`) that started. If the run failed, this is the
   * failing part. 0 for a scenario without parts.
   */
  readonly part: number;
  /** See `ScenarioContext.failingPath`. */
  readonly failingPath?: readonly string[] | undefined;
}

/** A fast local network, in virtual microseconds. */
const DEFAULT_NETWORK: NetworkOptions = { latencyMin: 50, latencyMax: 500 };

/**
 * How many of the solution's last calls of the simulated interfaces are reported. This is enough to show that a loop
 * repeats them.
 */
const LAST_CALLS = 20;

/** The scenario's event limit. A run that exceeds it ends with the verdict `stuck`. */
export function maxEventsOf(limits: Pick<Scenario, 'maxEvents' | 'maxPaddedEvents'>, settings: SettingValues): number {
  const { maxEvents = 200_000, maxPaddedEvents } = limits;
  const isPadded = (settings[PADDING.name] ?? PADDING.default) !== PADDING.default;
  return isPadded ? (maxPaddedEvents ?? maxEvents) : maxEvents;
}

/** Runs a scenario once. The result is a function of the scenario, the code and the seed. */
export async function runScenario(scenario: Scenario, options: RunOptions): Promise<RunResult> {
  const trace = new Trace(options);
  const seeded = options.choices ?? new SeededChoices(options.seed, scenario.id);
  const decided =
    options.watch === undefined && options.variation?.decisions === undefined
      ? undefined
      : new DecidedEvents(options.variation?.decisions ?? []);
  const settings = options.variation?.settings ?? drawSettings(scenario, options.seed);
  const simulation = new Simulation({
    choices: options.variation?.minimalLatency === true ? withMinimalLatency(seeded) : seeded,
    trace,
    code: options.code,
    linesFrom: options.linesFrom,
    reporting: scenario.reporting,
    maxEvents: maxEventsOf(scenario, settings),
    maxMilliseconds: scenario.maxMilliseconds ?? 60_000,
    beats: options.beats,
    afterEvent: options.afterEvent,
    pace: options.pace,
    schedule: decided,
  });
  options.onStart?.((error) => simulation.failWith(error));
  const context: ScenarioContext = new ScenarioContext({
    simulation,
    kinds: scenario.faults,
    furtherKinds: furtherKindsOf(scenario, options.seed),
    overlooked: scenario.overlooked,
    network: scenario.network ?? DEFAULT_NETWORK,
    loadCode: (actor, isAlive) => instanceOf(options, context, actor, isAlive),
    hasPart: (folder) => options.code.hasPart?.(folder) ?? true,
    variation: { ...options.variation, settings },
    onlyPath: options.onlyPath,
    decided,
  });
  if (decided !== undefined) options.watch?.(context, decided);
  const error = await catchFailure(() => simulation.run(() => scenario.run(context)));
  const failure = error?.failure;
  if (failure !== undefined)
    simulation.record(SIMULATION_ACTOR, failure.verdict, { property: failure.property }, () => ({
      message: failure.message,
    }));
  return {
    seed: options.seed,
    failure,
    origin: error && (options.locatesFailure ?? options.keepEvents) ? originOf(error, context.runningCase) : undefined,
    isIdle: simulation.isIdle,
    events: simulation.events,
    virtualMs: simulation.now / MICROSECONDS_PER_MILLISECOND,
    traceHash: trace.digest(),
    covered: [...context.covered].sort(),
    figures: Object.fromEntries(context.figures),
    sharedObject: context.sharedObject,
    unawaited: [...context.unawaited.values()],
    settings,
    faults: context.faults,
    scriptedFaults: context.scriptedFaults,
    decidedFaults: context.decisions?.applied ?? [],
    playedTactics: context.tactics.played.filter(({ tactic }) => context.faults.includes(tactic as Fault)),
    description: failure === undefined ? '' : context.describe(),
    trace: trace.events(),
    operations: context.operations,
    inputs: context.inputs.used,
    stores: context.storesMade,
    refused: failure === undefined ? [] : ((await simulation.recentCalls?.refused()) ?? []),
    lastCalls:
      failure?.verdict === 'stuck' || failure?.verdict === 'crash'
        ? (simulation.recentCalls?.last(LAST_CALLS) ?? [])
        : [],
    earlyAnswer: failure === undefined ? undefined : simulation.earlyAnswers?.found(),
    part: context.lastPart,
    failingPath: context.failingPath,
  };
}

function instanceOf(
  { code }: RunOptions,
  context: ScenarioContext,
  actor: string,
  isAlive: () => boolean,
): ModuleScope {
  const { simulation } = context;
  // An exploration loads the code thousands of times between two events. The watchdog must not take that for a loop.
  simulation.reportProgress();
  const { changes } = simulation;
  return code.instance({
    replaceModule: changes && ((name, exports) => changes.replaceModule(actor, name, exports)),
    forbidden: (message) => simulation.fail(crash('forbidden call', message)),
    brokeClause: (what) => simulation.note(actor, 'clause', () => ({ what })),
    moment: (): Moment => ({ atMs: simulation.now / MICROSECONDS_PER_MILLISECOND, part: context.lastPart, isAlive }),
    output: simulation.output.writer((line) => simulation.record(actor, 'output', { line })),
    wantsOutput: () => !simulation.output.isCut,
  });
}
