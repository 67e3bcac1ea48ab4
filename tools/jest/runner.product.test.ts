/**
 * Goal: a run is green only if all of its tests have run and passed, and a failure names its file. Method: jest runs
 * faulty test files with the settings of this checkout and a short timeout.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempDisposableSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { scripts } from '../../package.json';
import { readTimes } from './times';

const TIMEOUT_MS = 3_000;
const PASSING = `test('passes', () => {});`;
const FAILING = `test('fails', () => expect(1).toBe(2));`;
const UNIT = ['--selectProjects=unit', '--maxWorkers=1'];
const ACCEPTANCE = ['--selectProjects=acceptance', '--maxWorkers=1'];

interface Run {
  readonly hasPassed: boolean;
  readonly output: string;
}

/** Runs jest in a temporary folder with these files. The folder's name has characters that are special in patterns. */
async function runJestWith(
  words: readonly string[],
  files: Readonly<Record<string, string>>,
  times?: string,
): Promise<Run> {
  const temporary = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-jest-')));
  const folder = join(temporary, '[CS 451] (c++)');
  const config = `
    const config = require(${JSON.stringify(join(__dirname, 'config.js'))});
    const cacheDirectory = ${JSON.stringify(join(temporary, 'cache'))};
    const projects = config.projects.map((each) => ({ ...each, roots: [__dirname], cacheDirectory }));
    module.exports = { ...config, projects, testTimeout: ${TIMEOUT_MS} };`;
  for (const [name, text] of Object.entries({ 'jest.config.js': config, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const env = { ...process.env, TEST_TIMES: times };
  const child = spawn(process.execPath, [require.resolve('jest/bin/jest'), '--no-colors', ...words], {
    cwd: folder,
    env,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
  const [status] = (await once(child, 'close')) as [number | null];
  rmSync(temporary, { recursive: true });
  return { hasPassed: status === 0, output };
}

/** Runs unit tests with these contents, in the files `0.test.ts`, `1.test.ts` and so on. */
function runJest(...files: readonly string[]): Promise<Run> {
  return runJestWith(UNIT, Object.fromEntries(files.map((text, i) => [`${i}.test.ts`, text])));
}

function filesWith(verdict: 'PASS' | 'FAIL', output: string): readonly string[] {
  const lines = output.matchAll(new RegExp(`^${verdict} .*?([\\w.-]+\\.test\\.ts)`, 'gm'));
  return [...new Set([...lines].map((line) => line[1]!))].sort();
}

async function outputOfFailure(...files: readonly string[]): Promise<string> {
  const { hasPassed, output } = await runJest(...files);
  expect({ hasPassed, output }).toMatchObject({ hasPassed: false });
  return output;
}

test('a synchronous loop is reported with the file, the title and the function', async () => {
  const file = `function spin() { for (;;); } ${PASSING} describe('a group', () => { test('loops', () => spin()); });`;
  expect(await outputOfFailure(file)).toMatch(
    /A test hangs: 0\.test\.ts › a group loops\nIt computed for most of its 3 s.*\n +at spin /,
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
  expect(await outputOfFailure(file)).toContain('A test hangs: 0.test.ts › blocks\nIt waited for most of its 3 s.');
});

const WORK = `
  const cpuMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
  function work(ms) { for (const end = cpuMs() + ms; cpuMs() < end; ); }`;

const runAcceptance = (text: string): Promise<Run> => runJestWith(ACCEPTANCE, { 'a.acceptance.test.ts': text });

test('the limit holds per test, and a file with a longer timeout has a higher limit', async () => {
  const file = `${WORK}
    test.each([1, 2, 3, 4])('short %i', () => work(1000));
    test('long', () => { jest.setTimeout(60000); work(4500); });`;
  expect(await runAcceptance(file)).toMatchObject({ hasPassed: true });
});

test('the time in which the process of a test waits for a core does not count', async () => {
  // The program gets a tenth of a core. Its rival is no descendant of the test, because the rival's parent ends.
  const script = `taskset -pc "$(cut -d' ' -f39 /proc/$$/stat)" $$; (timeout 5 yes >/dev/null 2>&1 &);
    nice -n 10 timeout 5 yes >/dev/null; true`;
  const file = `test('a', () => { require('node:child_process').execSync(${JSON.stringify(script)}); });`;
  expect(await runAcceptance(file)).toMatchObject({ hasPassed: true });
});

// The second program loses its parent, and keeps the pipe open for which the test waits.
test.each(['yes >/dev/null', 'timeout 60 yes >/dev/null &'])('a loop in the program %s is reported', async (script) => {
  const file = `test('a', () => { require('node:child_process').execSync('${script}'); });`;
  const { output } = await runJestWith(ACCEPTANCE, { 'a.acceptance.test.ts': file }, '/dev/null');
  expect(output).toContain('A test hangs: a.acceptance.test.ts › a\nIt computed for most of its 3 s.');
});

test('a unit file that outgrows its budget is named, although each of its tests is quick', async () => {
  const output = await outputOfFailure(`${WORK} test.each([1, 2, 3])('%i', () => work(300));`, PASSING);
  expect([filesWith('FAIL', output), filesWith('PASS', output)]).toEqual([['0.test.ts'], ['1.test.ts']]);
  expect(output).toContain('the budget of a unit file is 0.75 s');
});

test('the table of a run has the time of a file with its processes, and only passed files are skipped', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'typekv-times-'));
  const table = join(folder.path, 'times.tsv');
  const code = JSON.stringify(`${WORK} work(1000);`);
  // The shell ends first, so the program becomes an orphan.
  const busy = `test('a', () => {
    const { execFileSync } = require('node:child_process');
    const pid = execFileSync('sh', ['-c', 'node -e "$0" & echo $!', ${code}]);
    while (require('node:fs').existsSync('/proc/' + Number(pid)));
  });`;
  const files = { 'b.acceptance.test.ts': FAILING, 'c.acceptance.test.ts': 'process.exit();' };
  await runJestWith(ACCEPTANCE, { 'a.acceptance.test.ts': busy, ...files }, table);
  const lines = [...readTimes(table)].filter(([path]) => path !== undefined);
  expect(lines.map(([, { result }]) => result)).toEqual(['passed', 'failed', 'begun']);
  expect(lines[0]![1].processorSeconds).toBeGreaterThanOrEqual(1);

  writeFileSync(table, '1\t1\tpassed\ttests/workflows.test.ts\n1\t1\tfailed\ttests/compare-and-swap.test.ts\n');
  const words = ['tests/workflows', 'tests/compare-and-swap', '--listTests', '--config', join(__dirname, 'config.js')];
  const { output } = await runJestWith(words, {}, table);
  expect(output.match(/[\w-]+\.test\.ts/g)).toEqual(['compare-and-swap.test.ts']);
});

test('a test that waits forever is reported', async () => {
  const output = await outputOfFailure(`${PASSING} test('waits', () => new Promise(() => {}));`);
  expect(output).toContain('A test hangs: 0.test.ts › waits\nIt waited for most of its 3 s.');
});

test('a test with an uncaught error fails', async () => {
  const file = `test('throws', () => new Promise(() => setTimeout(() => { throw new Error('late'); })));`;
  expect(await outputOfFailure(file)).toContain('Error: late');
});

test('the spies and fake timers of a test end with its file', async () => {
  const file = `test('spies', async () => {
    await new Promise((resolve) => setTimeout(resolve));
    const { max } = Math;
    expect(max(1, 2)).toBe(2);
    jest.spyOn(Math, 'max').mockImplementation((...numbers) => (numbers.join() === '1,2' ? 0 : max(...numbers)));
    jest.useFakeTimers();
  });`;
  expect(await runJest(file, file, file)).toMatchObject({ hasPassed: true });
});

test('a simulation that a test has left running is stopped, in each file of a worker', async () => {
  const helper = JSON.stringify(join(PROJECT_ROOT, 'harness/scenario/testing/stepped-simulation.ts'));
  const file = `const { SteppedSimulation } = require(${helper});
    let stop;
    test('starts', async () => { stop = jest.spyOn(await SteppedSimulation.start(), 'stop'); });
    test('was stopped', () => expect(stop).toHaveBeenCalled());`;
  const files = { 'a.acceptance.test.ts': file, 'b.acceptance.test.ts': file };
  expect(await runJestWith([...ACCEPTANCE, '--testTimeout=60000'], files)).toMatchObject({ hasPassed: true });
});

const HIDDEN_FAILURES = {
  rejection: `test('a', () => { void Promise.reject(new Error('lost')); });`,
  'missing-await': `test('a', () => { void expect(Promise.resolve(1)).resolves.toBe(2); });`,
  timer: `test('a', () => { setTimeout(() => expect(1).toBe(2), 0); });`,
  'after-all': `${PASSING} afterAll(() => { throw new Error('cleanup'); });`,
  exit: `test('a', () => process.exit(0)); ${FAILING}`,
  only: `test.only('a', () => {}); ${FAILING}`,
  'only-each': `it.only.each([1])('a', () => {}); ${FAILING}`,
  'concurrent-only': `test.concurrent.only('a', async () => {}); ${FAILING}`,
  'describe-only': `describe.only('a', () => { ${PASSING} }); ${FAILING}`,
  fit: `fit('a', () => {}); ${FAILING}`,
  fdescribe: `fdescribe('a', () => { ${PASSING} }); ${FAILING}`,
  failing: `test.failing('a', () => {});`,
  assertions: `test('a', () => expect.assertions(1));`,
  'test-timeout': `test('a', () => {}, 1);`,
  'each-timeout': `it.each([1])('a', () => {}, 1);`,
  'hook-timeout': `${PASSING} beforeAll(() => {}, 1);`,
  empty: '',
};

const HIDDEN_FAILURES_IN_NODE = {
  ...HIDDEN_FAILURES,
  'later-timer': `test('a', () => { setTimeout(() => expect(1).toBe(2), 300); });`,
  'later-loop': `test('a', () => { setTimeout(() => { for (;;); }, 300); });`,
  'exit-code': `test('a', () => { process.exitCode = 1; });`,
  killed: `test('a', () => { process.kill(process.pid, 'SIGKILL'); });`,
  'thrown-undefined': `${PASSING} throw undefined;`,
};

test.each([
  ['unit', '.test.ts', HIDDEN_FAILURES_IN_NODE],
  ['sandboxed', '.sandboxed.test.ts', { ...HIDDEN_FAILURES, timeout: `jest.setTimeout(1000); ${PASSING}` }],
])('in the project %s, each hidden failure fails its own file and no other', async (project, ending, failures) => {
  const faulty = Object.entries(failures).map(([name, text]) => [name + ending, text] as const);
  // jest starts with the largest file, so this one is between the others.
  const files = Object.fromEntries([...faulty, [`good${ending}`, PASSING.padEnd(60)]]);
  const { hasPassed, output } = await runJestWith([`--selectProjects=${project}`, '--runInBand'], files);
  expect({ hasPassed, failed: filesWith('FAIL', output), passed: filesWith('PASS', output) }).toEqual({
    hasPassed: false,
    failed: faulty.map(([name]) => name).sort(),
    passed: [`good${ending}`],
  });
});

test('a timer that stays behind fails its file, hides no other failure, and never fires in the next file', async () => {
  const leaving = `test('a', () => { setTimeout(() => expect(1).toBe(2), 3_600_000); });`;
  const failing = `test('a', () => { setInterval(() => globalThis.isNext && process.exit()); throw Error('x'); });`;
  const next = `test('b', (done) => { globalThis.isNext = true; setTimeout(done, 20); });`;
  const output = await outputOfFailure(leaving.padEnd(400), failing.padEnd(300), next);
  expect([filesWith('FAIL', output), filesWith('PASS', output)]).toEqual([['0.test.ts', '1.test.ts'], ['2.test.ts']]);
  expect(output).toContain('A test hangs: 0.test.ts left a timer');
  expect(output).toContain('Error: x');
});

test('a test gets none of the input of jest, and its output is shown', async () => {
  const file = `test('a', () => { console.log('read', require('node:fs').readFileSync(0).length, 'bytes'); });`;
  expect(await runJest(file)).toEqual({ hasPassed: true, output: expect.stringContaining('read 0 bytes') });
});

test('one worker runs the files of two projects', async () => {
  const words = ['--selectProjects=unit', '--selectProjects=acceptance', '--runInBand'];
  const { hasPassed, output } = await runJestWith(words, { 'a.test.ts': PASSING, 'b.acceptance.test.ts': PASSING });
  expect([hasPassed, filesWith('PASS', output)]).toEqual([true, ['a.test.ts', 'b.acceptance.test.ts']]);
});

test('coverage is reported by the script for the sandbox, and refused by the others', async () => {
  const bytes = JSON.stringify(join(PROJECT_ROOT, 'kit', 'bytes'));
  const files = { 'a.test.ts': `test('a', () => { require(${bytes}).bytesOf('a'); });` };
  const [, ...options] = scripts['test:sandbox'].replace(/ --config .*/, '').split(' ');
  expect((await runJestWith([...options, '--coverage'], files)).output).toMatch(/ bytes\.ts +\| +[1-9]/);
  expect(await runJestWith([...UNIT, '--coverage'], files)).toEqual({
    hasPassed: false,
    output: expect.stringContaining('npm run test:sandbox'),
  });
});

test("the preset finds exactly the tests in a student's labs, whatever the name of the folder", async () => {
  const preset = JSON.stringify(join(PROJECT_ROOT, 'harness', 'typescript', 'jest-preset.js'));
  const { output } = await runJestWith(['--listTests', '--cacheDirectory=../cache'], {
    'jest.config.js': `module.exports = { ...require(${preset}), transform: {} };`,
    'labs/lab1/a.test.ts': PASSING,
    'labs/lab1/b.spec.ts': PASSING,
    'labs/lab1/._a.test.ts': '\0',
    'notes/c.test.ts': PASSING,
    'backup/labs/lab1/d.test.ts': PASSING,
    'package.json': '{}',
  });
  expect(output.match(/[\w.]+\.(?:test|spec)\.ts/g)?.sort()).toEqual(['a.test.ts', 'b.spec.ts']);
});
