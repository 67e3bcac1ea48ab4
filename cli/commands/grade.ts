import type { Command } from 'commander';

import { makePool } from '#grader/run/make-pool';
import { GRADE_OPTION_NAMES } from '#grader/run/plan/grade-options';
import { WarmPool } from '#grader/run/warm-pool';
import { UsageError } from '#grader/usage-error';
import type { Action } from '#cli/commands';
import type { ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { seedRule } from '#cli/grade/seed-rule';
import type * as GradePartsFile from '#cli/grade/grade-parts';
import type { GradeFlags } from '#cli/grade/grading';
import type * as InProcessFile from '#cli/in-process-pool';
import { addGradeOptions, courseOption, fileOption, integer, solutionOption, workersOption } from '#cli/options';

export function define(command: Command): Action {
  command
    .argument('[parts...]', 'labs or parts, such as lab2 or lab2b, or production (default: all but optional ones)')
    .option('--part-of <file>', 'grade the part to which this file belongs, instead of named parts')
    .addOption(fileOption())
    .addOption(solutionOption('labs'));
  addGradeOptions(command)
    .addOption(courseOption())
    .option(
      '--seed <n>',
      'run only this seed, and print its trace hash and the last 200 lines that your code has printed',
      integer,
    )
    .option('--replay <file>', 'the run in this .replay.json file, which is beside a report')
    .option('--last-failure', 'only the failing run that was last shown for this solution')
    .option('--json <file>', 'write the results as JSON')
    .option(
      '--junit <file>',
      'write the results as JUnit XML: a suite per part and a case per test, with a failure if it lost its ' +
        'points, or an error if it has no verdict',
    )
    .option(
      '--gradescope <file>',
      'write the results for Gradescope. After an unknown verdict or an interruption, the file has only the ' +
        'reason, so that Gradescope reports a failure instead of a low score',
    )
    .option('--problems', 'also print one line for each place that an editor should underline')
    .option('--report <dir>', 'folder for the reports of failures', 'reports')
    .option('--fresh', 'run all tests, even those that passed before with the same code')
    .option('--no-type-check', 'do not look for type errors and slips of JavaScript')
    .option('--watch', 'grade again when a file of the solution is saved')
    .option(
      '--in-process',
      'run one seed in this process, for a debugger, without watchdog, type check, shrinking and report; ' +
        'needs --seed, --replay or --last-failure',
    )
    .addOption(workersOption());
  return grade;
}

const CHOICES_OF_RUN = [...GRADE_OPTION_NAMES, 'partOf', 'seed', 'replay', 'course'] as const;

export const optionRules: OptionRules<GradeFlags> = {
  ...always(...GRADE_OPTION_NAMES, 'solution', 'course', 'replay', 'json', 'junit', 'gradescope', 'report'),
  ...always('fresh', 'typeCheck', 'watch', 'inProcess', 'problems'),
  file: ({ partOf, course, lastFailure, gradescope, watch }) =>
    (partOf ?? course ?? lastFailure ?? gradescope ?? watch) !== undefined &&
    'with --part-of, --course, --last-failure, --gradescope or --watch',
  partOf: (_, parts) => parts.length > 0 && 'with the name of a part',
  lastFailure: (flags, parts) =>
    (parts.length > 0 || CHOICES_OF_RUN.some((name) => flags[name] !== undefined)) &&
    'with a part, or with another option that chooses the run',
  seed: (flags) => seedRule(flags.seed, flags),
  seedBase: (flags) => seedRule(flags.seedBase, flags),
  seeds: ({ seeds, seed, replay }) =>
    seeds !== 1 && (seed ?? replay) !== undefined && 'with --seed or --replay, which run one seed',
  workers: ({ workers, inProcess }) => workers !== 1 && inProcess === true && 'with --in-process',
};

async function grade(parts: readonly string[], flags: GradeFlags): Promise<ExitCode> {
  if (flags.inProcess === true && flags.seed === undefined && flags.replay === undefined && flags.lastFailure !== true)
    throw new UsageError('--in-process runs one seed: add --seed N or --replay FILE, for example --seed 1.');
  if (flags.inProcess === true)
    return loadGrading().gradeParts(parts, flags, (last) => loadInProcessPool().inProcessPool(last?.stop()));
  // Start a worker now, so that it boots while this process loads the rest of the program and the tests.
  if (flags.watch !== true) {
    const pool = makePool(flags.workers);
    return loadGrading()
      .gradeParts(parts, flags, () => pool)
      .finally(() => pool.close());
  }
  const warm = new WarmPool(flags.workers);
  return loadGrading()
    .gradeParts(parts, flags, () => warm.nextRound())
    .finally(() => warm.close());
}

/** Loads the grading code lazily, so that the first worker can start before it. */
function loadGrading(): typeof GradePartsFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require('#cli/grade/grade-parts') as typeof GradePartsFile;
}

/**
 * Loads the in-process pool lazily, because it imports the whole simulation and is needed only for grading under a
 * JavaScript debugger.
 */
function loadInProcessPool(): typeof InProcessFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require('#cli/in-process-pool') as typeof InProcessFile;
}
