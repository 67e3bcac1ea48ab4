/**
 * Goal: on macOS and Windows, each resource limit of a grade is either enforced or reported as missing.
 * Method: fake the operating system and the child process, and trigger the periodic check directly.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { EventEmitter } from 'node:events';

import type { System } from '#server/system/system';
import { macos, WINDOWS } from '#server/system/testing/fake-systems';

import { GradeProcess, missingLimits } from './grade-process';
import type { JobSettings } from './job';
import { findSandbox } from './sandbox';

jest.mock('node:child_process', () => ({ ...jest.requireActual<object>('node:child_process'), spawn: jest.fn() }));

/** With 0 minutes, the time limit is exceeded at the first check, unless another limit is exceeded first. */
const LIMITS = { bytes: 100 * 2 ** 20, processes: 3, minutes: 0 };
const SETTINGS: JobSettings = { options: { parts: ['lab1'], assumed: [], seeds: null, seedBase: 1 } };

let child: ChildProcess;

function killChild(): void {
  queueMicrotask(() => child.emit('exit', null, 'SIGKILL'));
  child.kill = () => false;
}

function startOn(system: System, limits = LIMITS): GradeProcess {
  child = Object.assign(new EventEmitter(), {
    pid: 7,
    stdout: new EventEmitter(),
    stderr: new EventEmitter(),
    kill: killChild,
  }) as unknown as ChildProcess;
  jest.mocked(spawn).mockReturnValue(child);
  return new GradeProcess('folder', 'results.json', SETTINGS, limits, undefined, system);
}

/** Runs the periodic check of the last grade now. */
function check(): void {
  (jest.mocked(setInterval).mock.lastCall![0] as () => void)();
}

beforeEach(() => jest.spyOn(globalThis, 'setInterval'));
afterEach(() => jest.restoreAllMocks());

test.each([
  ['7 1 60000\n8 7 60000\n9 1 900000\n', 'The grade used more than 100 MB of memory.'],
  ['7 1 1\n8 7 1\n9 8 1\n10 8 1\n', 'The grade had more than 3 processes.'],
  ['7 1 60000\n9 1 900000\n', 'The grade took more than 0 minutes.'],
])('on macOS, a grade with the processes %j ends at its limit', async (ps, reason) => {
  const grade = startOn(
    macos(
      () => ps,
      () => child.kill(),
    ),
  );
  check();
  expect(await grade.end).toEqual({ kind: 'failed', reason });
});

test('on Windows, a grade ends at its time limit', async () => {
  const grade = startOn(WINDOWS);
  check();
  expect(await grade.end).toEqual({ kind: 'failed', reason: 'The grade took more than 0 minutes.' });
});

test.each([
  ['', 'killed'],
  ['TypeError: x is not a function', 'failed'],
])('on Windows, a grade that prints %j and ends with code 1 counts as %s', async (stderr, kind) => {
  const grade = startOn(WINDOWS);
  child.stderr!.emit('data', Buffer.from(stderr));
  child.emit('exit', 1, null);
  expect((await grade.end).kind).toBe(kind);
});

test.each([
  ['', { reason: expect.stringContaining('ulimit -u') as string, isOfMachine: true }],
  ['started', { reason: 'The grade ended with exit code 2.' }],
])('a grade that prints %j and then sleeps is stopped only if it has not started', async (line, end) => {
  const grade = startOn(WINDOWS, { ...LIMITS, minutes: 60 });
  if (line !== '') child.stdout!.emit('data', line);
  for (let i = 0; i < 200; i++) check();
  await Promise.resolve();
  child.emit('exit', 2, null);
  expect(await grade.end).toEqual({ kind: 'failed', ...end });
});

test('the limits and the sandbox that a system lacks are named', () => {
  const mac = macos(() => '1 0 1\n');
  expect(missingLimits(WINDOWS)).toContain(
    'the total memory and the number of processes of a submission are not limited',
  );
  expect(missingLimits(mac)).toBeUndefined();
  expect(findSandbox(mac).problem).toBe('macOS has no bubblewrap.');
});
