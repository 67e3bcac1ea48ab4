/** Goal: a start that the machine prevents names the remedy, and never advises a step that discards intact data. */
import { explainStart, fatalError, type StoreUnusable } from './start-failures';

function diskError(storeId: number, message: string): StoreUnusable {
  const failure = { name: 'TypeKVError', code: 'DiskError', message, stack: undefined };
  return explainStart(storeId, '.cluster', { failure, code: 1, signal: null }) as StoreUnusable;
}

const FULL = 'IO error: store/000005.ldb: No space left on device';
const DAMAGED = '000005.log is damaged: at byte 0, a record is cut off';

test.each([
  [FULL, 'free some space'],
  ['ENOSPC: no space left on device, write', 'free some space'],
  ['IO error: store/000005.ldb: Disk quota exceeded', 'free some space'],
  ['IO error: store/000005.ldb: Disc quota exceeded', 'free some space'],
  ['Unknown system error -122: Unknown system error -122, write', 'free some space'],
  ['IO error: store/000005.ldb: File too large', 'ulimit -f'],
  ['IO error: store/LOCK: Read-only file system', 'writable'],
  ["EACCES: permission denied, open 'store/FORMAT'", 'permission to read and write'],
  ['IO error: store/LOCK: Permission denied', 'permission to read and write'],
  ["EMFILE: too many open files, open 'store/CURRENT'", 'ulimit -n'],
  ['IO error: store/LOCK: Too many open files in system', 'ulimit -n'],
])('after "%s", the advice has "%s", and neither a replacement nor a recovery', (cause, remedy) => {
  const { message } = fatalError([diskError(1, cause), diskError(2, cause)], { local: 3, all: 3 })!;
  expect(message).toContain(remedy);
  expect(message).not.toMatch(/recover|replace/);
});

test('a recovery is advised only if the intact stores are no majority', () => {
  const advice = (...causes: string[]): string =>
    fatalError(
      causes.map((cause, i) => diskError(i + 1, cause)),
      { local: 3, all: 3 },
    )!.message;
  expect(advice(DAMAGED, FULL)).not.toContain('cluster recover');
  expect(advice(DAMAGED, DAMAGED, FULL)).toContain('cluster recover');
});

test('a machine starts without one of its two stores if the stores of other machines complete the majority', () => {
  expect(fatalError([diskError(1, DAMAGED)], { local: 2, all: 4 })).toBeUndefined();
  expect(fatalError([diskError(1, DAMAGED)], { local: 2, all: 2 })!.message).toContain('cluster recover');
});

test('if the only store of a machine is damaged, the advice is to replace it, and not to recover the cluster', () => {
  const damaged = diskError(1, DAMAGED);
  expect(fatalError([damaged], { local: 1, all: 3 })).toBe(damaged);
});
