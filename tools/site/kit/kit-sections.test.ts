/**
 * Goal: a student can look up every name of the kit that a part needs, without opening its source. Method: compare the
 * reference, the stubs and the lessons with the page about the kit. `table-copies.acceptance.test.ts` checks that
 * it is current.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { isForSolutions } from '#harness/workers/loader/import-rules';
import { PARTS } from '#kit/parts';
import { treeFiles } from '#server/system/list-files';

import { kitImports, kitSections } from './kit-sections';

const read = (path: string): string => readFileSync(join(PROJECT_ROOT, path), 'utf8');

const PAGE = read('docs/kit.md');

/** The text of each section, by its module: `raft/state`. */
const SECTIONS = new Map(
  PAGE.split('\n### #kit/')
    .slice(1)
    .map((text) => [text.split('\n')[0]!, text]),
);

test('the page has each module that the stubs, the examples and the lessons name; add a missing one to a block', () => {
  const pages = treeFiles(PROJECT_ROOT, 'docs').filter((path) =>
    /^docs\/(?:(?:cheatsheets\/)?lab|examples\/|javascript)/.test(path),
  );
  const texts = [...treeFiles(PROJECT_ROOT, 'labs'), ...pages].map(read);
  const names = new Set(texts.flatMap((text) => text.match(/(?<=#kit\/)[\w/-]*\w(?![\w/-])/g) ?? []));
  expect(names.size).toBeGreaterThan(15);
  expect([...names].filter((name) => !SECTIONS.has(name))).toEqual([]);
});

test('a solution can import each module of the page, except the engine for its own tests', () => {
  expect([...SECTIONS.keys()].filter((name) => !isForSolutions(`#kit/${name}`))).toEqual(['engines/mem-engine']);
});

test('the page has each name that the reference imports', () => {
  const imported = kitImports().flatMap(({ module, names }) => names.map((name) => ({ module, name })));
  expect(imported).toContainEqual({ module: 'store/initial-peer', name: 'initialLog' });
  const isListed = ({ module, name }: (typeof imported)[number]): boolean =>
    name === 'type' || new RegExp(`^\\*\\*\`[a-z* ]+ ${name}\\b`, 'm').test(SECTIONS.get(module) ?? '');
  expect(imported.filter((each) => !isListed(each))).toEqual([]);
});

test('the page explains each type that one of its signatures uses', () => {
  const signatures = PAGE.match(/(?<=^(?:\*\*|- )`)[^`]+/gm)!.join('\n');
  const declared = new Set(signatures.match(/(?<=^(?:interface|type|class|enum|message|const) |\w<)\w+/gm));
  const used = new Set(
    signatures.replace(/'.*?'/g, '').match(/(?<=(?:[:|<=>]|extends|readonly|new) ?)\b[A-Z][a-z]\w*/g),
  );
  const builtIn = /^(?:Readonly\w*|Promise|Required|Record|Pick|Partial|Omit|(?:Async)?(?:Generator|Iterable))$/;
  expect([...used].filter((name) => !declared.has(name) && !(name in globalThis) && !builtIn.test(name))).toEqual(
    // Comments say all that a student needs to know about these.
    ['CheckedEngine', 'CommittedEntry', 'ErrorName'],
  );
});

test('a section has the import line, the parts, the signatures and the comments, but no body', () => {
  const section = kitSections(['assert'])!;
  expect(section).toContain("import { AssertionError, assert } from '#kit/assert';");
  expect(section).toMatch(/Used in lab\d/);
  expect(section).toContain('**`function assert(condition: unknown, message: string): asserts condition`**\\\nThrows');
  expect(section).not.toContain('throw new');
});

test.each([...new Set(PARTS.map(({ page }) => page))])('the page of %s links to the page about the kit', (page) => {
  expect(read(`docs/${page}.md`)).toContain('](kit.md');
});
