import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { bytesOf } from '#kit/bytes';
import { put, SYNC } from '#kit/engines/conformance/engine-helpers';

import { LevelEngine } from '../level-engine';

/** Ends the current pause of `patrolTables`, so that the test controls when the next table is checked. */
let endPause: () => void = () => undefined;

jest.mock('node:timers/promises', () => ({
  setTimeout: (_delay: number, _value: undefined, { signal }: { signal: AbortSignal }) =>
    new Promise<void>((resolve, reject) => {
      const abort = (): void => reject(new Error('aborted'));
      signal.addEventListener('abort', abort);
      endPause = () => {
        signal.removeEventListener('abort', abort);
        resolve();
      };
    }),
}));

test('a table damaged while the database is open is found: from then on, nothing is read or written', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'typekv-patrol-'));
  // Opened for the second time, LevelDB moves the entries of its log to a table.
  for (const value of ['1', '2']) {
    const before = new LevelEngine({ directory });
    await before.open();
    await before.write([put('a', value)], SYNC);
    await before.close();
  }
  const engine = new LevelEngine({ directory });
  await engine.open();
  const snapshot = engine.snapshot();
  const read = (): Promise<Uint8Array | undefined> => snapshot.get('default', bytesOf('a'));

  const passes = async (): Promise<void> => {
    for (let i = 0; i < 20; i++) {
      endPause();
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  };
  await passes();
  expect(await read()).toEqual(bytesOf('2'));

  const [table] = readdirSync(directory).filter((name) => name.endsWith('.ldb'));
  // Modify the file in place: the patrol must never see an empty file.
  const file = openSync(join(directory, table!), 'r+');
  writeSync(file, Uint8Array.of(readFileSync(file)[3]! ^ 4), 0, 1, 3);
  closeSync(file);
  let problem: unknown;
  while (problem === undefined) {
    await passes();
    problem = await read().then(
      () => undefined,
      (error: unknown) => error,
    );
  }
  const message =
    `the database in ${directory} cannot be used: ${table} is damaged: ` +
    'at byte 0, the checksum of a block does not match';
  const damaged = expect.objectContaining({ code: 'DiskError', message });
  expect(problem).toEqual(damaged);
  await expect(engine.write([put('b', '1')], SYNC)).rejects.toEqual(damaged);
  await expect(snapshot.iterator('default').next()).rejects.toEqual(damaged);
  await engine.close();
  rmSync(directory, { recursive: true });
});
