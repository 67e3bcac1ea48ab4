/** The crash model of `kit/design/files.ts`. Each test collects the outcomes of many seeds. */
import { type Files, SECTOR_BYTES } from '#kit/design/files';
import type { RunResult } from '#harness/scenario/run-scenario';
import { purpose } from '#harness/simulation/choices/choices';
import { DiskTiming } from '#harness/simulation/disk/disk-timing';
import { runStores } from '#harness/simulation/testing/run-stores';

import { SimulatedDirectory } from './directory';
import { SimulatedFiles } from './simulated-files';

const FATE = purpose('test of files: fate');

type Script = (files: Files) => Promise<unknown>;

/** One sector per letter. */
const sectors = (letters: string): Uint8Array =>
  Uint8Array.from({ length: letters.length * SECTOR_BYTES }, (_, i) => letters.charCodeAt(i / SECTOR_BYTES));

/** One letter per sector, and `?` for anything else. */
function lettersOf(bytes: Uint8Array): string {
  return Array.from({ length: Math.ceil(bytes.length / SECTOR_BYTES) }, (_, i) => {
    const sector = bytes.subarray(i * SECTOR_BYTES, (i + 1) * SECTOR_BYTES);
    return sector[0] !== 0 && sector.every((byte) => byte === sector[0]) ? String.fromCharCode(sector[0]!) : '?';
  }).join('');
}

/** Runs `script` beside the durable file `f` with the sectors `aa`, and crashes. */
async function crashAfter(script: Script, seed: number, losesPower = true): Promise<[string, RunResult]> {
  const directory = new SimulatedDirectory();
  const run = await runStores(
    async ({ simulation }) => {
      const timing = new DiskTiming(simulation.choices, 1, () => 1);
      let [isAlive, draws] = [true, 0];
      const host = { simulation, actor: 'store 1', directory, timing, isAlive: () => isAlive, fails: () => false };
      const simulated = new SimulatedFiles(host);
      const files = simulated.facade();
      await files.create('f');
      await files.write('f', 0, sectors('aa'));
      await Promise.all([files.sync('f'), files.syncDirectory()]);
      await script(files);
      isAlive = false;
      const below = (bound: number): number => simulation.choices.choose(FATE, 0, draws++, bound);
      simulated.interrupt(below);
      if (losesPower) directory.losePower(simulation, 'store 1', below);
    },
    { seed },
  );
  expect(run.failure).toBeUndefined();
  const left = directory.list().map(({ name, size }) => `${name}=${lettersOf(directory.read(name, 0, size))}`);
  return [left.join(' '), run];
}

async function outcomes(script: Script, losesPower = true): Promise<string[]> {
  const found = new Set<string>();
  for (let seed = 1; seed <= 100; seed++) found.add((await crashAfter(script, seed, losesPower))[0]);
  return [...found].sort();
}

const inFlight =
  (call: Script): Script =>
  (files) =>
    Promise.resolve(void call(files));
const overwrite: Script = (files) => files.write('f', 0, sectors('bb'));

test('a synced write survives', async () => {
  expect(await outcomes((files) => overwrite(files).then(() => files.sync('f')))).toEqual(['f=bb']);
});

test('the sectors of an unsynced write survive independently', async () => {
  expect(await outcomes(overwrite)).toEqual(['f=aa', 'f=ab', 'f=ba', 'f=bb']);
});

test('a sync does not cover a write that completes after its beginning', async () => {
  expect(await outcomes((files) => Promise.all([overwrite(files), files.sync('f')]))).toContain('f=aa');
});

test('the size of a file can survive without its content', async () => {
  expect(await outcomes((files) => files.write('f', 2 * SECTOR_BYTES, sectors('b')))).toEqual([
    'f=aa',
    'f=aa?',
    'f=aab',
  ]);
});

test('changes of names survive independently, until the directory is synced', async () => {
  const change: Script = (files) =>
    files
      .create('g')
      .then(() => files.sync('g'))
      .then(() => files.remove('f'));
  expect(await outcomes(change)).toEqual(['', 'f=aa', 'f=aa g=', 'g=']);
  expect(await outcomes((files) => change(files).then(() => files.syncDirectory()))).toEqual(['g=']);
});

test('the end of a process loses no completed call', async () => {
  expect(await outcomes(overwrite, false)).toEqual(['f=bb']);
});

test('a call in flight takes effect wholly, partly or not at all', async () => {
  expect(await outcomes(inFlight(overwrite), false)).toEqual(['f=aa', 'f=ba', 'f=bb']);
  expect(await outcomes(inFlight((files) => files.rename('f', 'g')))).toEqual(['f=aa', 'g=aa']);
});

test('the hash of a run depends on the written bytes', async () => {
  const hashOf = async (letters: string): Promise<string> =>
    (await crashAfter((files) => files.write('f', 0, sectors(letters)), 1))[1].traceHash;
  expect(await hashOf('b')).toBe(await hashOf('b'));
  expect(await hashOf('b')).not.toBe(await hashOf('c'));
});

test('the arguments that real files refuse are refused, and a long read is not', async () => {
  await crashAfter(async (files) => {
    const names = ['', 'a/b', '..', '.hidden', 'a b', 'a'.repeat(256)].map((name) => files.create(name));
    const calls = [...names, files.rename('f', '../g'), files.read('f', -1, 1), files.truncate('f', 0.5)];
    await Promise.all(calls.map((call) => expect(call).rejects.toMatchObject({ code: 'InvalidArgument' })));
    expect(await files.read('f', 0, 2 ** 40)).toHaveLength(2 * SECTOR_BYTES);
  }, 1);
});

/** Runs `script` with a first call of `method` that fails and does its harm, and collects what the files then have. */
async function outcomesOfFailure(method: keyof Files, script: (files: Files, evict: () => void) => Promise<unknown>) {
  const found = new Set<string>();
  for (let seed = 1; seed <= 30; seed++) {
    const directory = new SimulatedDirectory();
    directory.changeName('create', 'f');
    directory.write('f', 0, sectors('aa'));
    directory.file('f').beginSync().complete();
    const run = await runStores(
      async ({ simulation }) => {
        let [calls, draws] = [0, 0];
        const below = (bound: number): number => simulation.choices.choose(FATE, 0, draws++, bound);
        const fails = (call: keyof Files) => call === method && ++calls === 1 && below;
        const timing = new DiskTiming(simulation.choices, 1, () => 1);
        const host = { simulation, actor: 'store 1', directory, timing, isAlive: () => true, fails };
        await script(new SimulatedFiles(host).facade(), () => directory.evict());
      },
      { seed },
    );
    expect(run.failure).toBeUndefined();
    found.add(lettersOf(directory.read('f', 0, Infinity)));
  }
  return [...found].sort();
}

async function syncTwice(files: Files): Promise<void> {
  await overwrite(files);
  await expect(files.sync('f')).rejects.toMatchObject({ code: 'DiskError' });
  await files.sync('f');
}

test('a failed sync drops sectors that no second sync stores, but reads see them until an eviction', async () => {
  expect(await outcomesOfFailure('sync', syncTwice)).toEqual(['bb']);
  expect(await outcomesOfFailure('sync', (files, evict) => syncTwice(files).then(evict))).toEqual([
    'aa',
    'ab',
    'ba',
    'bb',
  ]);
});

test('a dropped sector is stored if it is written again', async () => {
  const rewrite = async (files: Files, evict: () => void): Promise<void> => {
    await syncTwice(files);
    await files.write('f', 0, sectors('b').subarray(0, 1));
    await files.sync('f');
    evict();
  };
  expect(await outcomesOfFailure('sync', rewrite)).toEqual(['ba', 'bb']);
});

test('a failed write can stop inside a sector', async () => {
  expect(await outcomesOfFailure('write', (files) => overwrite(files).catch(() => undefined))).toEqual(['?a', 'b?']);
});
