/** Goal: an instructor can publish a site without solutions: `npx typekv docs --output DIR`. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { inflateSync } from 'node:zlib';

import { codeScripts } from '#cli/docs/playground-data';
import { PROJECT_ROOT } from '#grader/root';

import { figureAssets } from './figures';

/** The names of all functions and methods in the TypeScript files of a folder. */
function functionsIn(folder: string): ReadonlySet<string> {
  const files = readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.ts'),
  );
  const text = files.map((file) => readFileSync(join(PROJECT_ROOT, folder, file), 'utf8')).join('\n');
  return new Set([...text.matchAll(/^(?: {2}private |(?:export )?function )(\w+)\(/gm)].map(([, name]) => name!));
}

test('the program of the figures has no function that only the reference has', async () => {
  const given = functionsIn('labs');
  const solutions = [...functionsIn('reference')].filter((name) => !given.has(name));
  expect(solutions.length).toBeGreaterThan(50);
  const assets = await figureAssets();
  const text = [...assets.values()].join('\n');
  const helpers = functionsIn('harness');
  expect(solutions.filter((name) => !helpers.has(name) && new RegExp(`\\b${name}\\(`).test(text))).toEqual([]);
});

test('the playground has the reference of the chosen parts, and of no other', () => {
  const referenceIn = (folders: readonly string[]): string[] => {
    const script = new Map(codeScripts(new Set(folders), new Map())).get('assets/playground/reference.js');
    const packed = script?.split("'")[1];
    return packed === undefined
      ? []
      : Object.keys(JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString()) as object);
  };
  expect(referenceIn([])).toEqual([]);
  expect(referenceIn(['lab1'])).toEqual(['lab1/raw-api.ts', 'lab1/standalone-storage.ts']);
});
