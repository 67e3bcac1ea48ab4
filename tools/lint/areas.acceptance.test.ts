/**
 * Goal: the lint refuses imports that the map of areas or the rules for parts do not allow. Method: run
 * dependency-cruiser with these rules, in a temporary folder that has one file for each import below.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync } from 'node:fs';
import { join, posix } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import { writeFiles } from '#server/system/files';

import { AREAS, areaRules } from './areas';
import { partRules } from './parts';
import { inTree } from './rule-tester';

const ALLOWED = {
  'sql/planner/plan.ts': 'cluster/keys.ts',
  'grader/parts/lab6a/tests/index.ts': 'sql/parser.ts',
  'harness/scenario/database/modules.ts': 'harness/scenario/design/engine.ts',
  'operations/kv/export.ts': 'sql/parser.ts',
  'cluster/store/store.test.ts': 'sql/parser.ts',
  'tools/site/build.ts': 'teach/page.ts',
};

const REFUSED = {
  'grader/run/grade.ts': 'sql/parser.ts',
  'grader/parts/lab2a/tests/index.ts': 'grader/parts/lab7a/tests/model.ts',
  'grader/parts/lab7b/tests/index.ts': 'kit/sql/value.ts',
  'cluster/store-modules.ts': 'server/engines/disk-engine.ts',
  'browser/playground/main.ts': 'operations/kv/flags.ts',
  'teach/class/grade.ts': 'operations/kv/flags.ts',
  'cli/main.ts': 'teach/page.ts',
};

const root = folderForFile();

/** Those of the imports that the rules refuse. */
function refusedBy(rules: readonly object[], imports: Record<string, string>): Record<string, string> {
  const folder = mkdtempSync(join(root, 'tree-'));
  const files = new Map([['rules.json', JSON.stringify({ forbidden: rules })]]);
  for (const [importer, imported] of Object.entries(imports)) {
    files.set(importer, `import './${posix.relative(posix.dirname(importer), imported)}';`);
    files.set(imported, 'export {};');
  }
  writeFiles(folder, files);

  const program = inTree('node_modules/dependency-cruiser/bin/dependency-cruiser.mjs');
  const words = [program, '--config', 'rules.json', '--output-type', 'json', '.'];
  const { stdout } = spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
  const { summary } = JSON.parse(stdout) as { summary: { violations: { from: string; to: string }[] } };
  return Object.fromEntries(summary.violations.map(({ from, to }) => [from, to]));
}

test('an area is imported only by the named files, by the areas that use it, and by tests and tools', () => {
  expect(refusedBy(areaRules, { ...ALLOWED, ...REFUSED })).toEqual(REFUSED);
});

test('the framework imports no part, and no public file of a part imports a private one', () => {
  const allowed = {
    'grader/catalogue/properties.ts': 'grader/parts/common/properties.ts',
    'grader/parts/lab2/tests/index.ts': 'grader/parts/lab1/tests/model.ts',
    'grader/parts/lab2/costs/workloads.ts': 'grader/parts/scenarios/draws.ts',
    'grader/run/grade.test.ts': 'grader/parts/lab1/tests/model.ts',
  };
  const refused = {
    'grader/run/grade.ts': 'grader/parts/lab1/tests/model.ts',
    'grader/run/plan.ts': 'grader/parts/scenarios/draws.ts',
    'grader/catalogue/suites.ts': 'grader/parts/lab1/tests/model.ts',
    'grader/parts/scenarios/group.ts': 'grader/parts/lab1/tests/model.ts',
    'cli/main.ts': 'grader/parts/lab1/tests/model.ts',
    'grader/parts/lab1/tests/index.ts': 'grader/parts/lab1/second-solution/raw-api.ts',
  };
  expect(refusedBy(partRules, { ...allowed, ...refused })).toEqual(refused);
});

test('each file that the map names exists', () => {
  const named = Object.values(AREAS).flatMap(({ importedBy }) => importedBy);
  expect(named.filter((file) => !existsSync(inTree(file)))).toEqual([]);
});
