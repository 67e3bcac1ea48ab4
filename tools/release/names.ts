/** The names that the latest release offers to programs, as its `names.json` stores them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Lists of names, by their owner. Example: `{ 'typekv grade': ['--seed'] }`. */
export type Names = Readonly<Record<string, readonly string[]>>;

export interface ReleasedNames {
  /** The operations, options, values of options and environment variables of each command. */
  readonly commands: Names;
  /** The npm scripts, the keys of `exports`, and the ids of the graded tests. */
  readonly project: Names;
  /** The members of each export: see `exported-names.ts`. */
  readonly exports: Names;
  /** The members of the types of results, in the same form. */
  readonly resultTypes: Names;
  /** The fields of the results of `sample-runs.ts`. */
  readonly results: Names;
}

export const NAMES_FILE = 'names.json';

export function readJson<Value>(...path: string[]): Value {
  return JSON.parse(readFileSync(join(...path), 'utf8')) as Value;
}

/** JSON with one line per owner. */
export function formatNames(released: ReleasedNames): string {
  const groups = Object.entries({ ...released }).map(([group, names]) => {
    const lines = Object.entries(names).map(([owner, list]) => `    ${JSON.stringify(owner)}: ${JSON.stringify(list)}`);
    return `  "${group}": {\n${lines.join(',\n')}\n  }`;
  });
  return `{\n${groups.join(',\n')}\n}\n`;
}

/** The released owners and names that `today` does not have. */
export function missingNames(released: Names, today: Names): string[] {
  return Object.entries(released).flatMap(([owner, names]) => {
    const current = today[owner];
    if (current === undefined) return [owner];
    return names.filter((name) => !current.includes(name)).map((name) => `${owner}: ${name}`);
  });
}

/** The npm scripts and the exports of the package in `root`, and the ids of its graded tests. */
export function projectNames(root: string, tests: readonly string[]): Names {
  const { scripts, exports } = readJson<{ scripts: object; exports: object }>(root, 'package.json');
  return { 'npm scripts': Object.keys(scripts), 'package exports': Object.keys(exports), 'graded tests': tests };
}
