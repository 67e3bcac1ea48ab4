/**
 * Goal: npm can install and pack an unpacked package. Method: pack a checkout that has only `package.json` and this
 * folder, and run the scripts of the result.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { runNpm } from '#cli/package-manager';
import { PROJECT_ROOT } from '#grader/root';
import { folderForFile } from '#harness/testing/fixtures';

const folder = folderForFile();

test('prepack, prepare and postpack succeed in the package, and build nothing', () => {
  for (const path of ['package.json', 'tools/package'])
    cpSync(join(PROJECT_ROOT, path), join(folder, path), { recursive: true });
  runNpm(folder, ['pack', '--ignore-scripts']);
  const archive = readdirSync(folder).find((name) => name.endsWith('.tgz'))!;
  execFileSync('tar', ['-xzf', archive], { cwd: folder });

  for (const script of ['prepack', 'prepare', 'postpack']) runNpm(folder, ['--prefix', 'package', 'run', script]);

  expect(readdirSync(join(folder, 'package')).sort()).toEqual(['package.json', 'tools']);
});
