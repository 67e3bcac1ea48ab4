/** `zoo --explanations --drafts`: measures how well a grade explains code with several mistakes. */
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { print, printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { asJson, checkWritable, writeFile } from '#grader/output/write-results';
import { UsageError } from '#grader/usage-error';

import { measureExplanations } from '../explanations/measure-explanations';
import type { GradingFlags } from '../generated/generated-command';
import { printAll } from '../print-all';
import { explainedParts, selectSuites } from '../select-mutants';
import { takeShard } from '../shard';
import { drawDrafts } from './draw-drafts';
import { type DraftResult, type JudgedFailure, explainDraft, scriptedTests } from './explain-draft';

interface Measure {
  readonly title: string;
  /** The least share of the outcomes that must be true, in percent. */
  readonly percentMin: number;
  outcomes(draft: DraftResult): readonly boolean[];
}

const marksCause = ({ mark }: JudgedFailure): boolean => mark === 'cause';
const firstIsCause = ({ firstClause }: JudgedFailure): boolean => firstClause === 'cause';

const MEASURES: readonly Measure[] = [
  {
    title: 'marks that are a cause',
    percentMin: 95,
    outcomes: ({ failures }) => failures.filter(({ mark }) => mark !== 'no mark').map(marksCause),
  },
  { title: 'failing runs that mark a cause', percentMin: 83, outcomes: ({ failures }) => failures.map(marksCause) },
  { title: '  if the first clause were marked', percentMin: 0, outcomes: ({ failures }) => failures.map(firstIsCause) },
  {
    title: 'shown failures that mark a cause',
    percentMin: 80,
    outcomes: ({ failures }) => failures.slice(0, 1).map(marksCause),
  },
  {
    title: '  if the first clause were marked',
    percentMin: 0,
    outcomes: ({ failures }) => failures.slice(0, 1).map(firstIsCause),
  },
  {
    title: 'marks and listed functions with a mutant',
    percentMin: 99,
    outcomes: ({ failures, listed }) => [
      ...failures.filter(({ mark }) => mark !== 'no mark').map(({ mark }) => mark !== 'no mutant'),
      ...listed.map(({ hasMutant }) => hasMutant),
    ],
  },
  {
    title: 'mutants whose function is named',
    percentMin: 75,
    outcomes: ({ mutants }) => mutants.map(({ isNamed }) => isNamed),
  },
];

/** @returns `failed` if all drafts together miss the goal of a measure */
export async function measureDrafts(names: readonly string[], count: number, flags: GradingFlags): Promise<ExitCode> {
  checkWritable(flags);
  const parts = selectSuites(explainedParts(names)).filter(({ name }) => scriptedTests(name).length > 0);
  if (parts.length === 0) throw new UsageError('Drafts are graded with scripted tests, and these parts have none.');
  showProgress('Drawing the drafts');
  const drafts = takeShard(drawDrafts(parts, count, flags.sampleSeed ?? ''), flags.shard);
  const results = await printAll(flags, drafts.length, printDraft, (pool, folder) =>
    measureExplanations(drafts, explainDraft, { pool, folder, solution: 'reference', isZoo: false }),
  );

  const graded = new Set(results.map(({ part }) => part));
  for (const part of graded)
    printMeasures(
      part,
      results.filter((each) => each.part === part),
    );
  if (graded.size > 1) printMeasures('All parts', results);
  const missed = MEASURES.filter((measure) => countOutcomes(measure, results).percent < measure.percentMin);
  for (const { title, percentMin } of missed) print(`Below the goal of ${percentMin} %: ${title}`);

  const problems = writeFile('json', flags.json, () => asJson(results));
  for (const problem of problems) printError(problem);
  if (problems.length > 0) return EXIT.internalError;
  return missed.length === 0 ? EXIT.pass : EXIT.failed;
}

function printDraft({ id, failures, listed }: DraftResult): string {
  const wrong = failures.filter((failure) => !marksCause(failure));
  return [
    `${id}: a cause is marked in ${failures.length - wrong.length} of ${failures.length} failing runs`,
    ...wrong.map(({ test, mark, function: name }) => `  ${test}: ${mark}${name === null ? '' : ` in ${name}`}`),
    ...listed.filter(({ hasMutant }) => !hasMutant).map((each) => `  the list: no mutant in ${each.function}`),
    '',
  ].join('\n');
}

function printMeasures(heading: string, results: readonly DraftResult[]): void {
  print(`\n${heading}`);
  for (const measure of MEASURES) {
    const { count, total, percent } = countOutcomes(measure, results);
    print(`  ${measure.title}: ${count} of ${total} (${percent.toFixed(1)} %)`);
  }
}

function countOutcomes(
  measure: Measure,
  results: readonly DraftResult[],
): Record<'count' | 'total' | 'percent', number> {
  const outcomes = results.flatMap((result) => measure.outcomes(result));
  const count = outcomes.filter(Boolean).length;
  return { count, total: outcomes.length, percent: (100 * count) / Math.max(1, outcomes.length) };
}
