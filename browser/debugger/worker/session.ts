import type {
  ActingLine,
  Answer,
  End,
  Explained,
  Goal,
  Moment,
  NamedFile,
  Opened,
  Question,
  Refused,
  Saved,
  Searched,
  StepEvent,
  StoreState,
} from '#cli/debug/messages';
import type { Course } from '#grader/catalogue/course';
import type { NodeNames } from '#harness/trace/renamed';
import { optionsToFind } from '#grader/catalogue/extra-tests';
import type { ReplayFile } from '#grader/run/plan/replay-file';
import { reportEvents } from '#harness/report/report-events';
import type { CodeSource } from '#harness/simulation/code-source';
import type { RunVariation } from '#harness/scenario/context';
import { drawSettings } from '#harness/scenario/settings';
import type { RunResult } from '#harness/scenario/run-scenario';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { combineHashes } from '#harness/trace/hash';
import { type TraceEvent, ofKind } from '#harness/trace/trace';
import { describeDecisions } from './describe-decisions';
import { elect } from './elect';
import { type DebuggedTest, endOf } from './end-of';
import { explain } from './explain';
import { namedEvent, namedMoment } from './node-names';
import { linkStates, pendingEvents } from './offers';
import { savedTest } from './saved-test';
import { search } from './search';
import { shorten } from './shorten';
import { SteppedRun, type SteppedRunOptions } from './stepped-run';
import { storeStates } from './store-states';
import { unexpectedFaults } from './unexpected-faults';

export interface SessionOptions {
  readonly course: Course;
  readonly test: DebuggedTest & { readonly title: string };
  readonly code: CodeSource;
  readonly seed: number;
  readonly variation: RunVariation;
  /** The folders of the solution. */
  readonly solution?: readonly string[];
  readonly onStart?: SteppedRunOptions['onStart'];
}

function nothingToDecide(id: string, end: End, course: Course): string {
  // A free run (stores and clients without a test script) is not graded, so the message must not suggest `grade`. If
  // such a run has no events, it failed at its start. So did a test whose code does not load, or throws.
  if (id.includes('/free-run-') || end.verdict === 'crash' || end.verdict === 'unknown')
    return `The run failed before its first event: ${end.message}`;
  const [part, name] = id.split('/');
  const options = optionsToFind(id, course) ?? [];
  const command = ['npx typekv grade', part, '--test', name, ...options, '--seed 1 --in-process'];
  return (
    'This test only calls functions of the solution, so there is nothing to decide. ' +
    'If it fails, its report shows each call. ' +
    `To stop in your code, set a breakpoint, and run: ${command.join(' ')}`
  );
}

/** Handles the page's requests about one test, one at a time. */
export class WorkerSession {
  private run: SteppedRun | undefined;
  /** The names of the nodes in the last answer. The page uses them in its requests. */
  private shownNames: NodeNames = new Map();
  /** Whether a newer request has cancelled the current one. */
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
    if (run.step === 0) return { kind: 'refused', message: nothingToDecide(test.id, this.endOf(run), this.course) };
    const names = run.context.simulation.names;
    return {
      kind: 'opened',
      title: test.title,
      steps: run.step,
      end: this.endOf(run),
      decisions,
      trace: traceAfter(run, 0).map((event) => namedEvent(event, names)),
    };
  }

  async answer(question: Exclude<Question, { readonly kind: 'open' }>): Promise<Answer> {
    if (question.kind === 'search') return this.search(question);
    if (question.kind === 'explain') return this.explain(question.decisions);
    if (question.kind === 'save') return this.save(question.decisions);
    if (question.kind === 'election') return this.elect(question);
    return question.kind === 'show' ? this.show(question) : this.until(question);
  }

  private mayContinue({ step }: SteppedRun): boolean {
    this.working(step);
    return !this.isInterrupted();
  }

  private async search(question: Extract<Question, { readonly kind: 'search' }>): Promise<Searched> {
    // End the previous run first: two concurrent runs would interfere with each other.
    await this.run?.abandon();
    this.run = undefined;
    return search({
      ...this.options,
      ...question,
      progressed: this.working,
      isInterrupted: () => this.isInterrupted(),
    });
  }

  private async explain(decisions: readonly DecisionAt[]): Promise<Explained> {
    const { test, code, seed, variation, onStart } = this.options;
    await this.run?.abandon();
    const options = { scenario: test, code, seed, variation, decisions, onStart };
    const run = (this.run = new SteppedRun({ ...options, untracedSteps: 0, keepEvents: true }));
    await run.runWhile(() => true);
    return explain(run, this.endOf(run), { ...this.options, course: this.course });
  }

  private async save(decisions: readonly DecisionAt[]): Promise<Saved> {
    const { test, seed } = this.options;
    const variation = { steps: {}, settings: drawSettings(test, seed), ...this.options.variation, decisions };
    const replay: ReplayFile = { schema: 1, test: test.id, seed, variation };
    const saved = {
      name: `${test.id.replace('/', '-')}-debugged.replay.json`,
      text: `${JSON.stringify(replay, null, 2)}\n`,
    };
    const run = await this.runWith(decisions, 0, Infinity);
    await run.runWhile(() => true);
    const end = this.endOf(run);
    // Generate no test for a passing run: it would not fail on the bug. The test would also not find a graded test
    // that needs an option such as `--course`.
    if (end.verdict === 'pass' || optionsToFind(test.id, this.course)?.length !== 0)
      return { kind: 'saved', replay: saved };
    return { kind: 'saved', replay: saved, test: await this.saveTest(replay, end, run.result!) };
  }

  /** Generates the student's test, with only the decisions that the failure needs. */
  private async saveTest(replay: ReplayFile, end: End, failed: RunResult): Promise<NamedFile> {
    const { test, code, seed, variation, onStart } = this.options;
    const decisions = await shorten(test, { code, seed, variation, onStart }, replay.variation.decisions!, failed);
    const run = await this.runWith(decisions, 0, 0);
    const did = await describeDecisions(run, decisions);
    const shortened = { ...replay, variation: { ...replay.variation, decisions } };
    return savedTest({ replay: shortened, title: test.title, end, did }, this.course);
  }

  private async show(question: Extract<Question, { readonly kind: 'show' }>): Promise<Moment> {
    const { step, decisions, knownSteps } = question;
    const run = await this.runWith(decisions, step, knownSteps);
    let before: readonly StoreState[] = [];
    if (run.step < step) {
      await run.runWhile(() => run.step < step - 1 && this.mayContinue(run));
      // The run ended before the requested step. Show its last step instead, with the state before it.
      if (run.result !== undefined) return this.show({ ...question, step: run.step });
      before = storeStates(run.context);
      run.look(true);
      await run.runWhile(() => run.step < step);
      run.look(false);
    }
    return this.moment(run, before, knownSteps);
  }

  private async until({
    step,
    decisions,
    knownSteps,
    goal,
  }: Extract<Question, { readonly kind: 'until' }>): Promise<Moment> {
    const run = await this.runWith(decisions, step, Math.min(step, knownSteps));
    const sought = goal.kind === 'actor' ? { ...goal, actor: this.simulatedName(goal.actor) } : goal;
    let requests: readonly string[] = [];
    await run.runWhile(() => {
      const before = requests;
      if (goal.kind === 'request' && run.step >= step) requests = requestsIn(run);
      if (run.step <= step) return true;
      const isReached = requests.some((name) => !before.includes(name)) || hasHappened(sought, run.traceOf(run.step));
      return !isReached && this.mayContinue(run);
    });
    return this.moment(run, [], knownSteps);
  }

  private async elect(question: Extract<Question, { readonly kind: 'election' }>): Promise<Moment | Refused> {
    const { step, knownSteps, actor, role } = question;
    const known = question.decisions.filter((decision) => decision.step <= step);
    const run = await this.runWith(known, step + 1, Math.min(step, knownSteps));
    await run.runWhile(() => run.step < step);
    const decisions = await elect(run, known, {
      actor: this.simulatedName(actor),
      role,
      isInterrupted: () => this.isInterrupted(),
    });
    if (decisions === undefined)
      return {
        kind: 'refused',
        message: `${actor} does not become ${role}. Its log may be behind, or it reaches no majority.`,
      };
    return { ...this.moment(run, [], knownSteps), decisions };
  }

  /**
   * A run that is at or before `step`: the paused run if possible, otherwise a new one.
   * @param knownSteps the number of initial steps whose trace the page does not need
   */
  private async runWith(decisions: readonly DecisionAt[], step: number, knownSteps: number): Promise<SteppedRun> {
    const { test, code, seed, variation, onStart } = this.options;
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
    this.run = new SteppedRun({ scenario: test, code, seed, variation, decisions, untracedSteps, onStart });
    await this.run.runWhile(() => false);
    return this.run;
  }

  private simulatedName(shown: string): string {
    return [...this.shownNames].find(([, name]) => name === shown)?.[0] ?? shown;
  }

  /** How the run ended. If it failed after faults that the test does not expect, the message says so. */
  private endOf(run: SteppedRun): End {
    const { test, solution } = this.options;
    const end = endOf(test, run.result!, solution);
    const doubt = end.verdict === 'pass' ? undefined : unexpectedFaults(run.happened, test.faults);
    return doubt === undefined ? end : { ...end, message: `${end.message}\n${doubt}` };
  }

  private moment(run: SteppedRun, before: readonly StoreState[], knownSteps: number): Moment {
    const { context, decided, result, step } = run;
    const { simulation } = context;
    this.shownNames = run.context.simulation.names;
    return namedMoment({
      kind: 'moment',
      names: this.shownNames,
      step,
      at: simulation.now,
      traceHash: combineHashes([simulation.trace.digest()]),
      trace: traceAfter(run, knownSteps),
      lines: linesOf(run.traceOf(step)),
      pending: result === undefined ? pendingEvents(decided) : [],
      stores: storeStates(context),
      before,
      links: linkStates(context),
      offers: result === undefined ? [{ decision: { do: 'heal' }, label: 'Heal everything' }] : [],
      end: result && this.endOf(run),
    });
  }
}

/** The clients that can send their next request. */
function requestsIn({ decided }: SteppedRun): readonly string[] {
  return decided.channels().flatMap(({ name, subject }) => (subject.kind === 'request' ? [name] : []));
}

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
  const trace: StepEvent[] = [];
  // Step 0 holds what was traced before the first event. Send it only if the page has not received any steps yet.
  for (let step = knownSteps === 0 ? 0 : knownSteps + 1; step <= run.step; step++)
    for (const event of reportEvents(run.traceOf(step))) trace.push({ ...event, step });
  return trace;
}

/**
 * The kinds of events that do not count as something happening to a store: routine timers, log lines, and state
 * changes, which other events explain.
 */
const QUIET: ReadonlySet<string> = new Set(['timer', 'state', 'log']);

/**
 * Whether the events of one step reach a goal. Two goals are not detected here: the end of the run, which stops the run
 * anyway, and a waiting client request, which does not appear in the trace.
 */
function hasHappened(goal: Goal, events: readonly TraceEvent[]): boolean {
  switch (goal.kind) {
    case 'actor':
      return events.some(({ actor, kind }) => actor === goal.actor && !QUIET.has(kind));
    case 'leader':
      return events.some(({ kind, data }) => kind === 'status' && data.role === 'leader');
    case 'message':
      return events.some(({ kind, data }) => (kind === 'receive' || kind === 'drop') && data.message === goal.message);
    case 'answer':
      return events.some(({ kind }) => kind === 'return');
    case 'request':
    case 'end':
      return false;
  }
}
