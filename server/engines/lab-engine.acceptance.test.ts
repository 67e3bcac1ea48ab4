import { cpSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import type { Engine } from '#kit/engine';
import type { CheckedEngine } from '#kit/engines/checked-engine';
import { describeEngine } from '#kit/engines/conformance';
import { createEngine } from '#labs/lab7a/engine';

import { type DiskEngine, LEVEL_DB } from './disk-engine';
import { labEngine } from './lab-engine';

const root = folderForFile();
let folders = 0;
const newFolder = (): string => join(root, String(folders++));

/** With so little memory, the conformance suite reaches flushes and compactions. */
const OWN = labEngine('lab7a', createEngine, 16 * 1024);
const REFERENCE = labEngine('lab7a-reference', createEngine);

const directories = new WeakMap<Engine, string>();

function engineIn(directory: string): Engine {
  const engine = OWN.make({ directory });
  directories.set(engine, directory);
  return engine;
}

describeEngine('the engine of lab7a on real files', {
  make: async () => engineIn(newFolder()),
  reopen: async (engine) => engineIn(directories.get(engine)!),
  openHandles: (engine) => (engine as CheckedEngine).openHandles(),

  /** Copies the files as they are now, which is their state after the process is killed. */
  async crash(engine) {
    const copy = newFolder();
    // Windows cannot read a locked file.
    cpSync(directories.get(engine)!, copy, { recursive: true, filter: (path) => !path.endsWith('engine-lock') });
    await engine.close();
    return engineIn(copy);
  },
});

async function writtenBy(kind: DiskEngine, directory = newFolder()): Promise<string> {
  const engine = kind.make({ directory });
  await engine.open();
  await engine.close();
  return directory;
}

test.each([
  ['LevelDB', 'your engine of lab7a', LEVEL_DB, OWN],
  ['your engine of lab7a', 'LevelDB', OWN, LEVEL_DB],
  ['the reference engine of lab7a', 'your engine of lab7a', REFERENCE, OWN],
])('the data of %s are refused by %s, and stay as they are', async (writerTitle, readerTitle, writer, reader) => {
  const directory = await writtenBy(writer);
  const before = readdirSync(directory, { recursive: true });
  await expect(reader.make({ directory }).open()).rejects.toMatchObject({
    code: 'DiskError',
    message: expect.stringContaining(`it has the data of ${writerTitle}, which ${readerTitle} cannot read`),
  });
  expect(readdirSync(directory, { recursive: true })).toEqual(before);
});

test('without the file FORMAT, no engine takes the data of another one for an empty folder', async () => {
  const [ofLevel, ofLab] = [await writtenBy(LEVEL_DB), await writtenBy(OWN)];
  for (const directory of [ofLevel, ofLab]) rmSync(join(directory, 'FORMAT'));
  await expect(OWN.make({ directory: ofLevel }).open()).rejects.toThrow('it has the data of LevelDB');
  await expect(LEVEL_DB.make({ directory: ofLab }).open()).rejects.toThrow('FORMAT is missing');
});

test('only one engine has a folder open; the next one can open it after the close', async () => {
  const directory = newFolder();
  const [first, second] = [OWN.make({ directory }), OWN.make({ directory })];
  await first.open();
  await expect(second.open()).rejects.toThrow('another process or engine has it open');
  await first.close();
  await second.open();
  await second.close();
});

test('a damaged lock does not keep the data from opening', async () => {
  const directory = await writtenBy(OWN);
  writeFileSync(join(directory, 'engine-lock', 'CURRENT'), '');
  await expect(writtenBy(OWN, directory)).resolves.toBe(directory);
});

test('an engine that fails to open releases the folder', async () => {
  const directory = newFolder();
  const broken = labEngine('lab7a', () => {
    throw new Error('a bug');
  });
  await expect(broken.make({ directory }).open()).rejects.toThrow('a bug');
  await expect(writtenBy(OWN, directory)).resolves.toBe(directory);
});
