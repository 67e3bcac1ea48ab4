/**
 * The options that decide what a grade runs. `grade`, `class`, `gradescope`, `exam` and `term` pass them on as one
 * value, and everything that lists them is derived from the table in this file.
 */

/**
 * One or more test selectors: a test's name, id or title, or a substring of its id or title. A test is selected if any
 * of them matches.
 */
export type TestTexts = string | readonly string[];

/** `class.json` stores each field under its name, so a released name never changes. */
export interface GradeOptions {
  /** Comma-separated names of the parts that are taken from the reference. */
  readonly assume?: string;
  /** Selects only the tests whose name or title contains this text, or one of these texts. */
  readonly test?: TestTexts;
  /** The number of seeds per test. */
  readonly seeds?: number;
  /** The first seed. */
  readonly seedBase?: number;
}

export type GradeOptionName = keyof GradeOptions;

export interface GradeOptionRow<Name extends GradeOptionName = GradeOptionName> {
  /** The name of the field in kebab case, because the parser of the command line derives one from the other. */
  readonly flag: `--${string}`;
  /** The kind of its value. A count is at least 1, and a number at least 0. */
  readonly value: 'parts' | 'text' | 'count' | 'number';
  /** What it changes: whose code runs, which tests run, or which runs each test has. */
  readonly chooses: 'code' | 'tests' | 'runs';
  /** The value that means the same as no option; `undefined` if there is none. */
  readonly default: GradeOptions[Name];
  readonly description: string;
}

export const GRADE_OPTIONS = {
  assume: {
    flag: '--assume',
    value: 'parts',
    chooses: 'code',
    default: undefined,
    description: 'take these parts (comma-separated) from the reference; they earn no points and are not counted',
  },
  test: {
    flag: '--test',
    value: 'text',
    chooses: 'tests',
    default: undefined,
    description:
      'only the test with this name, or else all tests whose name or title contains this text. In a script, give ' +
      'names, because titles can change',
  },
  seeds: {
    flag: '--seeds',
    value: 'count',
    chooses: 'runs',
    default: undefined,
    description: 'number of seeds per test (default: from the catalogue)',
  },
  seedBase: { flag: '--seed-base', value: 'number', chooses: 'runs', default: 1, description: 'the first seed' },
} as const satisfies { readonly [Name in GradeOptionName]: GradeOptionRow<Name> };

export const GRADE_OPTION_NAMES = Object.keys(GRADE_OPTIONS) as readonly GradeOptionName[];

/** The options of a grade among the fields of a larger value, such as the flags of a command. */
export function gradeOptionsIn(fields: GradeOptions): GradeOptions {
  const given = GRADE_OPTION_NAMES.filter((name) => fields[name] !== undefined);
  return Object.fromEntries(given.map((name) => [name, fields[name]]));
}

/** Whether an option is given that changes the runs of a test. */
export function choosesRuns(options: GradeOptions): boolean {
  return GRADE_OPTION_NAMES.some((name) => GRADE_OPTIONS[name].chooses === 'runs' && options[name] !== undefined);
}

/** The words of one option with its value or its default: `--seed-base`, `1`. Empty if it has neither. */
export function wordsOfOption(options: GradeOptions, name: GradeOptionName): string[] {
  const row: GradeOptionRow = GRADE_OPTIONS[name];
  return [options[name] ?? row.default ?? []].flat().flatMap((value) => [row.flag, String(value)]);
}

/** The options that have different values, in the order of the table. A missing option equals its default. */
export function differentOptions(one: GradeOptions, other: GradeOptions): GradeOptionName[] {
  const valueIn = (options: GradeOptions, name: GradeOptionName): string =>
    JSON.stringify(wordsOfOption(options, name));
  return GRADE_OPTION_NAMES.filter((name) => valueIn(one, name) !== valueIn(other, name));
}

/** The words of a command line that gives these options. Empty if all have their defaults. */
export function gradeOptionWords(options: GradeOptions): string[] {
  return differentOptions(options, {}).flatMap((name) => wordsOfOption(options, name));
}
