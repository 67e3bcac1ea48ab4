/**
 * Goal: a test that hangs is ended and named, and the run fails. Method: jest runs such tests with our setup and
 * a short timeout.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const TIMEOUT_MS = 3_000;
const PASSING = `test('passes', () => {});`;

/** Runs jest on test files with these contents. */
async function runJest(...files: readonly string[]): Promise<{ hasPassed: boolean; output: string }> {
  const rootDir = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-watchdog-')));
  files.forEach((text, i) => writeFileSync(join(rootDir, `${i}.test.ts`), text));
  const config = {
    rootDir,
    transform: {},
    cacheDirectory: join(rootDir, 'cache'),
    globalTeardown: join(__dirname, 'exit-after-run.js'),
    runner: require.resolve('jest-light-runner/child-process'),
    setupFiles: [join(__dirname, 'setup.js')],
  };
  const words = [require.resolve('jest/bin/jest'), '--config', JSON.stringify(config), '--maxWorkers=2', '--no-colors'];
  const env = { ...process.env, JEST_TEST_TIMEOUT: String(TIMEOUT_MS) };
  const child = spawn(process.execPath, words, { cwd: rootDir, env, stdio: ['ignore', 'ignore', 'pipe'] });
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

test('a synchronous loop is reported with the file, the title and the function', async () => {
  const file = `function spin() { for (;;); } ${PASSING} describe('a group', () => { test('loops', () => spin()); });`;
  expect(await outputOfFailure(file)).toMatch(
    /A test hangs: 0\.test\.ts › a group loops\nIt used more than 1 s of CPU time.*\n +at spin /,
  );
});

test('an endless chain of microtasks fails its file, and the other files still run', async () => {
  const endless = `test('awaits forever', async () => { for (;;) await null; });`;
  const output = await outputOfFailure(endless, endless, PASSING);
  expect(output).toContain('A test hangs: 0.test.ts › awaits forever');
  expect(output).toContain('A test hangs: 1.test.ts › awaits forever');
  expect(output).toContain('Test Suites: 2 failed, 1 passed');
});

test.each([
  ['a hook', `afterEach(() => { for (;;); }); ${PASSING}`, '0.test.ts › passes'],
  [
    'a hook between tests',
    `${PASSING} describe('a', () => { beforeAll(() => { for (;;); }); ${PASSING} });`,
    '0.test.ts',
  ],
  ['the top level of a file', 'for (;;);', '0.test.ts'],
])('a loop in %s is reported', async (_, file, name) => {
  expect(await outputOfFailure(file)).toContain(`A test hangs: ${name}\n`);
});

test('a synchronous wait is reported', async () => {
  const file = `test('blocks', () => { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); });`;
  expect(await outputOfFailure(file)).toContain('A test hangs: 0.test.ts › blocks\nIt waited for more than 3 s.');
});

test('the limit holds per test, and a file with a longer timeout has a higher limit', async () => {
  const file = `
    const cpuMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
    function work(ms) { for (const end = cpuMs() + ms; cpuMs() < end; ); }
    test.each([1, 2, 3, 4])('short %i', () => work(400));
    test('long', () => { jest.setTimeout(60000); work(1400); });`;
  expect(await runJest(file)).toMatchObject({ hasPassed: true });
});

test('a test that waits forever is reported', async () => {
  const output = await outputOfFailure(`${PASSING} test('waits', () => new Promise(() => {}));`);
  expect(output).toContain('A test hangs: 0.test.ts › waits\nIt waited for more than 3 s.');
});

test('a test with an uncaught error fails', async () => {
  const file = `test('throws', () => new Promise(() => setTimeout(() => { throw new Error('late'); })));`;
  expect(await outputOfFailure(file)).toContain('Error: late');
});

test('a timer of a test does not keep jest alive, and its spies end with its file', async () => {
  const file = `test('spies', () => {
    const { max } = Math;
    expect(max(1, 2)).toBe(2);
    jest.spyOn(Math, 'max').mockImplementation((...numbers) => (numbers.join() === '1,2' ? 0 : max(...numbers)));
    setInterval(() => {}, 1000);
  });`;
  expect(await runJest(file, file, file)).toMatchObject({ hasPassed: true });
});
