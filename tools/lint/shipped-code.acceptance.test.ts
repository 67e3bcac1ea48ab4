/**
 * Goal: the lint keeps the code of tests and the code of the package apart. Method: run dependency-cruiser with these
 * rules, in a temporary folder that has the imports below.
 */
import { spawnSync } from 'node:child_process';
import { posix } from 'node:path';

import { discardFiles, makeTemporaryFolder, writeFiles } from '#server/system/files';

import { inTree } from './rule-tester';
import { shippedCodeRules } from './shipped-code';

/** The modules that each file imports. */
const IMPORTS: Record<string, readonly string[]> = {
  'cli/commands/grade.ts': ['harness/used.ts', 'harness/testing/sample.ts', 'kit/store/testing/sample.ts'],
  'browser/main.ts': ['harness/bundled.ts'],
  'harness/used.test.ts': ['harness/used.ts', 'harness/for-test.ts', 'harness/testing/sample.ts', 'kit/public.ts'],
  'harness/testing/helper.ts': ['harness/for-helper.ts'],
  'tools/build.ts': ['teach/for-tool.ts'],
  'server/unused.ts': [],
};

interface Violation {
  readonly from: string;
  readonly to: string;
  readonly rule: { readonly name: string };
}

let violations: readonly Violation[];

beforeAll(() => {
  const files = new Map([['rules.json', JSON.stringify({ forbidden: shippedCodeRules })]]);
  for (const [importer, modules] of Object.entries(IMPORTS)) {
    const paths = modules.map((module) => posix.relative(posix.dirname(importer), module));
    files.set(importer, paths.map((path) => `import './${path}';`).join('\n'));
    for (const module of modules) files.set(module, 'export {};');
  }
  const root = makeTemporaryFolder('typekv-test-');
  writeFiles(root, files);

  const program = inTree('node_modules/dependency-cruiser/bin/dependency-cruiser.mjs');
  const words = [program, '--config', 'rules.json', '--output-type', 'json', '.'];
  const { stdout } = spawnSync(process.execPath, words, { cwd: root, encoding: 'utf8' });
  discardFiles(root);
  violations = (JSON.parse(stdout) as { summary: { violations: Violation[] } }).summary.violations;
});

test('a shipped module is refused if only tests and tools import it, or nothing does', () => {
  const refused = violations.filter(({ rule }) => rule.name === 'shipped-code-is-used').map(({ from }) => from);
  expect(refused.sort()).toEqual([
    'harness/for-helper.ts',
    'harness/for-test.ts',
    'server/unused.ts',
    'teach/for-tool.ts',
  ]);
});

test('shipped code may import no testing/ folder, except those of the kit', () => {
  const refused = violations.filter(({ rule }) => rule.name === 'shipped-code-imports-no-test-code');
  expect(refused.map(({ from, to }) => [from, to])).toEqual([['cli/commands/grade.ts', 'harness/testing/sample.ts']]);
});
