/**
 * Goal: a test that hangs is ended and named, and the run fails. Method: jest runs such tests with our environment and
 * a short timeout.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const TIMEOUT_MS = 3_000;
const PASSING = `test('passes', () => {});`;

/**
 * Runs jest on test files with these contents. jest runs a single file in its main process, and several files in
 * workers.
 */
async function runJest(...files: readonly string[]): Promise<{ hasPassed: boolean; output: string }> {
  const rootDir = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-watchdog-')));
  files.forEach((text, i) => writeFileSync(join(rootDir, `${i}.test.js`), text));
  const config = {
    rootDir,
    transform: {},
    cacheDirectory: join(rootDir, 'cache'),
    testTimeout: TIMEOUT_MS,
    testEnvironment: join(__dirname, 'native-environment.js'),
    runtime: join(__dirname, 'shared-modules-runtime.js'),
    globalTeardown: join(__dirname, 'exit-after-run.js'),
  };
  const words = [require.resolve('jest/bin/jest'), '--config', JSON.stringify(config), '--maxWorkers=2', '--no-colors'];
  const child = spawn(process.execPath, words, { cwd: rootDir, stdio: ['ignore', 'ignore', 'pipe'] });
  let output = '';
  child.stderr.on('data', (chunk) => (output += String(chunk)));
  const [status] = (await once(child, 'close')) as [number | null];
  rmSync(rootDir, { recursive: true });
  return { hasPassed: status === 0, output };
}

async function outputOfFailure(...files: readonly string[]): Promise<string> {
  const { hasPassed, output } = await runJest(...files);
  expect({ hasPassed, output }).toMatchObject({ hasPassed: false });
  return output;
}

test.concurrent('a synchronous loop is reported with the file, the title and the function', async () => {
  const file = `function spin() { for (;;); } ${PASSING} describe('a group', () => { test('loops', () => spin()); });`;
  expect(await outputOfFailure(file)).toMatch(
    /A test hangs: 0\.test\.js › a group › loops\nIt used more than 1 s of CPU time.*\n +at spin /,
  );
});

test.concurrent('an endless chain of microtasks fails its file, and the other files still run', async () => {
  const endless = `test('awaits forever', async () => { for (;;) await null; });`;
  const output = await outputOfFailure(endless, endless, PASSING);
  expect(output).toContain('A test hangs: 0.test.js › awaits forever');
  expect(output).toContain('A test hangs: 1.test.js › awaits forever');
  expect(output).toContain('Test Suites: 2 failed, 1 passed');
});

test.concurrent.each([
  ['a hook', `afterEach(() => { for (;;); }); ${PASSING}`, 'passes › afterEach hook'],
  ['the top level of a file', 'for (;;);', 'while the file is loaded'],
])('a loop in %s is reported', async (_, file, name) => {
  expect(await outputOfFailure(file)).toContain(`A test hangs: 0.test.js › ${name}\n`);
});

test.concurrent('a synchronous wait is reported', async () => {
  const file = `test('blocks', () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); });`;
  expect(await outputOfFailure(file)).toContain('A test hangs: 0.test.js › blocks\nIt waited for more than 3 s.');
});

test.concurrent('a test that waits forever fails, and its timer does not keep jest alive', async () => {
  const output = await outputOfFailure(`test('waits', () => new Promise(() => setInterval(() => {}, 1000)));`);
  expect(output).toMatch(/● waits\s+thrown: "Exceeded timeout of 3000 ms/);
  expect(output).toContain('A test left a socket, a timer or a process open.');
});

test.concurrent('the limit holds per test, and a test with a longer timeout has a higher limit', async () => {
  const file = `
    const cpuMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
    function work(ms) { for (const end = cpuMs() + ms; cpuMs() < end; ); }
    test.each([1, 2, 3, 4])('short %i', () => work(400));
    test('long', () => work(1400), 60000);`;
  expect(await runJest(file)).toMatchObject({ hasPassed: true });
});

test.concurrent('an uncaught error fails the test that caused it, also among concurrent tests', async () => {
  const callback = `() => { setTimeout(resolve); throw new Error('late'); }`;
  const throwsLater = `() => new Promise((resolve) => setTimeout(${callback}))`;
  const output = await outputOfFailure(`
    jest.setTimeout(60000);
    test('sequential', ${throwsLater});
    test.concurrent('concurrent', ${throwsLater});
    test.concurrent('innocent', () => new Promise((resolve) => setTimeout(resolve, 100)));`);
  expect(output.match(/(?<=● ).*/g)).toEqual(['sequential', 'concurrent']);
});
