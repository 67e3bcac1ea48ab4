/** Grades the stubs and the author's mutants. Both are written as folders, so that `grade` can show their failures. */
import { existsSync } from 'node:fs';
import { basename, join, relative } from 'node:path';

import { type CoursePart, withEarlierParts } from '#grader/catalogue/course-part';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import type { TestRun } from '#grader/run/test-run';
import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import { copyFiles } from '#server/system/files';
import { isForeign, listNames } from '#server/system/list-files';
import { shown } from '#teach/labs/lab-folder';
import { MUTANTS_FOLDER } from '#teach/labs/solution-imports';

import type { CompileError, SolutionCompiler } from './compiler';
import { type LabRunner, commandToShow, describeFailure, outputFolder, quote, writeOutput } from './lab-runner';
import { readMutant } from './mutant-file';
import { type Detail, type Section, sectionOf } from './report';

const MUTANT_ENDING = /(?<=.)\.ya?ml$/;

const QUOTES_ADVICE =
  "YAML removes the quotes around a whole value. To keep them, write 'replace: |' and the code on the next line.";

/** Returns the folder of the stubs. Those of the own labs that the lab needs are written beside it. */
export function writeStubs(lab: OwnLabSource, part: CoursePart): string {
  for (const each of withEarlierParts([part]).filter(({ isOwnLab }) => isOwnLab === true))
    for (const [path, text] of each.hintedSources()) writeOutput(lab, join('stubs', each.name, path), text);
  return join(outputFolder(lab), 'stubs', lab.name);
}

export async function checkStubs(runner: LabRunner, stubs: string): Promise<Section> {
  const runs = await runner.grade('Grading the stubs', stubs);
  const isWithheld = runs.some((run) => run.test.gate === true && isLost(run));
  const earning = runs.filter((run) => run.verdict() === 'pass' && run.test.points > 0);
  const mistakes = [
    ...earning
      .filter(({ test }) => !isWithheld || test.gate === true)
      .map(({ test }) => ({
        text: `${test.origin!.place() ?? shown(runner.lab.tests)}: the stubs pass ${test.id}.`,
      })),
    ...runs.filter((run) => run.verdict() === 'unknown').map((run) => describeFailure(runner, run, stubs)),
  ];
  return sectionOf(mistakes, { ok: 'The stubs earn nothing.', failed: 'The stubs must fail and earn nothing:' });
}

function isLost(run: TestRun): boolean {
  return run.verdict() !== 'pass' && run.verdict() !== 'unknown';
}

interface Outcome {
  /** `ok` if the mutant is killed. */
  readonly status: Section['status'];
  readonly detail: Detail;
}

export async function checkMutants(runner: LabRunner, compiler: SolutionCompiler): Promise<Section[]> {
  const folder = join(runner.lab.folder, MUTANTS_FOLDER);
  const names = existsSync(folder) ? listNames(folder).filter((name) => !isForeign(name)) : [];
  const outcomes: Outcome[] = [];
  for (const name of names.toSorted()) outcomes.push(await tryMutant(runner, compiler, join(folder, name)));
  const section = (status: Section['status'], summary: (count: string) => string): Section[] => {
    const details = outcomes.filter((outcome) => outcome.status === status).map(({ detail }) => detail);
    return details.length === 0 ? [] : [{ status, summary: summary(quantity(details.length, 'mutant')), details }];
  };
  return [
    ...section('ok', (count) => `The tests kill ${count}:`),
    ...section('advice', (count) => `Only an exception ends ${count}, and a type error may be its cause:`),
    ...section('FAILED', (count) => `The tests do not kill ${count}:`),
  ];
}

async function tryMutant(runner: LabRunner, compiler: SolutionCompiler, file: string): Promise<Outcome> {
  let texts: ReadonlyMap<string, string>;
  try {
    if (!MUTANT_ENDING.test(basename(file)))
      throw new UsageError(`${shown(file)}: a mutant is a file NAME.yml with edits of the solution. Move this one.`);
    texts = readMutant(file, runner.lab.solution);
  } catch (error) {
    if (error instanceof UsageError) return { status: 'FAILED', detail: { text: error.message } };
    throw error;
  }
  const errors = compiler.errors(texts);
  const fatal = errors.find(({ isFatal }) => isFatal);
  if (fatal === undefined) return gradeMutant(runner, file, writeMutant(runner.lab, file, texts), errors[0]);
  const text = `${shown(file)}:1: the changed code does not compile. ${QUOTES_ADVICE}`;
  return { status: 'FAILED', detail: { text, quoted: [fatal.text] } };
}

/** @param typeError often harmless: without a check, a value may be `undefined`, or a comparison may always be false */
async function gradeMutant(
  runner: LabRunner,
  file: string,
  folder: string,
  typeError?: CompileError,
): Promise<Outcome> {
  const runs = await runner.grade(`Grading ${basename(file)}`, folder);
  const wrong = (text: string, run?: TestRun): Outcome => {
    const evidence = run && {
      quoted: quote(run.smallestFailure!.failure),
      command: commandToShow(runner, run, folder),
    };
    return { status: 'FAILED', detail: { text: `${shown(file)}:1: ${text}`, ...evidence } };
  };
  const unloaded = runs.find((run) => run.smallestFailure?.failure.property === 'does not load');
  if (unloaded !== undefined) return wrong('the changed code does not load:', unloaded);
  const undecided = runs.find((run) => run.verdict() === 'unknown');
  if (undecided !== undefined) return wrong(`${undecided.test.id} has no verdict:`, undecided);
  const lost = runs.filter((run) => isLost(run) && (run.test.points > 0 || run.test.gate === true));
  if (lost.length === 0) return wrong('it earns all points. Add a test, or give a test more seeds.');
  const killer = lost.find((run) => typeError === undefined || run.smallestFailure!.failure.property !== 'exception');
  const run = killer ?? lost[0]!;
  const command = commandToShow(runner, run, folder);
  if (killer === undefined)
    return { status: 'advice', detail: { text: `${shown(file)}:1:`, quoted: [typeError!.text], command } };
  // The public tests come first, so a hidden one is the only kind that kills the mutant.
  const which = run.test.origin?.isHidden === true ? 'no public test, but ' : '';
  const text = `${basename(file)} fails ${which}${run.test.id} (${run.smallestFailure!.failure.property}):`;
  return { status: 'ok', detail: { text, command } };
}

/** Writes a copy of the solution with the mutant's texts, and returns its folder. */
function writeMutant(lab: OwnLabSource, file: string, texts: ReadonlyMap<string, string>): string {
  const path = join(MUTANTS_FOLDER, basename(file).replace(MUTANT_ENDING, ''), lab.name);
  copyFiles(lab.solution, join(outputFolder(lab), path));
  for (const [changed, text] of texts) writeOutput(lab, join(path, relative(lab.solution, changed)), text);
  return join(outputFolder(lab), path);
}
