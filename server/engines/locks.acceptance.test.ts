/**
 * Goal: a lock stays with its holder, and a refusal names its true cause. Method: a second process tries the real
 * lock. The errors of other drives and of Windows are injected, in the words of LevelDB's env_posix.cc and env_win.cc.
 */
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { join, relative } from 'node:path';

import { ClassicLevel } from 'classic-level';

import { createEngine } from '#labs/lab7a/engine';
import { diskRemedy, isLocked, levelError } from '#server/leveldb/level-error';
import { type ProcessLock, takeLock } from '#server/leveldb/process-lock';
import { failureOf } from '#server/store-process/store-messages';
import { explainStart } from '#server/supervisor/start-failures';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';

import { type DiskEngine, LEVEL_DB } from './disk-engine';
import { labEngine } from './lab-engine';

let root: string;
let folder: string;

beforeEach(() => {
  root = makeTemporaryFolder('typekv-locks-');
  folder = join(root, 'data');
  fs.mkdirSync(folder);
  fs.symlinkSync(folder, join(root, 'link'), 'junction');
});

afterEach(() => {
  jest.restoreAllMocks();
  discardFiles(root);
});

async function openEngine(kind: DiskEngine, directory: string): Promise<ProcessLock> {
  const engine = kind.make({ directory });
  await engine.open();
  return { release: () => engine.close() };
}

function openInOtherProcess(directory: string): string {
  const program = `new (require('classic-level').ClassicLevel)(process.argv[1]).open()
    .then(() => 'opened', (error) => error.cause.code).then(console.log)`;
  return execFileSync(process.execPath, ['-e', program, directory], { encoding: 'utf8' }).trim();
}

function failToLock(message: string): void {
  const native = ClassicLevel.prototype as unknown as { _open(): Promise<void> };
  jest.spyOn(native, '_open').mockRejectedValue(Object.assign(new Error(message), { code: 'LEVEL_LOCKED' }));
}

describe.each<[string, (path: string) => Promise<ProcessLock>, string]>([
  ['LevelDB', (path) => openEngine(LEVEL_DB, path), '.'],
  ['the engine of lab7a', (path) => openEngine(labEngine('lab7a', createEngine), path), 'engine-lock'],
  ['takeLock', takeLock, '.'],
])('%s', (_, take, lockFolder) => {
  const refusal = async (): Promise<Error> => levelError('cannot open', await take(folder).catch((error) => error));

  test('a second open by any path is refused, and the first one keeps its lock', async () => {
    const first = await take(folder);
    for (const path of [folder, `${folder}/.`, relative('.', folder), join(root, 'link')])
      expect(await take(path).then(() => 'opened', isLocked)).toBe(true);
    expect(openInOtherProcess(join(folder, lockFolder))).toBe('LEVEL_LOCKED');
    await first.release();
    await (await take(join(root, 'link'))).release();
  });

  test('only one of several simultaneous opens succeeds, and it has the lock', async () => {
    const results = await Promise.allSettled([take(folder), take(join(root, 'link')), take(folder)]);
    const refused = results.filter((result) => result.status === 'rejected');
    expect(refused.map(({ reason }) => isLocked(reason))).toEqual([true, true]);
    expect(openInOtherProcess(join(folder, lockFolder))).toBe('LEVEL_LOCKED');
    for (const result of results) if (result.status === 'fulfilled') await result.value.release();
  });

  test.each(['No locks available', 'Operation not supported', 'Function not implemented', 'Invalid argument'])(
    'a drive that answers "%s" is not reported as another process, or as damage',
    async (reason) => {
      failToLock(`IO error: lock ${folder}/LOCK: ${reason}`);
      const error = await refusal();
      const failure = failureOf(error);
      expect(explainStart(1, root, { failure, code: 1, signal: null })).toMatchObject({
        kind: 'blocked',
        message: expect.stringContaining(`${reason}. This is not damage to the data: move the directory to a drive`),
      });
      jest.restoreAllMocks();
      await (await take(folder)).release();
    },
  );

  test.each(['Resource temporarily unavailable', 'Permission denied'])('"%s" is a held lock', async (reason) => {
    failToLock(`IO error: lock ${folder}/LOCK: ${reason}`);
    expect(isLocked(await refusal())).toBe(true);
  });

  test.each([
    ['EBUSY', true, undefined],
    ['EROFS', false, 'make the file system writable'],
  ])('on Windows in any language, the code %s decides whether the lock is held', async (code, isHeld, remedy) => {
    await (await take(folder)).release();
    failToLock(`IO error: LockFile ${folder}/LOCK: Ein Fehler.\r\n`);
    const original = fs.openSync;
    jest.spyOn(fs, 'openSync').mockImplementation((path, ...rest) => {
      if (String(path).endsWith('LOCK')) throw Object.assign(new Error(`${code}: open`), { code });
      return original(path, ...rest);
    });
    const error = await refusal();
    expect([isLocked(error), diskRemedy(error.message)]).toEqual([isHeld, remedy]);
  });
});
