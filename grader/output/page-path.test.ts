import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { EDITION } from '#grader/catalogue/course';

import { linkedPages, pagePaths } from './page-path';

const text = 'docs/lab1.md#requests; Haerder & Reuter (1983), section 1';

test('in a project, a page is named by the command that opens it', () => {
  expect(pagePaths(text, EDITION, { isInstalled: true })).toBe(
    'npx typekv docs lab1#requests; Haerder & Reuter (1983), section 1',
  );
  expect(pagePaths(text, EDITION, { isInstalled: false })).toBe(text);
});

test.each([
  ['npm', 'node_modules/typekv'],
  ['pnpm', 'node_modules/.pnpm/typekv@1/node_modules/typekv'],
])("in VS Code's terminal, a page of a project of %s is a link to its section", (_, installed) => {
  const project = join(process.cwd(), 'my kv');
  const linked = linkedPages(join(project, installed), { isTTY: true }, { TERM_PROGRAM: 'vscode' });
  expect(pagePaths(text, EDITION, { isInstalled: true, linked })).toBe(
    `${pathToFileURL(project).href}/node_modules/typekv/${text}`,
  );
});

test('other terminals and pipes get no link', () => {
  const root = join(process.cwd(), 'node_modules', 'typekv');
  expect(linkedPages(root, { isTTY: true }, { TERM_PROGRAM: 'iTerm.app' })).toBeUndefined();
  expect(linkedPages(root, { isTTY: false }, { TERM_PROGRAM: 'vscode' })).toBeUndefined();
});
