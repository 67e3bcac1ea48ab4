/** The names that a release offers to programs, as `tests/releases/names.json` stores them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { formatReleaseLists, parseReleaseLists } from '#releases/release-lists';

/** Lists of names, by their owner. Example: `{ 'typekv proto': ['--check'] }`. */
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
  /**
   * The values that graded tests imported, by module. Only versions 0.2.0 and 0.3.0 have them: their instructors wrote
   * tests with these imports, because there was no `typekv/lab`.
   */
  readonly testImports?: Names;
}

/** The names of all recorded releases: `first`, `second`, and then their versions. Each is the name of a folder. */
export const RELEASES: readonly string[] = RELEASED_FILES.releases();

/** The abbreviated commit of each release, by its name, from the table in `releases/README.md`. */
export function releaseCommits(): ReadonlyMap<string, string> {
  const page = readFileSync(join(PROJECT_ROOT, 'releases/README.md'), 'utf8');
  const rows = page.matchAll(/^\| (?:the|version) (\S+)[^|]*\| `([\da-f]{7,})` \|/gm);
  return new Map(Array.from(rows, ([, name, commit]) => [name!, commit!]));
}

export function readJson<Value>(...path: string[]): Value {
  return JSON.parse(readFileSync(join(...path), 'utf8')) as Value;
}

/** In this file, each owner begins with its group: `commands typekv proto`. */
const NAMES_FILE = join(PROJECT_ROOT, 'tests/releases/names.json');

function readAllNames(): Map<string, Names> {
  return parseReleaseLists(readFileSync(NAMES_FILE, 'utf8'));
}

export function readNames(release: string): ReleasedNames {
  const entries = Object.entries(readAllNames().get(release)!);
  const namesIn = (group: keyof ReleasedNames): Names => {
    const ofGroup = entries.filter(([owner]) => owner.startsWith(`${group} `));
    return Object.fromEntries(ofGroup.map(([owner, names]) => [owner.slice(group.length + 1), names]));
  };
  return {
    commands: namesIn('commands'),
    project: namesIn('project'),
    exports: namesIn('exports'),
    resultTypes: namesIn('resultTypes'),
    results: namesIn('results'),
    testImports: namesIn('testImports'),
  };
}

/** Adds the names of a new release. A release that is recorded already keeps its names. */
export function recordNames(release: string, released: ReleasedNames): void {
  const all = readAllNames();
  if (all.has(release)) return;
  const entries = Object.entries({ ...released }).flatMap(([group, names]) =>
    Object.entries(names).map(([owner, list]) => [`${group} ${owner}`, list] as const),
  );
  all.set(release, Object.fromEntries(entries));
  writeFileSync(NAMES_FILE, formatReleaseLists(all));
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
  const { scripts, exports = {} } = readJson<{ scripts: object; exports?: object }>(root, 'package.json');
  return { 'npm scripts': Object.keys(scripts), 'package exports': Object.keys(exports), 'graded tests': tests };
}
