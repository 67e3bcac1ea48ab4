import { WINDOWS } from '#server/system/testing/fake-systems';
import { deathOf, type ProcessExit } from '#harness/workers/pool/death-of';

const KILLED: ProcessExit = {
  code: null,
  signal: 'SIGKILL',
  stderr: '',
  ranTask: true,
  wasCompiling: false,
  residentBytes: 300,
  maxBytes: 500,
};

const NO_THREAD = { signal: 'SIGABRT', stderr: 'panicked at a.rs:\nfailed to spawn thread' } as const;

test.each<[string, Partial<ProcessExit>, string]>([
  ['killed by another process, or by the system', {}, 'killed'],
  ['asked to end', { signal: 'SIGTERM' }, 'killed'],
  ['killed while it held more than it may', { residentBytes: 501 }, 'memory'],
  ['ended before it had a task', { code: 1, signal: null, ranTask: false }, 'killed'],
  ['aborted by a compiler without threads', { ...NO_THREAD, wasCompiling: true }, 'killed'],
  ['aborted after its task printed the same words', NO_THREAD, 'exit'],
  [
    'aborted by the compiler for another reason',
    { ...NO_THREAD, stderr: `${NO_THREAD.stderr}\npanicked at b.rs`, wasCompiling: true },
    'exit',
  ],
  ['ended by itself', { code: 0, signal: null }, 'exit'],
  ['aborted by itself', { signal: 'SIGABRT' }, 'exit'],
  ['ended by a fault in memory', { signal: 'SIGSEGV' }, 'exit'],
  [
    'aborted because the heap was full',
    { signal: 'SIGABRT', stderr: 'FATAL ERROR: JavaScript heap out of memory' },
    'memory',
  ],
])('a process that was %s', (_, exit, kind) => {
  expect(deathOf({ ...KILLED, ...exit }).kind).toBe(kind);
});

test.each<[string, Partial<ProcessExit>, string]>([
  ['killed by taskkill', { code: 1 }, 'killed'],
  ['killed by Stop-Process', { code: 0xffffffff }, 'killed'],
  ['killed while it held more than it may', { code: 1, residentBytes: 501 }, 'memory'],
  ['ended by an uncaught error', { code: 1, stderr: 'TypeError: x is not a function' }, 'exit'],
  ['ended by a fault in memory', { code: 0xc0000005 }, 'exit'],
  ['aborted because the heap was full', { code: 134, stderr: 'FATAL ERROR: JavaScript heap out of memory' }, 'memory'],
])('on Windows, which reports no signals, a process that was %s', (_, exit, kind) => {
  expect(deathOf({ ...KILLED, signal: null, ...exit }, WINDOWS).kind).toBe(kind);
});
