/** Finds the mechanical changes of the solution that pass a grade. */
import { runsThatReach } from '#grader/exam/find-cases';
import { type Mutation, applyChange } from '#grader/exam/mutations';
import { sourcesOf } from '#grader/exam/source';
import type { PassedRun, Run, Trials } from '#grader/exam/trials';
import type { TrialResult } from '#grader/worker/task';
import { MISTAKE_IN_TEST } from '#harness/verdict/verdict';
import { quantity } from '#kit/quantity';
import { shown } from '#teach/labs/lab-folder';

import { changesOf } from './changes';
import type { SolutionCompiler } from './compiler';
import { type LabRunner, NO_COST_LIMIT, commandToRepeat, quote } from './lab-runner';
import type { Detail, Section } from './report';

/** A change that no test notices costs as much time as a grade. */
const CHANGES_MAX = 300;

/** After a test has noticed a change, the others still run this many seeds, which may end in an error in the test. */
const SEEDS_AFTER_FAILURE = 3;

interface Tried {
  readonly change: Mutation;
  readonly isNoticed: boolean;
  /** The messages of errors in the tests. */
  readonly errors: readonly string[];
}

export async function checkChanges(runner: LabRunner, compiler: SolutionCompiler): Promise<Section[]> {
  const { trials } = runner;
  const runs = await recordRuns(runner);
  const failed = runs.find(({ outcome }) => outcome !== 'pass');
  if (failed !== undefined) return [describeFailed(runner, failed)];
  const passed = runs.map(({ test, seed, cost, lines }) => ({ test, seed, cost, lines: new Set(lines) }));
  const program = compiler.program();
  const all = sourcesOf(trials.part, runner.folders).flatMap((source) => changesOf(source, program));
  const unreached = all.filter((change) => runsThatReach(change, passed).length === 0);
  const reached = all.filter((change) => !unreached.includes(change));
  const chosen = sample(reached);
  const results = await runner.map(['Changing the solution', 'changes'], chosen, async (change) =>
    canRun(change, compiler) ? [await tryChange(trials, change, runsThatReach(change, passed))] : [],
  );
  const tried = results.flat();
  const total = reached.length - chosen.length + tried.length;
  return [...describeErrors(tried), describeUnnoticed(tried, total), ...describeUnreached(unreached)];
}

/** A change may use a name outside of its scope. Every test would notice that, which says nothing about the tests. */
function canRun({ source, change }: Mutation, compiler: SolutionCompiler): boolean {
  return !compiler.errors(new Map([[source.path, applyChange(source.text, change)]])).some(({ isFatal }) => isFatal);
}

/** The runs of a grade, with the lines that they reach. Low seeds come first, because most changes fail at once. */
function recordRuns(runner: LabRunner): Promise<(Run & TrialResult)[]> {
  const runs = runner.simulated
    .flatMap((test) => Array.from({ length: test.seeds }, (_, i) => ({ test, seed: i + 1, hasDetails: true })))
    .sort((left, right) => left.seed - right.seed);
  return runner.map(['Finding the lines that run', 'runs'], runs, async (run) => ({
    ...run,
    ...(await runner.trials.run(run, NO_COST_LIMIT)),
  }));
}

/** With a low `--seeds`, the solution has not yet run all seeds of a grade. */
function describeFailed(runner: LabRunner, { test, seed, failure }: Run & TrialResult): Section {
  const command = commandToRepeat(runner, { kind: 'seed', testId: test.id, seed });
  const details = [{ text: `${test.id} fails on seed ${seed}:`, quoted: failure && quote(failure), command }];
  return { status: 'FAILED', summary: 'The solution does not pass the seeds of a grade:', details };
}

/** At most `CHANGES_MAX` changes, spread evenly over the code. */
function sample(changes: readonly Mutation[]): Mutation[] {
  const count = Math.min(changes.length, CHANGES_MAX);
  return Array.from({ length: count }, (_, i) => changes[Math.floor((i * changes.length) / count)]!);
}

async function tryChange(trials: Trials, change: Mutation, runs: readonly PassedRun[]): Promise<Tried> {
  const ended = new Set<Run['test']>();
  const errors: string[] = [];
  for (const run of runs) {
    if (ended.has(run.test) || (ended.size > 0 && run.seed > SEEDS_AFTER_FAILURE)) continue;
    const { outcome, failure } = await gradeRun(trials, change, run);
    if (outcome !== 'pass') ended.add(run.test);
    if (failure?.property === MISTAKE_IN_TEST) errors.push(failure.message.split('\n', 1)[0]!);
  }
  return { change, isNoticed: ended.size > 0, errors };
}

/** The limit ends endless loops early. But a grade allows a longer run, so a run without the limit then decides. */
async function gradeRun(
  trials: Trials,
  change: Mutation,
  run: PassedRun,
): Promise<Pick<TrialResult, 'outcome' | 'failure'>> {
  const trial = await trials.run({ ...run, hasDetails: true }, 10 * run.cost + 100_000, change);
  if (trial.outcome !== 'cut') return trial;
  const result = await trials.explain(run, { maxEvents: 0 }, change);
  if (result === undefined) return { outcome: 'crash' };
  return { outcome: result.explained?.verdict ?? 'pass', failure: result.explained };
}

/** Each error is shown once, with the first change that causes it. */
function describeErrors(tried: readonly Tried[]): Section[] {
  const details = [...new Set(tried.flatMap(({ errors }) => errors))].map((error) => {
    const { text, quoted = [] } = describeChange(tried.find(({ errors }) => errors.includes(error))!.change);
    return { text: `${error} It happens with this change of ${text}`, quoted };
  });
  const summary = 'A wrong solution causes an error in a test, so a student would get no verdict:';
  return details.length === 0 ? [] : [{ status: 'FAILED', summary, details }];
}

function describeUnnoticed(tried: readonly Tried[], total: number): Section {
  const details = tried.filter(({ isNoticed }) => !isNoticed).map(({ change }) => describeChange(change));
  const changes = quantity(tried.length, 'change') + (total > tried.length ? ` (a sample of ${total})` : '');
  if (details.length === 0) return { status: 'ok', summary: `The tests notice all ${changes} of the solution.` };
  const summary = `No test notices ${details.length} of ${changes} of the solution. Add a test for each that is a bug:`;
  return { status: 'advice', summary, details };
}

function describeUnreached(changes: readonly Mutation[]): Section[] {
  const lines = changes.map(({ source, change: { line } }) => {
    const code = source.text.split('\n')[line - 1]!.trim();
    return [`${shown(source.path)}:${line} never runs:`, code] as const;
  });
  const details = Array.from(new Map(lines), ([text, code]) => ({ text, quoted: [code] }));
  const summary = `No test reaches ${quantity(details.length, 'line')}:`;
  return details.length === 0 ? [] : [{ status: 'advice', summary, details }];
}

function describeChange({ source, change: { line, before, after } }: Mutation): Detail {
  const brief = (code: string): string => {
    const [first, ...rest] = code.trim().split('\n');
    return rest.length === 0 ? first! : `${first} …`;
  };
  const isRemoved = ['', '{}'].includes(after.trim());
  const quoted = [`- ${brief(before)}`, `+ ${isRemoved ? '(removed)' : brief(after)}`];
  return { text: `${shown(source.path)}:${line}:`, quoted };
}
