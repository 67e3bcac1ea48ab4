import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { folderForFile } from '#harness/testing/fixtures';

import { runTypekv } from './testing/run-typekv';

const output = folderForFile();

/**
 * In a separate process, because jest's context cannot load shiki. `docs --check` is tested in
 * tests/cli/elsewhere.product.test.ts.
 */
async function runDocs(): Promise<string> {
  const { stdout } = await runTypekv('docs', '--output', output);
  return stdout;
}

test('docs writes the site with highlighted code, and the second time leaves it as it is', async () => {
  expect(await runDocs()).toMatch(/^Wrote \d+ pages to /);
  expect(readFileSync(join(output, 'kit.html'), 'utf8')).toContain('<span class="code-keyword">import</span>');
  expect(await runDocs()).toMatch(/^The pages in .* are up to date/s);
});

test('a folder that cannot be created ends docs with a usage error that names it', async () => {
  const { status, stderr } = await runTypekv('docs', '--output', '/proc/x');
  expect([status, stderr]).toEqual([EXIT.usage, 'Cannot use /proc/x: no folder can be created there.\n']);
});
