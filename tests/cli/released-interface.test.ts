/**
 * Goal: everything that release 154c0e9 offered still exists: commands with their options, npm scripts, graded tests,
 * and the exports of the kit. Method: compare the current names with a list that was made at that release. If a name
 * must change, record the old and the new name in `releases/`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { makeProgram } from '#cli/program';
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { PROJECT_ROOT } from '#grader/root';

interface Offered {
  /** The options of each command. */
  readonly commands: Readonly<Record<string, readonly string[]>>;
  readonly scripts: readonly string[];
  readonly tests: readonly string[];
  /** The names that each file exports, keyed by file. */
  readonly exports: Readonly<Record<string, readonly string[]>>;
}

function readJson(...path: string[]): unknown {
  return JSON.parse(readFileSync(join(PROJECT_ROOT, ...path), 'utf8'));
}

const offered = readJson('releases', '154c0e9', 'offered.json') as Offered;

const missing = (names: readonly string[], today: readonly (string | undefined)[]): string[] =>
  names.filter((name) => !today.includes(name));

test('all commands have their options', () => {
  const today = makeProgram(() => undefined).commands.flatMap((command) =>
    ['', ...command.options.map(({ long }) => long)].map((option) => `${command.name()} ${option}`),
  );
  const released = Object.entries(offered.commands).flatMap(([name, options]) =>
    ['', ...options].map((option) => `${name} ${option}`),
  );
  expect(missing(released, today)).toEqual([]);
});

test('all npm scripts exist', () => {
  const { scripts } = readJson('package.json') as { scripts: object };
  expect(missing(offered.scripts, Object.keys(scripts))).toEqual([]);
});

test('all graded tests have their ids', () => {
  const ids = CATALOGUE.map(({ id }) => id);
  expect(missing(offered.tests, ids)).toEqual([]);
});

/** The names that a source file exports, including types. */
function exportsOf(source: string): string[] {
  const declared = source.matchAll(
    /^export (?:declare |abstract |async )*(?:function\*?|class|const|let|interface|type|enum) (\w+)/gm,
  );
  const listed = source.matchAll(/^export (?:type )?\{([^}]*)\}/gm);
  const inLists = [...listed].flatMap(([, list]) => list!.split(',').map((item) => item.trim().split(/\s+/).at(-1)!));
  return [...Array.from(declared, ([, name]) => name!), ...inLists.filter((name) => name !== '')];
}

test.each(Object.entries(offered.exports))('%s has its exports', (file, names) => {
  expect(missing(names, exportsOf(readFileSync(join(PROJECT_ROOT, file), 'utf8')))).toEqual([]);
});
