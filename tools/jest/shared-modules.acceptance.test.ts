/**
 * Goal: the test files of a worker share only modules without state, and `npm run test:changed` selects the files that
 * a change affects. Method: jest runs small test files in one process, in a temporary checkout with our tools/jest.
 */
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-changed-')));

const importing = (name: string, check: string): string =>
  `import * as it from '${name}';\ntest('works', () => { ${check} });\n`;
const COUNT = 'expect([it.count(), it.loads]).toEqual([1, 1]);';

const FILES: Readonly<Record<string, string>> = {
  'labs/lab1/part.ts': 'export const one = 0;\n',
  'reference/lab1/part.ts': 'export const one = 1;\n',
  'kit/host.ts': "export { one } from './by-name';\nexport const fail = () => {\n  throw new Error();\n};\n",
  'kit/by-name.ts': "export const { one } = require(['#labs', 'lab1', 'part'].join('/'));\n",
  'kit/host-1.test.ts': importing('./host', 'expect(it.one).toBe(1);'),
  'kit/host-2.test.ts': importing(
    '#kit/host',
    'try { it.fail(); } catch (e) { expect(e.stack).toMatch("host.ts:3:"); }',
  ),
  'docs/page.md': '',
  'kit/page.ts': "import { readFileSync } from 'node:fs';\nexport const page = readFileSync('docs/page.md');\n",
  'kit/page-1.test.ts': importing('./page', 'expect(it.page).toBeDefined();'),
  'kit/page-2.test.ts': importing('./page', 'expect(it.page).toBeDefined();'),
  'kit/process.test.ts': importing('node:child_process', "it.spawnSync(process.execPath, ['-v']);"),
  'kit/loads.ts': 'export const loads = (process.loads = (process.loads ?? 0) + 1);\n',
  'cli/state.ts': 'let calls = 0;\nexport const count = () => ++calls;\n',
  'cli/command.ts': "export { count } from './state';\nexport { loads } from '#kit/loads';\n",
  'cli/command-1.test.ts': importing('./command', COUNT),
  'cli/command-2.test.ts': importing('./command', COUNT),
};

function append(name: string, text = '\n'): void {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  appendFileSync(join(root, name), text);
}

/** The files that ran, such as `PASS host-1`. */
function testChanged(...words: readonly string[]): string[] {
  const options = ['--selectProjects=unit', '--runInBand', '--filter=./tools/jest/passed-files.js', '--no-colors'];
  const jest = [require.resolve('jest/bin/jest'), `--cacheDirectory=${join(root, '.cache', 'jest')}`];
  const { stderr } = spawnSync(process.execPath, [...jest, ...options, ...words], { cwd: root, encoding: 'utf8' });
  const results = [...stderr.matchAll(/^(PASS|FAIL) unit \w+\/(.*)\.test\.ts/gm)];
  return results.map(([, verdict, name]) => `${verdict} ${name}`).sort();
}

const passed = (...names: readonly string[]): string[] => names.map((name) => `PASS ${name}`);

beforeAll(() => {
  const folders = ['tools/jest', 'harness/typescript', 'harness/language'];
  for (const name of ['package.json', 'jest.config.js', ...folders])
    cpSync(join(PROJECT_ROOT, name), join(root, name), { recursive: true, filter: (path) => !path.endsWith('.ts') });
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(root, 'node_modules'), 'junction');
  for (const [name, text] of Object.entries(FILES)) append(name, text);
  append('package-lock.json');
  mkdirSync(join(root, '.cache'));
});

afterAll(() => rmSync(root, { recursive: true }));

// The tests build on each other.
test('a module is loaded once and keeps its source map, unless it has state or imports a module with state', () => {
  expect(testChanged()).toEqual(passed('command-1', 'command-2', 'host-1', 'host-2', 'page-1', 'page-2', 'process'));
});

test('without a change, nothing runs', () => {
  expect(testChanged()).toEqual([]);
});

test('a change of the reference selects all files that import it through a shared module', () => {
  append('reference/lab1/part.ts');
  expect(testChanged()).toEqual(passed('host-1', 'host-2', 'process'));
});

test('a change of a file that a shared module has read once selects all files that import the module', () => {
  append('docs/page.md');
  expect(testChanged()).toEqual(passed('page-1', 'page-2', 'process'));
});

test('a file that has failed is selected again, even if its other tests have passed alone since', () => {
  append('kit/page-1.test.ts', "test('fails', () => expect(1).toBe(2));\n");
  expect(testChanged()).toEqual(['FAIL page-1', 'PASS process']);
  expect(testChanged('-t', 'works')).toEqual(['PASS page-1']);
  expect(testChanged()).toEqual(['FAIL page-1']);
});
