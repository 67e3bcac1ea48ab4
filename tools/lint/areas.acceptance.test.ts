/**
 * Goal: the lint refuses imports that the map of areas does not allow. Method: run dependency-cruiser with the rules of
 * the map, in a temporary folder that has one file for each import below.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';

import { writeFiles } from '#server/system/files';

import { AREAS, areaRules } from './areas';
import { inTree } from './rule-tester';

const ALLOWED = {
  'sql/planner/plan.ts': 'cluster/keys.ts',
  'grader/suites/lab6a/tests.ts': 'sql/parser.ts',
  'grader/catalogue/properties.ts': 'grader/suites/lab7-properties.ts',
  'operations/kv/export.ts': 'sql/parser.ts',
  'cluster/store/store.test.ts': 'sql/parser.ts',
  'tools/site/build.ts': 'teach/page.ts',
};

const REFUSED = {
  'grader/run/grade.ts': 'sql/parser.ts',
  'grader/suites/lab2a/tests.ts': 'grader/suites/lab7a/model.ts',
  'grader/suites/lab7b/tests.ts': 'kit/sql/value.ts',
  'cluster/store-modules.ts': 'server/engines/disk-engine.ts',
  'browser/playground/main.ts': 'operations/kv/flags.ts',
  'teach/class/grade.ts': 'operations/kv/flags.ts',
  'cli/main.ts': 'teach/page.ts',
};

const root = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-areas-')));
afterAll(() => rmSync(root, { recursive: true }));

test('an area is imported only by the named files, by the areas that use it, and by tests and tools', () => {
  const files = new Map([['rules.json', JSON.stringify({ forbidden: areaRules })]]);
  for (const [importer, imported] of Object.entries({ ...ALLOWED, ...REFUSED })) {
    files.set(importer, `import './${posix.relative(posix.dirname(importer), imported)}';`);
    files.set(imported, 'export {};');
  }
  writeFiles(root, files);

  const program = inTree('node_modules/dependency-cruiser/bin/dependency-cruise.mjs');
  const words = [program, '--config', 'rules.json', '--output-type', 'json', '.'];
  const { stdout } = spawnSync(process.execPath, words, { cwd: root, encoding: 'utf8' });
  const { summary } = JSON.parse(stdout) as { summary: { violations: { from: string; to: string }[] } };
  expect(Object.fromEntries(summary.violations.map(({ from, to }) => [from, to]))).toEqual(REFUSED);
});

test('each file that the map names exists', () => {
  const named = Object.values(AREAS).flatMap(({ importedBy }) => importedBy);
  expect(named.filter((file) => !existsSync(inTree(file)))).toEqual([]);
});
