import { relative } from 'node:path';
import { type Command, InvalidArgumentError, Option } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always, sameRule } from '#cli/option-rules';
import { positiveInteger, repeatable, workersOption } from '#cli/options';
import { printError } from '#cli/print';
import { showProgress } from '#cli/progress/progress';
import { EDITION } from '#grader/catalogue/course';
import { testsOf } from '#grader/catalogue/suites';
import { editedPaths } from '#grader/mutants/edits';
import { readKnownKills } from '#grader/mutants/known-kills';
import { type Mutant, findMutants } from '#grader/mutants/mutants';
import { saveMutant } from '#grader/mutants/mutants-file';
import { checkWritable } from '#grader/output/write-results';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { agreesWithLabels, judge, printLabels } from '#tools/mutation-testing/check-labels';
import { missingTraces } from '#tools/mutation-testing/check-traces';
import { measureDrafts } from '#tools/mutation-testing/drafts/drafts-command';
import {
  HALVES,
  type Half,
  type PatchMutant,
  evenSample,
  halfWith,
  readMutants,
} from '#tools/mutation-testing/explanations/choose-mutants';
import { explainMutant } from '#tools/mutation-testing/explanations/explain-mutant';
import { measureExplanations } from '#tools/mutation-testing/explanations/measure-explanations';
import { printExplanation, printExplanations } from '#tools/mutation-testing/explanations/print-explanations';
import { type GradingFlags, gradeGenerated } from '#tools/mutation-testing/generated/generated-command';
import { importMutant } from '#tools/mutation-testing/import-mutant';
import type { ZooResult } from '#tools/mutation-testing/kill-mutant';
import { REPLAYS_IN_FLIGHT_MAX, changedKills, killMutants } from '#tools/mutation-testing/kill-mutants';
import { printAll, saveResults } from '#tools/mutation-testing/print-all';
import { printShrinking, printSlowest, printUse, printZoo, printZooResult } from '#tools/mutation-testing/print-zoo';
import { type Rename, rebaseZoo } from '#tools/mutation-testing/rebase-command';
import { explainedParts, selectMutants, selectSuites } from '#tools/mutation-testing/select-mutants';
import { parseShard, takeShard } from '#tools/mutation-testing/shard';

interface ZooFlags extends GradingFlags {
  readonly shrink?: boolean;
  readonly labels?: boolean;
  readonly import?: string | true;
  readonly variation?: boolean;
  readonly rebase?: boolean;
  readonly base?: string;
  readonly rename?: readonly Rename[];
  readonly resolved?: boolean;
  readonly generated?: boolean;
  readonly explanations?: boolean;
  readonly drafts?: number;
  readonly half?: Half;
  readonly patches?: string;
  readonly solution?: string;
}

export function define(command: Command): Action {
  command
    .argument('[parts...]', 'labs or parts, or production (default: all)')
    .addOption(
      new Option('--generated', 'grade the mutants that are generated from the reference of labs 1 to 6').conflicts([
        'shrink',
        'import',
        'rebase',
        'explanations',
      ]),
    )
    .option(
      '--quick',
      'replay only the test and the seed that killed each mutant before, and check the trace; with --generated: ' +
        'search with only 3 seeds of each test',
    )
    .option(
      '--shrink',
      'shrink the run that kills each mutant; print the median and maximum of events, and the mutants above ' +
        '300 events or 20 s',
    )
    .addOption(new Option('--update', 'record which test and seed killed each mutant').conflicts('quick'))
    .addOption(
      new Option(
        '--all',
        'find all tests that kill each mutant, and print how many mutants only one test kills; with ' +
          '--generated: also grade the mutants that are listed as harmless',
      ).conflicts('quick'),
    )
    .addOption(
      new Option(
        '--labels',
        'grade the mutants that have a label; check which are called unsafe, and how many tests a detail fails',
      ).conflicts(['quick', 'update', 'all', 'shrink', 'import', 'rebase', 'explanations', 'generated']),
    )
    .option('--bug <text>', 'only the mutant with this name, or else all mutants whose name contains this text')
    .option('--json <file>', 'write the results as a JSON array')
    .addOption(workersOption())
    .addOption(
      new Option(
        '--import [file]',
        "do not grade: save git diff, or the diff in a file, as the mutant named by --bug. The file's text " +
          'above the diff becomes the description',
      ).conflicts(['quick', 'update', 'all', 'shrink', 'json', 'rebase', 'explanations']),
    )
    .option('--variation', 'with --import: save a variation instead of a mutant')
    .addOption(
      new Option(
        '--rebase',
        'do not grade: carry the mutants over edits of the reference, and type-check them; exit code 3 if ' +
          'some need you',
      ).conflicts(['quick', 'update', 'all', 'shrink', 'json']),
    )
    .option(
      '--base <rev>',
      'with --rebase: the git revision at which mutants and reference still agreed (default: HEAD)',
    )
    .addOption(
      repeatable('--rename <old=new>', 'with --rebase: an identifier that was renamed in the reference', addRename),
    )
    .option(
      '--resolved',
      'with --rebase: make the mutant named by --bug from the file that you edited in .cache/rebase/',
    )
    .addOption(
      new Option('--explanations', 'measure how well the first failure of each mutant is explained').conflicts([
        'quick',
        'update',
        'all',
        'shrink',
        'rebase',
      ]),
    )
    .addOption(
      new Option('--half <name>', 'with --explanations: only this half of the mutants, by a hash of their ids').choices(
        HALVES,
      ),
    )
    .addOption(
      new Option(
        '--drafts <n>',
        'with --explanations: draw this many drafts, each with four to six mutants of one part',
      )
        .argParser(positiveInteger)
        .conflicts(['half', 'patches', 'sample', 'bug']),
    )
    .option('--sample <n>', 'only this many mutants, evenly drawn from all selected parts', positiveInteger)
    .option('--sample-seed <text>', 'with --sample or --drafts: another text draws other mutants')
    .option('--shard <K/N>', 'divide the mutants among N machines, and grade only those of machine K', parseShard)
    .option('--patches <folder>', 'with --explanations: the .patch files in this folder instead of the zoo')
    .option('--solution <PATH>', 'with --patches: the correct solution that they change (default: reference)');
  return (parts: readonly string[], flags: ZooFlags) => {
    if (flags.import !== undefined) return importDiff(parts, flags);
    if (flags.generated === true) return gradeGenerated(parts, flags);
    if (flags.rebase === true) return rebase(parts, flags);
    if (flags.drafts !== undefined) return measureDrafts(parts, flags.drafts, flags);
    return flags.explanations === true ? explain(parts, flags) : zoo(parts, flags);
  };
}

export const optionRules: OptionRules<ZooFlags> = {
  ...always('quick', 'update', 'all', 'shrink', 'bug', 'json', 'import', 'rebase', 'explanations', 'generated'),
  ...always('labels'),
  sample: withoutGrading,
  shard: withoutGrading,
  sampleSeed: ({ sample, drafts }) => (sample ?? drafts) === undefined && 'without --sample or --drafts',
  variation: (flags) => flags.import === undefined && 'without --import',
  ...sameRule(
    ['half', 'patches', 'drafts'],
    ({ explanations }: ZooFlags) => explanations !== true && 'without --explanations',
  ),
  solution: ({ patches }) => patches === undefined && 'without --patches',
  ...sameRule(
    ['base', 'rename', 'resolved'],
    ({ rebase: isRebase }: ZooFlags) => isRebase !== true && 'without --rebase',
  ),
  workers: (flags) => {
    const reason = flags.workers !== 1 && withoutGrading(flags);
    return reason && `${reason}, which runs in one process`;
  },
};

function withoutGrading(flags: ZooFlags): string | false {
  return flags.rebase === true ? 'with --rebase' : flags.import !== undefined && 'with --import';
}

/** Reads one `--rename old=new`, and adds it to those before. */
function addRename(text: string, before: readonly Rename[] = []): readonly Rename[] {
  const [, from, to] = /^([A-Za-z_$][\w$]*)=([A-Za-z_$][\w$]*)$/.exec(text) ?? [];
  if (from === undefined || to === undefined) throw new InvalidArgumentError('Expected two identifiers: old=new.');
  return [...before, [from, to]];
}

function importDiff(parts: readonly string[], { import: diff, bug, variation }: ZooFlags): ExitCode {
  if (parts.length > 0) throw new UsageError(`--import finds the part in the diff. Omit ${parts.join(' ')}.`);
  if (bug === undefined) throw new UsageError('--import needs a name for the mutant. Add --bug NAME.');
  const patchFile = diff === true ? undefined : diff;
  const mutant = importMutant({ root: PROJECT_ROOT, name: bug, patchFile, isVariation: variation });
  const lines = [
    `Saved ${mutant.id} in ${relative(PROJECT_ROOT, mutant.file)}.`,
    mutant.description === '' && `Describe it there, below the line "## ${mutant.name}".`,
    patchFile === undefined && `Undo your edit: git restore ${editedPaths(mutant.edits).join(' ')}`,
    variation !== true && `Record its kill: npx typekv zoo --bug ${mutant.id} --update`,
  ];
  process.stdout.write(`${lines.filter(Boolean).join('\n')}\n`);
  return EXIT.pass;
}

function rebase(parts: readonly string[], { bug, base, rename, resolved }: ZooFlags): ExitCode {
  showProgress('Mending and type-checking the mutants');
  return rebaseZoo(selectMutants(parts, bug, findMutants()), { base, renames: rename, isResolved: resolved === true });
}

/**
 * Grades the reference with each mutant injected. With `--update` it records which test killed each of them.
 *
 * @returns `failed` if some mutants survived or contradict their labels, `internalError` if an edit does not apply,
 *   or if `--quick` knows no test for it or finds an impossible trace
 */
async function zoo(parts: readonly string[], flags: ZooFlags): Promise<ExitCode> {
  checkWritable(flags);
  const candidates = findMutants().filter(({ label }) => flags.labels !== true || label !== undefined);
  const drawn = evenSample(selectMutants(parts, flags.bug, candidates), flags.sample, flags.sampleSeed);
  const mutants = takeShard(drawn, flags.shard);
  const results = await grade(mutants, flags);
  process.stdout.write(printSlowest(results) + printZoo(results));
  const judged = flags.labels === true ? judge(mutants, results) : [];
  if (flags.labels === true) process.stdout.write(printLabels(judged));
  if (flags.shrink === true) process.stdout.write(printShrinking(results));
  if (flags.all === true) process.stdout.write(printUse(testIds(parts), results));
  const problems = missingTraces(results);
  for (const problem of problems) printError(problem);
  const isSaved = saveResults(flags.json, results);
  // Record last, so that the results are shown even if the checkout is read-only.
  if (flags.update === true) recordKilled(results);
  else if (flags.quick !== true && flags.labels !== true) process.stdout.write(notRecorded(results));
  if (problems.length > 0 || !isSaved) return EXIT.internalError;
  return results.every((result) => result.caught) && agreesWithLabels(judged) ? EXIT.pass : EXIT.failed;
}

/** Measures the explanations of the mutants. The exit codes are those of `zoo`. */
async function explain(parts: readonly string[], flags: ZooFlags): Promise<ExitCode> {
  const { bug, half, sample, patches, solution = 'reference' } = flags;
  checkWritable(flags);
  const names = explainedParts(parts);
  const all: readonly (Mutant | PatchMutant)[] = patches === undefined ? findMutants() : readMutants(patches);
  const selected = selectMutants(names, bug, all);
  const inHalf = selected.filter((mutant) => half === undefined || halfWith(mutant) === half);
  const drawn = takeShard(evenSample(inHalf, sample, flags.sampleSeed), flags.shard);
  const results = await printAll(flags, drawn.length, printExplanation, (pool, folder) =>
    measureExplanations(drawn, explainMutant, { pool, folder, solution, isZoo: patches === undefined }),
  );
  process.stdout.write(printExplanations(results));
  if (!saveResults(flags.json, results)) return EXIT.internalError;
  return results.every((result) => result.test !== null) ? EXIT.pass : EXIT.failed;
}

function testIds(parts: readonly string[]): readonly string[] {
  return selectSuites(parts)
    .flatMap((part) => testsOf(part, EDITION))
    .map(({ id }) => id);
}

function grade(mutants: readonly Mutant[], flags: ZooFlags): Promise<readonly ZooResult[]> {
  const { quick, all = false, labels = false, shrink = false } = flags;
  const search = { known: undefined, all: all || labels, untilUnsafe: labels };
  const replay = { known: readKnownKills(), all: false, checksTraces: !shrink, inFlightMax: REPLAYS_IN_FLIGHT_MAX };
  return printAll(flags, mutants.length, printZooResult, (pool, folder) =>
    killMutants(mutants, { pool, folder, shrink, ...(quick === true ? replay : search) }),
  );
}

/**
 * Lists the mutants that were killed by another test or seed than the recorded one, so that the user remembers to
 * update the record after adding a mutant or changing a test.
 */
function notRecorded(results: readonly ZooResult[]): string {
  const news = Object.keys(changedKills(results, readKnownKills()));
  if (news.length === 0) return '';
  const names = news.map((id) => `  ${id}\n`).join('');
  return `${news.length} of them are not recorded like this. To record them, add --update:\n${names}`;
}

/**
 * Updates the record of which test and seed kill each mutant. A mutant keeps its old record if it was not graded in
 * this run, or could not be graded.
 */
function recordKilled(results: readonly ZooResult[]): void {
  const graded = new Map(results.map((result) => [`${result.part}/${result.bug}`, result]));
  // Read the mutants again, because somebody may have edited them during a long run.
  for (const mutant of findMutants()) {
    const result = graded.get(mutant.id);
    if (result === undefined || result.broken !== undefined) continue;
    const kill = result.caught ? { test: result.by[0]!, seed: result.seed } : undefined;
    if (kill?.test !== mutant.kill?.test || kill?.seed !== mutant.kill?.seed) saveMutant({ ...mutant, kill });
  }
}
