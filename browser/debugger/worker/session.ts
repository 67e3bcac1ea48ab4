import type {
  ActingLine,
  Answer,
  DebuggedRun,
  End,
  Explained,
  Moment,
  NamedFile,
  Opened,
  Question,
  Refused,
  Searched,
  StepEvent,
} from '#cli/debug/messages';
import type { Course } from '#grader/catalogue/course';
import type { ReplayFile } from '#grader/run/plan/replay-file';
import type { ExplainTask } from '#grader/worker/task';
import { failureView } from '#harness/report/failure-view';
import { reportEvents } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import type { Step } from '#harness/report/story/story';
import type { CodeSource } from '#harness/simulation/code-source';
import { drawSettings } from '#harness/scenario/settings';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import type { Fault } from '#harness/simulation/faults/kinds';
import { combineHashes } from '#harness/trace/hash';
import { type TraceEvent, ofKind } from '#harness/trace/trace';

import { type Allowed, type DebuggedTest, allowedIn, isScripted } from './allowed-faults';
import { describeDecisions, describeNow } from './describe-decisions';
import { elect } from './elect';
import { endOf } from './end-of';
import { reportOf } from './explain';
import { watchFor } from './goals';
import { ALL_NODES, type ShownNodes, namedMoment, namedTrace, shownNodes } from './node-names';
import { linkStates, pendingEvents, withOffers } from './offers';
import { savedName, savedTest } from './saved-test';
import { search } from './search';
import { shorten } from './shorten';
import { SteppedRun, type SteppedRunOptions } from './stepped-run';
import { storeStates } from './store-states';

export interface SessionOptions
  extends
    Pick<DebuggedRun, 'seed' | 'variation' | 'folders' | 'guess'>,
    Pick<ExplainTask, 'extraTests'>,
    Pick<SteppedRunOptions, 'onStart' | 'beats'> {
  readonly course: Course;
  readonly test: DebuggedTest & { readonly title: string };
  /** The code in `folders`. */
  readonly code: CodeSource;
}

/** What the page shows about the last step, besides its trace. */
type LastStep = Pick<Moment, 'before' | 'effects'>;

const UNKNOWN_STEP: LastStep = { before: [], effects: [] };

/** Handles the page's requests about one test, one at a time. */
export class WorkerSession {
  private run: SteppedRun | undefined;
  private nodes: ShownNodes = ALL_NODES;
  /** Whether a newer request has cancelled the current one, or the user has stopped it. */
  isInterrupted: () => boolean = () => false;
  /**
   * A progress callback, called often while a request is handled. It gets the number of events that were replayed, or
   * the number of runs that a search has tried.
   */
  working: (done: number) => void = () => undefined;

  constructor(private readonly options: SessionOptions) {}

  private get course(): Course {
    return this.options.course;
  }

  async open(): Promise<Opened | Refused> {
    const { test, variation } = this.options;
    const decisions = variation.decisions ?? [];
    const run = await this.runWith(decisions, 0, 0);
    await run.runWhile(() => this.mayContinue(run));
    if (run.step === 0)
      return { kind: 'refused', message: `The run has ended before its first event. ${this.endOf(run).message}` };
    this.nodes = shownNodes(run.traceFrom(0), { isScripted: isScripted(test) });
    return {
      kind: 'opened',
      title: test.title,
      firstStep: this.nodes.firstStep,
      steps: run.step,
      end: this.endOf(run),
      decisions,
      trace: namedTrace(traceAfter(run, 0), this.nodes),
    };
  }

  async answer(question: Exclude<Question, { readonly kind: 'open' }>): Promise<Answer> {
    if (question.kind === 'search') return this.search(question);
    if (question.kind === 'explain') return this.explain(question.decisions);
    if (question.kind === 'save') return { kind: 'saved', ...(await this.save(question)) };
    if (question.kind === 'election') return this.elect(question);
    return question.kind === 'show' ? this.show(question) : this.until(question);
  }

  private mayContinue({ step }: SteppedRun): boolean {
    this.working(step);
    return !this.isInterrupted();
  }

  private async search(question: Extract<Question, { readonly kind: 'search' }>): Promise<Searched> {
    await this.endRun();
    return search({
      ...this.options,
      ...question,
      endOf: (run, decisions) => endOf(run, decisions, this.options),
      progressed: this.working,
      isInterrupted: () => this.isInterrupted(),
    });
  }

  /** Must be called before another run starts: two concurrent runs would interfere with each other. */
  private async endRun(): Promise<void> {
    await this.run?.abandon();
    this.run = undefined;
  }

  private async explain(decisions: readonly DecisionAt[]): Promise<Explained> {
    const { test, course, extraTests, folders, seed, variation, beats = [0] } = this.options;
    await this.endRun();
    const guess =
      JSON.stringify(decisions) === JSON.stringify(variation.decisions ?? []) ? this.options.guess : undefined;
    const failed = { testId: test.id, extraTests, folders, seed, variation: { ...variation, decisions }, guess };
    const report = await reportOf(failed, course, beats);

    // In the page, a step of the story leads to a position in the run.
    const steps: Step[] = [];
    const starts = report.story.steps.flatMap(({ faultIndex }) => report.faults[faultIndex ?? -1]?.fromMicros ?? []);
    const stepAt = await this.stepsAt(starts, decisions);
    for (const { event, faultIndex, ...step } of report.story.steps) {
      // The verdict can come long after the last event that matters, so it is no position to go to.
      let position = event === undefined || event === report.events.length - 1 ? undefined : report.events[event]!.step;
      if (faultIndex !== undefined) position = stepAt.get(report.faults[faultIndex]!.fromMicros);
      steps.push(position === undefined ? step : { ...step, event: position });
    }
    return { kind: 'explained', view: failureView({ ...report, story: { ...report.story, steps } }) };
  }

  /** For each of these virtual times, in microseconds: the first step at that time, or after it. */
  private async stepsAt(times: readonly number[], decisions: readonly DecisionAt[]): Promise<Map<number, number>> {
    const steps = new Map<number, number>();
    if (times.length === 0) return steps;
    const run = await this.runWith(decisions, 0, Infinity);
    for (const micros of times.toSorted((left, right) => left - right)) {
      await run.runWhile(() => run.context.simulation.now < micros);
      steps.set(micros, run.step);
    }
    return steps;
  }

  private async save({ form, decisions }: Extract<Question, { readonly kind: 'save' }>): Promise<NamedFile> {
    const { test, seed } = this.options;
    const variation = { steps: {}, settings: drawSettings(test, seed), ...this.options.variation, decisions };
    const replay: ReplayFile = { schema: 1, test: test.id, seed, variation };
    if (form === 'test') return this.saveTest(replay);
    return { name: `${savedName(replay)}.replay.json`, text: `${JSON.stringify(replay, null, 2)}\n` };
  }

  /** Generates the student's test, with only the decisions that the failure needs. */
  private async saveTest(replay: ReplayFile): Promise<NamedFile> {
    const { test, code, seed, variation, onStart, beats } = this.options;
    const failed = await this.runWith(replay.variation.decisions!, 0, Infinity);
    await failed.runWhile(() => true);
    const decisions = await shorten(test, { code, seed, variation, onStart, beats }, failed.happened, failed.result!);
    const did = await describeDecisions(await this.runWith(decisions, 0, 0), decisions, this.nodes.names);
    const shortened = { ...replay, variation: { ...replay.variation, decisions } };
    return savedTest({ replay: shortened, title: test.title, end: this.endOf(failed), did }, this.course);
  }

  private async show(question: Extract<Question, { readonly kind: 'show' }>): Promise<Moment> {
    const { step, decisions, knownSteps } = question;
    const run = await this.runWith(decisions, step, knownSteps);
    if (run.step >= step) return this.moment(run, UNKNOWN_STEP, knownSteps);
    await run.runWhile(() => run.step < step - 1 && this.mayContinue(run));
    // The run ended before the requested step. Show its last step instead, with the state before it.
    if (run.result !== undefined) return this.show({ ...question, step: run.step });

    const { names } = this.shownIn(run);
    const before = storeStates(run.context);
    const faultsBefore = run.context.active.all();
    const decision = decisions.find((one) => one.step === step);
    const decided = decision && `You have decided: ${describeNow(decision, run, names)}.`;
    run.look(true);
    await run.runWhile(() => run.step < step);
    run.look(false);
    const faults = run.context.active.all();
    const changed = (what: string, some: readonly Fault[], others: readonly Fault[]): string[] =>
      some.filter((fault) => !others.includes(fault)).map((fault) => `${what}: ${reportFault(fault, names).label}.`);
    const effects =
      decided === undefined
        ? [...changed('A fault ends', faultsBefore, faults), ...changed('A fault begins', faults, faultsBefore)]
        : [decided];
    return this.moment(run, { before, effects }, knownSteps);
  }

  private async until({
    step,
    decisions,
    knownSteps,
    goal,
  }: Extract<Question, { readonly kind: 'until' }>): Promise<Moment> {
    const run = await this.runWith(decisions, step, Math.min(step, knownSteps));
    const sought = goal.kind === 'actor' ? { ...goal, actor: this.simulatedName(goal.actor, run) } : goal;
    const isReached = watchFor(sought, run, step);
    await run.runWhile(() => !isReached() && (run.step <= step || this.mayContinue(run)));
    return this.moment(run, UNKNOWN_STEP, knownSteps);
  }

  private async elect(question: Extract<Question, { readonly kind: 'election' }>): Promise<Moment | Refused> {
    const { step, knownSteps, actor, role } = question;
    const known = question.decisions.filter((decision) => decision.step <= step);
    const run = await this.runWith(known, step + 1, Math.min(step, knownSteps));
    await run.runWhile(() => run.step < step);
    const decisions = await elect(run, known, {
      actor: this.simulatedName(actor, run),
      role,
      isInterrupted: () => this.isInterrupted(),
    });
    if (decisions === undefined)
      return {
        kind: 'refused',
        message: `${actor} does not become ${role}. Its log may be behind, or it reaches no majority.`,
      };
    return { ...this.moment(run, UNKNOWN_STEP, knownSteps), decisions };
  }

  /**
   * A run that is at or before `step`: the paused run if possible, otherwise a new one.
   * @param knownSteps the number of initial steps whose trace the page does not need
   */
  private async runWith(decisions: readonly DecisionAt[], step: number, knownSteps: number): Promise<SteppedRun> {
    const { test, code, seed, variation, onStart, beats } = this.options;
    const { run } = this;
    // Only a run that is traced from its start records the descriptions of a lab's nodes.
    const untracedSteps = test.usesLabApi === true ? 0 : knownSteps;
    const canContinue =
      run !== undefined && run.step < step && run.result === undefined && run.untracedSteps <= untracedSteps;
    if (canContinue && run.hasDecided(decisions)) {
      run.decide(decisions);
      return run;
    }
    await run?.abandon();
    this.run = new SteppedRun({ scenario: test, code, seed, variation, decisions, untracedSteps, onStart, beats });
    await this.run.runWhile(() => false);
    return this.run;
  }

  /** In another branch, a test with `typekv/lab` may create further nodes. */
  private shownIn({ context }: SteppedRun): ShownNodes {
    return { ...this.nodes, names: new Map([...context.simulation.names, ...this.nodes.names]) };
  }

  private simulatedName(shown: string, run: SteppedRun): string {
    return [...this.shownIn(run).names].find(([, name]) => name === shown)?.[0] ?? shown;
  }

  private endOf(run: SteppedRun): End {
    return endOf(run.result!, run.happened, this.options);
  }

  private moment(run: SteppedRun, lastStep: LastStep, knownSteps: number): Moment {
    const { context, decided, result, step } = run;
    const { simulation } = context;
    const { decisions, limit } = result === undefined ? allowedIn(this.options.test, context) : ENDED;
    const state = {
      pending: result === undefined ? pendingEvents(decided) : [],
      stores: storeStates(context),
      links: linkStates(context),
      offers: [{ decision: { do: 'heal' }, label: 'Heal everything' }] as const,
    };
    return namedMoment(
      {
        kind: 'moment',
        step,
        at: simulation.now,
        traceHash: combineHashes([simulation.trace.digest()]),
        trace: traceAfter(run, knownSteps),
        staleSteps: decided.staleSteps(),
        lines: linesOf(run.traceFrom(step)),
        ...lastStep,
        ...withOffers(state, decisions),
        allowed: decisions,
        limit,
        end: result && this.endOf(run),
      },
      this.shownIn(run),
    );
  }
}

const ENDED: Allowed = { decisions: new Set() };

function linesOf(events: readonly TraceEvent[]): readonly ActingLine[] {
  return ofKind(events, 'send', 'attempt', 'write', 'reader').flatMap(({ actor, kind, data }): ActingLine[] => {
    const recorded = (kind === 'reader' ? data.by : data.line) ?? '';
    // The page names a file from its solution's folder on, wherever that folder is.
    const line = recorded.replace(/^.*\/(?=(labs|reference)\/lab)/, '');
    if (line === '') return [];
    if (kind === 'send') return [{ actor, message: data.message, line }];
    if (kind === 'attempt') return [{ actor, line }];
    if (kind === 'write') return [{ actor, write: data.number, line }];
    return [{ actor, reader: data.reader, line }];
  });
}

function traceAfter(run: SteppedRun, knownSteps: number): readonly StepEvent[] {
  // Step 0 holds what was traced before the first event. Send it only if the page has not received any steps yet.
  return reportEvents(run.traceFrom(knownSteps === 0 ? 0 : knownSteps + 1)) as StepEvent[];
}
