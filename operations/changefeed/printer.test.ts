/** Goal: a power failure never leaves a position without the changes before it. Method: record the calls, in order. */
import fs from 'node:fs';

import { bytesOf } from '#kit/bytes';
import type { ResolvedChanges } from '#kit/changes/change';

import { KeyLines } from './key-lines';
import type { PositionFile } from './position-file';
import { printer } from './printer';

const TIMES = { startTimestamp: 4n, commitTimestamp: 5n };
const CHANGE = { key: bytesOf('key'), value: bytesOf('value'), ...TIMES };
const FOUND: ResolvedChanges = { transactions: [{ changes: [CHANGE], ...TIMES }], resolved: 7n };

afterEach(() => jest.restoreAllMocks());

/** Prints one transaction to an output that is a file, and returns the calls. One of them may fail. */
async function callsOf(failing?: string): Promise<string[]> {
  const calls: string[] = [];
  const call = (name: string): Error | undefined => {
    calls.push(name);
    return name === failing ? new Error('the disk has failed') : undefined;
  };
  jest.spyOn(fs, 'fstatSync').mockReturnValue({ isFile: () => true, mode: 0o600, size: 0 } as fs.Stats);
  jest.spyOn(fs, 'fsyncSync').mockImplementation(() => {
    const error = call('sync');
    if (error !== undefined) throw error;
  });
  jest.spyOn(process.stdout, 'write').mockImplementation((_, written: unknown) => {
    setImmediate(() => (written as (error?: Error) => void)(call('write')));
    return true;
  });
  const file = { write: () => call('position') } as unknown as PositionFile;
  const take = printer({ lines: new KeyLines(false), file, showsResolved: false });
  await take(FOUND).catch((error: Error) => calls.push(error.name));
  return calls;
}

test.each([
  [undefined, ['write', 'sync', 'position']],
  ['write', ['write', 'OutputLost']],
  ['sync', ['write', 'sync', 'OutputLost']],
])('a position is saved only after the write and the sync (failing: %s)', async (failing, calls) => {
  expect(await callsOf(failing)).toEqual(calls);
});
