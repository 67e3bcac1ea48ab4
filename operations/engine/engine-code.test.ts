import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

import { folderForTest } from '#harness/testing/fixtures';
import { MemEngine } from '#kit/engines/mem-engine';
import type { DiskEngine } from '#server/engines/disk-engine';
import { type EngineName, recordFormat } from '#server/leveldb/files/format-file';

import { engineOfCluster, findEngine, loadEngine } from './engine-code';
import { EngineWorkload } from './engine-workload';

let directory: string;

beforeEach(() => void (directory = folderForTest()));

function storesWith(...engines: EngineName[]): void {
  engines.forEach((engine, i) => {
    mkdirSync(join(directory, `store-${i + 1}`));
    recordFormat(join(directory, `store-${i + 1}`), engine);
  });
}

test('a new cluster has LevelDB, unless --engine names lab7a', () => {
  expect(engineOfCluster(directory, { solution: 'reference' }).name).toBe('level');
  expect(engineOfCluster(directory, { solution: 'reference', engine: 'lab7a' }).name).toBe('lab7a-reference');
});

test('a cluster keeps the engine of its stores, also if one of the folders is foreign', () => {
  storesWith('level', 'lab7a-reference', 'lab7a-reference');
  expect(engineOfCluster(directory, { solution: 'labs', assume: 'lab7a' }).name).toBe('lab7a-reference');
});

test.each([
  ['level', { solution: 'reference', engine: 'lab7a' }, 'data of LevelDB, which the reference engine of lab7a'],
  ['lab7a', { solution: 'labs', engine: 'level' }, 'data of your engine of lab7a, which LevelDB'],
  ['lab7a', { solution: 'reference' }, 'data of your engine of lab7a, which the reference engine'],
  ['lab7a-reference', { solution: 'labs' }, 'with --solution reference or --assume lab7a'],
] as const)('a cluster of %s is refused with %j', (engine, flags, message) => {
  storesWith(engine, engine, engine);
  expect(() => engineOfCluster(directory, flags)).toThrow(message);
});

test('a stub is refused before a store starts', () => {
  expect(() => findEngine({ engine: 'lab7a', solution: 'labs' })).toThrow('still has stubs');
});

const measure = (engine: DiskEngine) => new EngineWorkload({ engine, title: 'it', directory, keys: 1_000 }).run();

test('the workload of the benchmark runs on the reference engine', async () => {
  const figures = await measure(loadEngine(findEngine({ engine: 'lab7a', solution: 'reference' }), () => undefined));
  expect(figures.find(({ what }) => what === 'files')!.value).toBeGreaterThan(0.1);
});

test('an engine that loses its data gets no figures', async () => {
  await expect(measure({ name: 'lab7a', make: () => new MemEngine() })).rejects.toThrow(
    'The benchmark of it failed: a get of "key 000000000000" did not return the value that was written.',
  );
});
