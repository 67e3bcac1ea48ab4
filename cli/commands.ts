import type { Command } from 'commander';

import { pagePaths } from '#grader/output/page-path';
import { IS_INSTALLED } from '#grader/root';

import type { ExitCode } from './exit-codes';
import type { OptionRule } from './option-rules';

/**
 * All commands, in the order of the help: name and description. The command NAME is in the file `commands/NAME.ts` of
 * `cli/`, `teach/` or `tools/`, so a new command is one new file and one line here.
 */
const ALL: Readonly<Record<string, string>> = {
  init: 'Make a project of your own, with TypeKV as a package.',
  docs: 'Open the pages of the course in a browser.',
  grade: 'Grade a solution: all labs, one lab (lab2), or one part (lab2b).',
  next: 'Show the one test to work on now, with its hint.',
  debug: 'Decide yourself what happens next in a run, and go back in time.',
  soak: 'Run new seeds of a part until a test fails or the time is over.',
  update: 'Bring a newer TypeKV into your project, and keep your code.',
  parts: 'List the parts of the course.',
  serve: 'Serve the raw requests of lab1 over gRPC.',
  cluster: 'Run stores as processes on this machine, on disk; show and change a cluster that runs.',
  kv: 'Read and write the data of a running cluster.',
  changefeed: 'Print what transactions change in a running cluster, or copy it into another one.',
  sql: 'Serve SQL to clients of MySQL and MariaDB, over a running cluster.',
  torture: 'Run a cluster under load, kill its processes, and check that no data are lost.',
  bench: IS_INSTALLED
    ? 'Compare the speed of your engine of lab7a with that of LevelDB.'
    : 'Measure the figures of docs/performance.md.',
  class: 'Grade the submissions of a whole class.',
  worker: 'Grade submissions for a class that runs on several machines.',
  pack: 'Write TypeKV as a package for a class, with or without solutions.',
  gradescope: 'Write the archive with which Gradescope grades submissions.',
  zoo: 'Inject known bugs (mutants) into the reference, and report which graded test kills each.',
  figures: 'Record the figures of the reference, which a grade prints beside those of a student.',
  stubs: 'Generate labs/ from reference/.',
  proto: 'Generate the code of the wire messages and services.',
};

/** The commands for instructors. The npm package for students does not include their files. */
const INSTRUCTOR_COMMANDS = ['class', 'worker', 'pack', 'gradescope'];
const OF_DEVELOPERS = ['zoo', 'figures', 'stubs', 'proto'];
const OF_CHECKOUTS = [...INSTRUCTOR_COMMANDS, ...OF_DEVELOPERS];
const OF_OPERATORS = ['serve', 'cluster', 'kv', 'changefeed', 'sql', 'torture', 'bench'];

/** The heading under which the help lists a command. */
export function helpHeading(name: string): string {
  if (INSTRUCTOR_COMMANDS.includes(name)) return 'Commands for instructors:';
  if (OF_DEVELOPERS.includes(name)) return 'Commands for contributors:';
  return OF_OPERATORS.includes(name) ? 'Commands for running the database:' : 'Commands for students:';
}

/** The commands of a checkout, or of a project in which TypeKV is a package: name and description. */
export function commandsIn(place: 'checkout' | 'project'): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(ALL).filter(([name]) => place === 'checkout' || !OF_CHECKOUTS.includes(name)),
  );
}

const PLACE: 'checkout' | 'project' = IS_INSTALLED ? 'project' : 'checkout';

/** The commands that can run here. */
export const COMMANDS = commandsIn(PLACE);

/** Explains why a checkout-only command is not available in a project. `undefined` if `name` is not such a command. */
export function whyNotInProject(name: string): string | undefined {
  if (INSTRUCTOR_COMMANDS.includes(name))
    return (
      `${name} is for instructors, in a checkout of TypeKV; to hand in your work, read: ` +
      `${pagePaths('docs/start.md#hand-in')}`
    );
  return OF_DEVELOPERS.includes(name)
    ? `${name} is for people who work on TypeKV itself, in a checkout of it.`
    : undefined;
}

/** Runs a command. The parameters are commander's: the arguments, then the options. */
export type Action = (...parameters: never[]) => ExitCode | Promise<ExitCode>;

export interface CommandFile {
  /** Declares the arguments and options of the command, and returns the function that runs it. */
  readonly define: (command: Command) => Action;
  /** One rule for each option. A command without options needs none. */
  readonly optionRules?: Readonly<Record<string, OptionRule<never>>>;
}

/** The import name of the file of a command. */
export function fileOf(name: string, place = PLACE): string {
  // A checkout has more benchmarks than a project.
  if (name === 'bench' && place === 'checkout') return '#tools/commands/bench';
  if (INSTRUCTOR_COMMANDS.includes(name)) return `#teach/commands/${name}`;
  return OF_DEVELOPERS.includes(name) ? `#tools/commands/${name}` : `#cli/commands/${name}`;
}

/** Loads the file of a command. Only the command that runs is loaded, so that grading starts fast. */
export function loadCommand(name: string): CommandFile {
  // Uses `require`, because the compiler hook does not see a dynamic `import()`.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require(fileOf(name)) as CommandFile;
}
