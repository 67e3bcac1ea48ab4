import type { Command } from 'commander';

import { type MadeFolders, courseFor, fromCheckout, fromTeach, requireCheckout, requireTeach } from '#cli/checkout';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { assumeOption, checkoutOption, integer, solutionOption, courseOption, workersOption } from '#cli/options';
import { print, printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import {
  QUEUE_RULES,
  type QueueAddressFlags,
  addressWithPassword,
  queueOption,
  queuePasswordOption,
} from '#cli/queue-options';
import { planRound } from '#cli/soak/plan-round';
import { LocalRounds, type Rounds } from '#cli/soak/rounds';
import { warnAboutEncodings } from '#cli/warn-about-encodings';
import { EDITION } from '#grader/catalogue/course';
import { OldReports } from '#grader/output/old-reports';
import { printResults } from '#grader/output/print-results';
import { styleFor } from '#grader/output/terminal';
import { REPORTS } from '#grader/output/write-report';
import { checkWritable, writeResults } from '#grader/output/write-results';
import { runningCode } from '#grader/result-cache/running-code';
import { describeOmissions } from '#grader/run/explain/omissions';
import { applyGates } from '#grader/run/gates';
import { type PlannedTest, type Selection, select } from '#grader/run/plan/plan';
import { type Solution, findSolution, foldersFor } from '#grader/run/plan/solution';
import type { Coverage, GradeResults, TestResult } from '#grader/run/results';
import { UsageError } from '#grader/usage-error';
import { VERSION } from '#grader/version';
import type { PartFolders } from '#grader/worker/task';
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';

interface SoakFlags extends QueueAddressFlags {
  readonly part?: string;
  readonly minutes: number;
  readonly solution: string;
  readonly assume?: string;
  readonly course?: string;
  readonly seedBase: number;
  readonly workers?: number;
  readonly json?: string;
  readonly laterStubs?: boolean;
}

export function define(command: Command): Action {
  command
    .argument('[parts...]', 'labs or parts, or production')
    .option('--part <part>', 'another way to name a part')
    .option('--minutes <n>', 'how long', Number.parseFloat, 20)
    .addOption(solutionOption('labs'))
    .addOption(assumeOption())
    .addOption(courseOption())
    .addOption(
      checkoutOption(
        '--later-stubs',
        'take every file of a later part from the stubs, to test that the part needs none',
      ),
    )
    .option('--seed-base <n>', 'the first seed', integer, 1_000_000)
    .addOption(workersOption())
    .addOption(queueOption('run the seeds on the workers of this'))
    .addOption(queuePasswordOption())
    .option('--json <file>', 'write the sums of all rounds as JSON, in the format of a grade');
  return soak;
}

export const optionRules: OptionRules<SoakFlags> = {
  ...always('part', 'minutes', 'solution', 'assume', 'course', 'laterStubs', 'seedBase', 'json'),
  ...QUEUE_RULES,
  workers: ({ queue }) => queue !== undefined && 'with --queue. Give it to npx typekv worker',
};

/** The maximum delay of a timer. Node fires a timer with a longer delay immediately. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * Runs rounds of new seeds over all tests of a part. Stops after a round with a failure, or as soon as the time is
 * over. Seeds that are still running then are not counted.
 */
async function soak(named: readonly string[], flags: SoakFlags): Promise<ExitCode> {
  const given = flags.part === undefined ? named : [...named, flags.part];
  const parts = given.length === 0 && EDITION.hasOnlyOwnLabs ? EDITION.usedFolders : given;
  if (parts.length === 0) throw new UsageError('Name the part to soak, for example: npx typekv soak lab1');
  if (!(flags.minutes > 0)) throw new UsageError(`--minutes ${flags.minutes}: expected a number above 0.`);
  checkWritable(flags);
  const { whenReplaced } = runningCode();
  const course = courseFor(flags.course);
  const selection = select({ parts, assume: flags.assume }, course, course.suites);
  const suite = parts.find((name) => course.isWithoutPoints(name));
  if (suite !== undefined && (flags.queue !== undefined || flags.laterStubs === true))
    throw new UsageError(`--queue and --later-stubs are for parts. Soak ${suite} without them.`);
  if (selection.tests.length === 0) throw new UsageError(`--assume ${flags.assume}: no part is left to soak.`);
  const solution = findSolution(flags.solution, course);
  const { folders, discard } = await foldersOf(solution, selection, flags);
  warnAboutEncodings(folders);
  const oldReports = new OldReports(REPORTS, { course, solution, assumed: selection.assumed });
  const session = new SoakSession(selection, await roundsFor(solution, folders, selection, flags), oldReports, flags);
  const stopped = new Promise<ExitCode>((resolve) => {
    setTimeout(() => resolve(EXIT.pass), Math.min(flags.minutes * 60_000, TIMER_MS_MAX));
    void whenReplaced.then(() => resolve(EXIT.usage));
    const interrupt = (): void => resolve(EXIT.interrupted);
    process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  });
  print(
    `Soaking ${parts.join(', ')} with the code of ${solution.name}, ${quantity(flags.minutes, 'minute')}, seeds from ` +
      `${flags.seedBase} on …`,
  );
  const end = await Promise.race([session.runRounds(), stopped]);
  const code = await session.finish(end, solution);
  discard();
  return code;
}

async function roundsFor(
  solution: Solution,
  folders: PartFolders,
  selection: Selection,
  flags: SoakFlags,
): Promise<Rounds> {
  const { queue, workers, laterStubs = false } = flags;
  const options = { workers, loadsLaterParts: laterStubs, reportFolder: REPORTS };
  if (queue === undefined)
    return new LocalRounds(folders, { course: selection.course, solution, assumed: selection.assumed }, options);
  requireTeach('--queue');
  const url = addressWithPassword(queue, flags.queuePasswordFile);
  return fromTeach('queuedRounds')(url, { solution, folders, selection, loadsLaterParts: laterStubs });
}

/**
 * The state of a soak test, which runs the tests with batch after batch ("rounds") of new seeds: the totals of the
 * finished rounds, and the current round.
 */
class SoakSession {
  private readonly begun = process.hrtime.bigint();
  private readonly totals = new Map<string, TestResult>();
  /** The plans of the current round. */
  private plans: readonly PlannedTest[] = [];

  constructor(
    private readonly selection: Selection,
    private readonly rounds: Rounds,
    private readonly oldReports: OldReports,
    private readonly flags: SoakFlags,
  ) {}

  /** Runs one round of new seeds after another, until a test or a job fails, or no test has further seeds. */
  async runRounds(): Promise<ExitCode> {
    for (let round = 0; ; round++) {
      const plans = planRound(this.selection.tests, this.flags.seedBase, round, this.selection.course);
      if (plans.length === 0) {
        print('Each test has only one seed, so there is nothing more to run.');
        return EXIT.pass;
      }
      showProgress(`Running round ${round + 1}`);
      this.plans = plans;
      await this.rounds.run(plans);
      runningCode().abortIfReplaced();
      if (runningCode().signal.aborted) return EXIT.usage;
      this.addRound();
      process.stdout.write(
        `round ${round + 1}: ${this.sum((test) => test.seedsRun)} seeds, ${this.sum((test) => test.events)} ` +
          `events${this.hasFailed ? ', a failure' : ''}, after ${Math.round(this.seconds)} s\n`,
      );
      if (this.hasFailed) return EXIT.pointsLost;
      if (this.rounds.problems.length > 0) return EXIT.internalError;
    }
  }

  /** Shows and writes the results. @param end the exit code if no test failed */
  async finish(end: ExitCode, solution: Solution): Promise<ExitCode> {
    runningCode().abortIfReplaced();
    // Collect the results first: closing the pool aborts the running tests.
    if (!runningCode().signal.aborted) this.addRound();
    await this.rounds.close();
    runningCode().throwIfReplaced();
    const results = this.results(end === EXIT.interrupted);
    const { course, assumed } = this.selection;
    for (const test of this.totals.values()) process.stdout.write(visibleText(printCoverage(test)));
    process.stdout.write(
      printResults(results, { course, solution, assumed, typeErrors: [], ...styleFor(process.stdout) }),
    );
    for (const line of describeOmissions()) printError(line);
    const idle = this.selection.tests.filter(({ test }) => !this.totals.has(test.id)).map(({ test }) => test.id);
    if (idle.length > 0 && this.rounds.problems.length === 0)
      process.stdout.write(`The time was too short to run: ${idle.join(', ')}.\n`);
    const problems = [...this.rounds.problems, ...writeResults(results, this.flags)];
    for (const problem of problems) printError(problem);
    if (problems.length > 0) return EXIT.internalError;
    const verdicts = [...this.totals.values()].map(({ verdict }) => verdict);
    if (verdicts.some((verdict) => !['pass', 'unknown'].includes(verdict))) return EXIT.pointsLost;
    return verdicts.includes('unknown') ? EXIT.internalError : end;
  }

  private addRound(): void {
    const results = this.rounds.take();
    // If the time is over in the middle of a round, it is unknown which of a test's seeds have run.
    const isCut = ({ test, seeds }: PlannedTest): boolean =>
      results.some(({ id, verdict, seedsRun }) => id === test.id && verdict === 'pass' && seedsRun < seeds);
    const plans = this.plans.map((plan) => (isCut(plan) ? { ...plan, seeds: 0 } : plan));
    this.oldReports.update(results, plans);
    // Figures are left out: those of the reference are for the seeds of a grade, so they cannot be compared.
    for (const { figures: _, ...result } of results)
      this.totals.set(result.id, add(this.totals.get(result.id), result));
  }

  private get hasFailed(): boolean {
    return [...this.totals.values()].some(({ verdict }) => verdict !== 'pass');
  }

  private get seconds(): number {
    return Number(process.hrtime.bigint() - this.begun) / 1e9;
  }

  private sum(value: (test: TestResult) => number): number {
    return [...this.totals.values()].reduce((total, test) => total + value(test), 0);
  }

  private results(interrupted: boolean): GradeResults {
    const parts = this.selection.parts.map((part) => {
      const tests = applyGates(
        this.selection.tests.flatMap(({ test }) => (test.part === part.name ? (this.totals.get(test.id) ?? []) : [])),
      );
      const points = (value: (test: TestResult) => number): number =>
        tests.reduce((total, test) => total + value(test), 0);
      const assumed = this.selection.assumed.has(part.name);
      return {
        part: part.name,
        earned: points((test) => test.earned),
        possible: points((test) => test.points),
        assumed,
        tests,
      };
    });
    return {
      schema: 1,
      version: VERSION,
      earned: parts.reduce((total, { earned }) => total + earned, 0),
      possible: this.sum((test) => test.points),
      wallSeconds: Math.round(this.seconds * 100) / 100,
      cpuSeconds: Math.round(this.sum((test) => test.cpuSeconds)),
      cpuBudgetSeconds: null,
      interrupted,
      parts,
    };
  }
}

/**
 * The folders of the parts to test. With `--later-stubs`, they are temporary copies in which the files of all later
 * parts are replaced by stubs.
 */
async function foldersOf(
  solution: Solution,
  { course, parts, assumed }: Selection,
  { laterStubs }: SoakFlags,
): Promise<MadeFolders> {
  if (laterStubs !== true) return { folders: foldersFor(solution, parts, assumed), discard: () => undefined };
  requireCheckout('--later-stubs');
  const own = course.ownParts.find((part) => parts.includes(part));
  if (own !== undefined) throw new UsageError(`--later-stubs: ${own.name} is an own lab, so no part comes after it.`);
  const made = await fromCheckout('withLaterStubs')(solution, parts, assumed);
  process.once('exit', made.discard);
  return made;
}

function add(before: TestResult | undefined, more: TestResult): TestResult {
  if (before === undefined) return more;
  return {
    ...more,
    seedsRun: before.seedsRun + more.seedsRun,
    events: before.events + more.events,
    virtualSeconds: before.virtualSeconds + more.virtualSeconds,
    cpuSeconds: before.cpuSeconds + more.cpuSeconds,
    ...(before.coverage && more.coverage && { coverage: addCoverage(before.coverage, more.coverage) }),
  };
}

function addCoverage(before: Coverage, more: Coverage): Coverage {
  return {
    covered: [...new Set([...before.covered, ...more.covered])],
    missing: before.missing.filter((point) => more.missing.includes(point)),
  };
}

function printCoverage({ id, coverage }: TestResult): string {
  if (coverage === undefined) return '';
  const { covered, missing } = coverage;
  return [
    `\n${id} covered ${covered.length} of ${quantity(covered.length + missing.length, 'coverage point')}:`,
    ...covered.map((point) => `  covered  ${point}`),
    ...missing.map((point) => `  MISSING  ${point}`),
    '\n',
  ].join('\n');
}
