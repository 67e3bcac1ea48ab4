/** Tests the watchdog in real processes, because the pool acts on its reports. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';

import { type Spin, WatchdogLines, type WatchdogReport } from '#harness/workers/pool/protocol';

const SETUP = `
  const { Worker } = require('node:worker_threads');
  const beats = new SharedArrayBuffer(8);
  const workerData = { beats, blockedSeconds: 2, maxBytes: 400e6, descriptor: 1 };
  new Worker(${JSON.stringify(join(__dirname, 'watchdog.js'))}, { workerData, execArgv: [] }).unref();
  const counters = new Int32Array(beats);
  counters[1] = 300;
`;

/** Runs a program under a watchdog until it reports a death, or ends by itself. */
function watched(program: string): Promise<WatchdogReport | undefined> {
  const child = spawn(process.execPath, ['-e', `${SETUP}\n${program}`], { stdio: ['ignore', 'pipe', 'inherit'] });
  const lines = new WatchdogLines();
  return new Promise((resolve) => {
    let death: WatchdogReport | undefined;
    child.stdout.on('data', (chunk: Buffer) => {
      death ??= lines.take(chunk.toString()).find((report) => report?.kind !== 'alive');
      if (death !== undefined) child.kill('SIGKILL');
    });
    child.on('close', () => resolve(death));
  });
}

test.each([
  ['a synchronous loop', 'function spin() { for (;;); }  setTimeout(spin, 100);'],
  ['an endless chain of microtasks', 'async function spin() { for (;;) await null; }  setTimeout(spin, 100);'],
])('%s is reported with its stack', async (_, program) => {
  const report = (await watched(program)) as { kind: string; stack: { name: string }[] };
  expect([report.kind, report.stack.map(({ name }) => name).includes('spin')]).toEqual(['spinning', true]);
});

const SHORT_LOOP =
  'function sum() { let all = 0; for (let i = 0; i < 1e6; i++) all = (all * 31 + i) % 7; return all; }';

test.each([
  [
    'a loop that calls a short one',
    `${SHORT_LOOP} function spin() { for (let all = 0; ; ) all += sum(); } setTimeout(spin, 100);`,
  ],
  [
    'a loop that a short one calls',
    'function spin() { for (;;); } setTimeout(() => { for (let i = 0; i < 3; i++) spin(); }, 100);',
  ],
  [
    'a loop that awaits a short one',
    `${SHORT_LOOP} async function step() { await null; return sum(); ` +
      '} async function spin() { for (;;) await step(); } setTimeout(async () => { await spin(); }, 100);',
  ],
])('of %s, the function that does not return is found', async (_, program) => {
  const report = (await watched(program)) as Spin;
  expect(report.endless?.[0]).toMatchObject({ name: 'spin' });
});

test('a built-in function that does not end is reported without a stack', async () => {
  const program = 'setTimeout(() => Array.prototype.indexOf.call({ length: 2 ** 53 - 1 }, 1), 100);';
  expect(await watched(program)).toEqual({ kind: 'spinning', stack: [] });
});

test('a main thread that waits for something outside is reported, though it uses no CPU time', async () => {
  const program = 'setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0), 100);';
  expect(await watched(program)).toEqual({ kind: 'blocked' });
});

test('memory that V8 does not count is counted', async () => {
  const program = 'const held = []; setInterval(() => { counters[0]++; held.push(Buffer.alloc(50e6, 1)); }, 20);';
  expect(await watched(program)).toEqual({ kind: 'memory' });
});

test('a process with events, or without a task, is left alone', async () => {
  const busy = 'const timer = setInterval(() => counters[0]++, 50); setTimeout(() => clearInterval(timer), 2500);';
  const idle = 'counters[1] = 0; setTimeout(() => undefined, 2500);';
  expect(await Promise.all([watched(busy), watched(idle)])).toEqual([undefined, undefined]);
});

test('a process that nobody listens to any more is ended, though its main thread spins', async () => {
  const child = spawn(process.execPath, ['-e', `${SETUP}\ncounters[1] = 0; setTimeout(() => { for (;;); }, 100);`], {
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  // Close the pipe, as a killed parent would. The watchdog may first notice either the closed pipe or its new parent.
  child.stdout.once('data', () => child.stdout.destroy());
  const signal = new Promise((resolve) => child.on('exit', (_, by) => resolve(by)));
  expect(await signal).toBe('SIGKILL');
});
