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

test("in VS Code's terminal, a page of a project is a link to its section", () => {
  const project = join(process.cwd(), 'my kv');
  const linked = linkedPages(project, { isTTY: true }, { TERM_PROGRAM: 'vscode' });
  expect(pagePaths(text, EDITION, { isInstalled: true, linked })).toBe(
    `${pathToFileURL(project).href}/node_modules/typekv/${text}`,
  );
});

test('other terminals and pipes get no link', () => {
  expect(linkedPages(process.cwd(), { isTTY: true }, { TERM_PROGRAM: 'iTerm.app' })).toBeUndefined();
  expect(linkedPages(process.cwd(), { isTTY: false }, { TERM_PROGRAM: 'vscode' })).toBeUndefined();
});
