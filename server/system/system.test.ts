/**
 * Goal: `System` uses only calls that exist on each platform. Method: replace the system calls with fakes that return
 * the outputs of real systems.
 */
import type { ChildProcess } from 'node:child_process';

import { parentIsGone } from './parent-is-gone';
import { System } from './system';
import { macos, NO_CALLS, WINDOWS } from './testing/fake-systems';

const PS = '    1     0  13520\n  501     1   2048\n70312   501 409600\n';

test('macOS lists its processes with ps, in bytes', () => {
  const system = macos(() => PS);
  expect(system.whyNot('process table')).toBeUndefined();
  expect(system.processes()).toContainEqual({ id: 70312, parent: 501, residentBytes: 400 * 2 ** 20 });
  expect(system.peakBytes(501)).toBe(2 * 2 ** 20);
});

test('Linux lists its processes from /proc, without those that end meanwhile', () => {
  const files: Record<string, string> = {
    '/proc/2/status': 'Name:\tkthreadd\nPPid:\t0\n',
    '/proc/7/status': 'Name:\tPPid: 9\nPid:\t7\nPPid:\t1\nVmHWM:\t    8 kB\nVmRSS:\t    4 kB\n',
  };
  const system = new System('linux', { ...NO_CALLS, list: () => ['2', '7', '8', 'self'], read: (file) => files[file] });
  expect(system.processes()).toEqual([
    { id: 2, parent: 0, residentBytes: 0 },
    { id: 7, parent: 1, residentBytes: 4_096 },
  ]);
  expect([system.peakBytes(7), system.peakBytes(8)]).toEqual([8_192, undefined]);
});

test.each([
  ['Windows', WINDOWS],
  ['macOS', macos(() => undefined)],
  ['Linux', new System('linux', NO_CALLS)],
])('a %s machine that cannot list its processes says so', (name, system) => {
  expect(system.processes()).toBeUndefined();
  expect(system.whyNot('process table')).toContain(name);
});

test('a tree of processes is a process group on macOS, and a child that is not detached on Windows', () => {
  const [killChild, killGroup] = [jest.fn(), jest.fn()];
  const child = { pid: 7, kill: killChild } as unknown as ChildProcess;
  const mac = macos(() => PS, killGroup);
  mac.killTree(child);
  WINDOWS.killTree(child);
  expect([mac.treeOptions.detached, killGroup.mock.calls]).toEqual([true, [[-7]]]);
  expect([WINDOWS.treeOptions.detached, killChild.mock.calls]).toEqual([false, [['SIGKILL']]]);
});

test('exit code 1 means a kill only on Windows', () => {
  const exit = { code: 1, signal: null };
  expect([WINDOWS.signalOf(exit, false), macos(() => PS).signalOf(exit, false)]).toEqual(['SIGKILL', null]);
});

test('Windows opens a file without a shell', () => {
  expect(WINDOWS.openCommand('C:\\R&D\\a.html')).toEqual([
    'rundll32',
    'url.dll,FileProtocolHandler',
    'C:\\R&D\\a.html',
  ]);
});

test.each([
  ['is gone if the process has another parent', 1, undefined, true],
  ['is gone if its id stays, as on Windows, but no process has it', 7, 'ESRCH', true],
  ['is not gone while it runs', 7, undefined, false],
  ['is not gone if it belongs to another user', 7, 'EPERM', false],
])('a parent %s', (_, ppid, code, isGone) => {
  const kill = (): void => {
    if (code !== undefined) throw Object.assign(new Error(code), { code });
  };
  expect(parentIsGone(7, { ppid, kill })).toBe(isGone);
});
