import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { commandsIn } from '#cli/commands';
import { pageFor } from '#cli/docs/edition-page';
import { PROJECT_ROOT } from '#grader/root';

import { commandPage, optionsTable, sharedOptionsTable } from './command-tables';
import { jsonFields } from './json-table';

const read = (page: string): string => readFileSync(join(PROJECT_ROOT, 'docs', `${page}.md`), 'utf8');

test('each command has a section with the table of its options', () => {
  const sections = (name: string): string[] => read(commandPage(name)).split(/^#+ /m);
  const hasSection = (name: string): boolean =>
    sections(name).some(
      (text) => text.startsWith(`${name}\n`) && text.includes(`\n<!-- generated: options ${name} -->\n`),
    );
  expect(Object.keys(commandsIn('checkout')).filter((name) => !hasSection(name))).toEqual([]);
});

test('an option of several commands is explained once, and each of them names it', () => {
  expect(sharedOptionsTable().match(/<code>--workers /g)).toHaveLength(1);
  expect(optionsTable(['next'])).toContain('<code>--workers</code>');
  expect(optionsTable(['next'])).not.toContain('one per core');
});

test('an edition shows only its own options and defaults', () => {
  const tables = optionsTable(['soak']) + optionsTable(['sql']) + sharedOptionsTable();
  const notInEdition = /--queue|--assume|--assignment|default: reference/g;
  expect(new Set(tables.match(notInEdition)).size).toBe(3);
  expect(pageFor({ kind: 'students', reference: new Set() }, tables).match(notInEdition)).toBeNull();
});

test('a format has the fields of nested, inherited and imported types', () => {
  expect(jsonFields('teach/class/results.ts', 'ClassResults')).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ name: 'submissions[].email?', type: 'string' }),
      expect.objectContaining({ name: 'failure.seed', type: 'number | null' }),
      expect.objectContaining({ name: 'tests[].figures?', type: 'Record<string, number>' }),
    ]),
  );
});

test('each field of a documented format has a comment', () => {
  const pages = read('results') + read('contributor-commands');
  const fields = [...pages.matchAll(/^<!-- generated: json (\S+) (\w+) -->$/gm)].flatMap(([, file, name]) =>
    jsonFields(file!, name!),
  );
  expect(fields.length).toBeGreaterThan(100);
  expect(fields.filter(({ comment }) => comment === '').map(({ name }) => name)).toEqual([]);
});

const PAGES = readdirSync(join(PROJECT_ROOT, 'docs')).flatMap((name) => /^(.*)\.md$/.exec(name)?.[1] ?? []);

test('a table of fields shows values, and no type that is derived from a constant or from another type', () => {
  const types = PAGES.flatMap((page) => read(page).match(/^\| `[^`]+` \| `[^`]+` \|/gm) ?? []);
  expect(types.filter((row) => /\b(?:typeof|keyof)\b|\w\['/.test(row))).toEqual([]);
});

test('the start page calls each lesson as the sidebar does', () => {
  const links = [...read('index').matchAll(/^- \[(.*)\]\((lab\w+)\.md\)$/gm)];
  expect(links.length).toBeGreaterThan(0);
  expect(links.map(([, text, page]) => `# ${page}: ${text}`)).toEqual(
    links.map(([, , page]) => read(page!).split('\n')[0]),
  );
});
