/**
 * Goal: the zoo reports mutants that survive, that cannot be injected, or that have no recorded test that kills them.
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import type { KnownKills } from '#grader/mutants/known-kills';
import { type Mutant, isGivenCode } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';

import type { KillOptions, ZooResult } from './kill-mutant';
import { killMutants } from './kill-mutants';
import { poolAndFolder } from './testing/test-pool';

const { pool, folder } = poolAndFolder();

/**
 * A mutant that replaces `before` by `after` in a line of `file`. Given code belongs to the production suite.
 */
function makeMutant(name: string, before: string, after: string, file = 'reference/lab1/raw-api.ts'): Mutant {
  const part = isGivenCode(file) ? 'production' : 'lab1';
  const lines = readFileSync(join(PROJECT_ROOT, file), 'utf8').split('\n');
  const line = lines.find((each) => each.includes(before))!;
  const edits = [{ path: file, lines: [`-${line}`, `+${line.replace(before, after)}`] }];
  return { id: `${part}/${name}`, part, name, description: '', edits, file: '' };
}

async function grade(
  mutants: readonly Mutant[],
  known: KnownKills | undefined,
  order?: KillOptions['order'],
): Promise<ZooResult[]> {
  const results: ZooResult[] = [];
  const options = { pool, folder, known, all: false, shrink: false, order };
  for await (const result of killMutants(mutants, options)) results.push(result);
  return results;
}

test('a mutant is killed by the first test of the catalogue that fails; a change without effect survives', async () => {
  const mutant = makeMutant('limit', 'pairs.length < request.limit', 'pairs.length < request.limit + 1');
  const harmless = makeMutant('harmless', 'const pairs: KvPair[] = [];', 'const pairs: KvPair[] = []; /* the same */');
  const [killed] = await grade([mutant], undefined);
  // The code is that of the reference, so more seeds would only repeat the grade of the reference.
  const [survived] = await grade([harmless], undefined, (plans) => plans.map((plan) => ({ ...plan, seeds: 1 })));
  expect(killed).toMatchObject({ bug: 'limit', caught: true, by: ['lab1/binary-data'], seed: 1 });
  expect(survived).toMatchObject({ bug: 'harmless', caught: false, by: [], seed: null });
  expect([killed!.broken, survived!.broken]).toEqual([undefined, undefined]);
});

test('a quick run runs only the known test and seed', async () => {
  const mutant = makeMutant('limit', 'pairs.length < request.limit', 'pairs.length < request.limit + 1');
  const replay = async (test: string, seed: number): Promise<ZooResult> =>
    (await grade([mutant], { [mutant.id]: { test, seed } }))[0]!;
  expect(await replay('lab1/scan-bounds', 4)).toMatchObject({ caught: true, by: ['lab1/scan-bounds'], seed: 4 });
  // The mutant survives the replayed test, although other tests would kill it.
  expect(await replay('lab1/put-then-get', 1)).toMatchObject({ caught: false, by: [] });
});

test('a mutant that no longer applies, and a mutant without a known kill, are reported as broken', async () => {
  const edits = [{ path: 'reference/lab1/raw-api.ts', lines: ['-gone'], origin: 'raw-api.mutants:5' }];
  const stale = { ...makeMutant('stale', 'pairs.length < request.limit', 'pairs.length < 0'), edits };
  const unknown = makeMutant('unknown', 'pairs.length < request.limit', 'pairs.length < 0');
  const results = await grade([stale, unknown], { [stale.id]: { test: 'lab1/delete', seed: 1 } });
  expect(results.map(({ bug, caught }) => [bug, caught])).toEqual([
    ['stale', false],
    ['unknown', false],
  ]);
  expect(results[0]!.broken).toBe(
    'raw-api.mutants:5: reference/lab1/raw-api.ts does not have the line "gone". Copy the current lines into the edit.',
  );
  expect(results[1]!.broken).toBe(
    'It has no recorded kill. To record one, run: npx typekv zoo lab1 --bug unknown --update',
  );
});

test('stores load mutated given code, and a mutant of a file that no node loads is reported as broken', async () => {
  const loaded = makeMutant('loaded', 'listener = listen;', "throw new Error('mutated');", 'cluster/coverage.ts');
  const unloaded = makeMutant('unloaded', 'createServer(', 'createServer (', 'sql/server.ts');
  const kill = { test: 'production/overtaken-load', seed: 1 };
  const results = await grade([loaded, unloaded], { [loaded.id]: kill, [unloaded.id]: kill });
  expect(results[0]).toMatchObject({ caught: true, by: [kill.test] });
  expect(results[1]!.broken).toContain('No store and no SQL node loads sql/server.ts');
});

test('an injected mutant leaves nothing in the working tree', () => {
  const names = readdirSync(join(PROJECT_ROOT, 'reference', 'lab1'));
  expect(names.filter((name) => !name.endsWith('.ts'))).toEqual([]);
});
