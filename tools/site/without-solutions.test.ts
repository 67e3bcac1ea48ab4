/** Goal: an instructor can publish a site without solutions: `npx typekv docs --without-solutions`. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { figureAssets } from './figures';
import { codeScripts } from './playground/playground-assets';

/** The names of all functions and methods in the TypeScript files of a folder. */
function functionsIn(folder: string): ReadonlySet<string> {
  const files = readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.ts'),
  );
  const text = files.map((file) => readFileSync(join(PROJECT_ROOT, folder, file), 'utf8')).join('\n');
  return new Set([...text.matchAll(/^(?: {2}private |(?:export )?function )(\w+)\(/gm)].map(([, name]) => name!));
}

test('figures play recorded runs, and their programs have no function that only the reference has', async () => {
  const given = functionsIn('labs');
  const solutions = [...functionsIn('reference')].filter((name) => !given.has(name));
  expect(solutions.length).toBeGreaterThan(50);
  const assets = await figureAssets('recorded');
  expect([...assets.keys()]).toContain('assets/recordings/leader-dies.js');
  const text = [...assets.values()].join('\n');
  const helpers = functionsIn('harness');
  expect(solutions.filter((name) => !helpers.has(name) && new RegExp(`\\b${name}\\(`).test(text))).toEqual([]);
});

test('the playground has the stubs only', () => {
  expect(codeScripts(true).map(([path]) => path)).toContain('assets/playground/reference.js');
  const [[path, text] = [], ...others] = codeScripts(false);
  expect([path, others]).toEqual(['assets/playground/files.js', []]);
  expect(text).toContain('TYPEKV_HAS_REFERENCE = false');
});
