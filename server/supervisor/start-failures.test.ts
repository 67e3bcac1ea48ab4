/** Goal: a start that the machine prevents names the remedy, and never advises a step that discards intact data. */
import { explainStart, problemKind, type StoreUnusable } from './start-failures';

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
])('after "%s", the advice has "%s", and the store does not count as lost', (cause, remedy) => {
  const { message, kind } = diskError(1, cause);
  expect(message).toContain(remedy);
  expect(kind).toBe('blocked');
});

test('a store counts as lost only if its disk is at fault, and never because of its code', () => {
  const kindOf = (name: string) => problemKind({ name, code: undefined, message: 'x', stack: undefined });
  expect(diskError(1, DAMAGED).kind).toBe('damaged');
  expect(['AssertionError', 'SolutionError', 'GaveUp'].map(kindOf)).toEqual(['crashed', 'blocked', 'stuck']);
});
