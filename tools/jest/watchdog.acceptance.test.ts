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

const RUNNERS = {
  acceptance: { testTimeout: TIMEOUT_MS, testEnvironment: join(__dirname, 'environment.js') },
  unit: { runner: require.resolve('jest-light-runner/child-process'), setupFiles: [join(__dirname, 'unit-setup.js')] },
};

type Project = keyof typeof RUNNERS;

/** Runs jest on test files with these contents. */
async function runJest(project: Project, ...files: readonly string[]): Promise<{ hasPassed: boolean; output: string }> {
  const rootDir = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-watchdog-')));
  files.forEach((text, i) => writeFileSync(join(rootDir, `${i}.test.ts`), text));
  const config = {
    rootDir,
    transform: {},
    cacheDirectory: join(rootDir, 'cache'),
    globalTeardown: join(__dirname, 'exit-after-run.js'),
    ...RUNNERS[project],
  };
  const words = [require.resolve('jest/bin/jest'), '--config', JSON.stringify(config), '--maxWorkers=2', '--no-colors'];
  const env = { ...process.env, UNIT_TIMEOUT_MS: String(TIMEOUT_MS) };
  const child = spawn(process.execPath, words, { cwd: rootDir, env, stdio: ['ignore', 'ignore', 'pipe'] });
  let output = '';
  child.stderr.on('data', (chunk) => (output += String(chunk)));
  const [status] = (await once(child, 'close')) as [number | null];
  rmSync(rootDir, { recursive: true });
  return { hasPassed: status === 0, output };
}

async function outputOfFailure(project: Project, ...files: readonly string[]): Promise<string> {
  const { hasPassed, output } = await runJest(project, ...files);
  expect({ hasPassed, output }).toMatchObject({ hasPassed: false });
  return output;
}

test.concurrent('a synchronous loop is reported with the file, the title and the function', async () => {
  const file = `function spin() { for (;;); } ${PASSING} describe('a group', () => { test('loops', () => spin()); });`;
  expect(await outputOfFailure('acceptance', file)).toMatch(
    /A test hangs: 0\.test\.ts › a group › loops\nIt used more than 1 s of CPU time.*\n +at spin /,
  );
});

test.concurrent.each(['unit', 'acceptance'] as const)(
  '%s: endless microtasks fail only their file',
  async (project) => {
    const endless = `test('awaits forever', async () => { for (;;) await null; });`;
    const output = await outputOfFailure(project, endless, endless, PASSING);
    expect(output).toContain('A test hangs: 0.test.ts › awaits forever');
    expect(output).toContain('A test hangs: 1.test.ts › awaits forever');
    expect(output).toContain('Test Suites: 2 failed, 1 passed');
  },
);

test.concurrent.each([
  ['a hook', `afterEach(() => { for (;;); }); ${PASSING}`, 'passes › afterEach hook'],
  ['the top level of a file', 'for (;;);', 'while the file is loaded'],
])('a loop in %s is reported', async (_, file, name) => {
  expect(await outputOfFailure('acceptance', file)).toContain(`A test hangs: 0.test.ts › ${name}\n`);
});

test.concurrent('a synchronous wait is reported', async () => {
  const file = `test('blocks', () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); });`;
  expect(await outputOfFailure('acceptance', file)).toContain(
    'A test hangs: 0.test.ts › blocks\nIt waited for more than 3 s.',
  );
});

test.concurrent('a test that waits forever fails, and its timer does not keep jest alive', async () => {
  const output = await outputOfFailure(
    'acceptance',
    `test('waits', () => new Promise(() => setInterval(() => {}, 1000)));`,
  );
  expect(output).toMatch(/● waits\s+thrown: "Exceeded timeout of 3000 ms/);
  expect(output).toContain('A test left a socket, a timer or a process open.');
});

test.concurrent('the limit holds per test, and a test with a longer timeout has a higher limit', async () => {
  const file = `
    const cpuMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
    function work(ms) { for (const end = cpuMs() + ms; cpuMs() < end; ); }
    test.each([1, 2, 3, 4])('short %i', () => work(400));
    test('long', () => work(1400), 60000);`;
  expect(await runJest('acceptance', file)).toMatchObject({ hasPassed: true });
});

test.concurrent('a unit test that waits forever is reported', async () => {
  const output = await outputOfFailure('unit', `${PASSING} test('waits', () => new Promise(() => {}));`);
  expect(output).toContain('A test hangs: 0.test.ts › waits\nIt waited for more than 3 s.');
});

test.concurrent('a unit test with an uncaught error fails', async () => {
  const file = `test('throws', () => new Promise(() => setTimeout(() => { throw new Error('late'); })));`;
  expect(await outputOfFailure('unit', file)).toContain('Error: late');
});

test.concurrent('a timer of a unit test does not keep jest alive, and its spies end with its file', async () => {
  const file = `test('spies', () => {
    const { max } = Math;
    expect(max(1, 2)).toBe(2);
    jest.spyOn(Math, 'max').mockImplementation((...numbers) => (numbers.join() === '1,2' ? 0 : max(...numbers)));
    setInterval(() => {}, 1000);
  });`;
  expect(await runJest('unit', file, file, file)).toMatchObject({ hasPassed: true });
});
