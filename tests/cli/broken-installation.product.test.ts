/**
 * Goal: a wrong Node or a damaged installation gets one sentence with the cure, and never looks like lost points.
 * Method: run a copy of the checkout, and take files away from its packages.
 */
import { execFileSync, spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { parse } from 'acorn';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { inDelete } from '#grader/run/testing/broken-solution';

import { type Ended, ended, withoutNpm } from './testing/run-typekv';

const SYSTEM = `${process.platform}-${process.arch}`;
const GRADE = 'grade lab1 --test delete --test real-grpc --seeds 1 --workers 1 --fresh --solution';
const REINSTALL = 'delete the folder node_modules, and run npm install';

const copy = mkdtempSync(join(tmpdir(), 'typekv-broken-'));

beforeAll(() => {
  const names = readdirSync(PROJECT_ROOT).filter((name) => !name.startsWith('.'));
  execFileSync('cp', ['-RH', ...names, copy], { cwd: PROJECT_ROOT });
});

afterAll(() => rmSync(copy, { recursive: true }));

/** @param preload code that runs before the command */
function run(line: string, preload = ''): Promise<Ended> {
  writeFileSync(join(copy, 'preload.js'), preload);
  const words = ['-r', './preload.js', 'typekv', ...line.split(' ')];
  return ended(spawn(process.execPath, words, { cwd: copy, env: withoutNpm() }));
}

/** @param path in `node_modules` */
async function runWithout(path: string, line: string): Promise<Ended> {
  const [place, away] = [join(copy, 'node_modules', path), join(copy, 'away')];
  renameSync(place, away);
  return run(line).finally(() => renameSync(away, place));
}

function runWithNode(version: string): Promise<Ended> {
  return run('parts', `Object.defineProperty(process.versions, 'node', { value: '${version}' });`);
}

function expectSentence({ status, stderr }: Ended, cause: string, cure = REINSTALL): void {
  expect([status, stderr]).toEqual([EXIT.internalError, expect.stringMatching(/^.*\n$/)]);
  expect(stderr).toContain(cause);
  expect(stderr).toContain(cure);
}

test.each(['20.20.2', '24.21.0', '25.9.0'])('Node %s is refused', async (version) =>
  expectSentence(await runWithNode(version), version, 'install Node 26'),
);

test('each Node that package.json names runs without a warning', async () => {
  const { engines } = JSON.parse(readFileSync(join(copy, 'package.json'), 'utf8')) as { engines: { node: string } };
  for (const version of engines.node.match(/[\d.]+/g)!)
    expect(await runWithNode(version)).toMatchObject({ status: EXIT.pass, stderr: '' });
});

test.each(['typekv', 'cli/start.js'])('Node 10 can parse %s, so it gets to the check of its version', (file) => {
  const script = readFileSync(join(copy, file), 'utf8');
  expect(() => parse(script, { ecmaVersion: 2019, allowHashBang: true })).not.toThrow();
});

test.each([
  ['.', `${GRADE} reference`, 'is missing'],
  ['.', 'kv get a', 'is missing'],
  ['ses', `${GRADE} reference`, 'ses is missing'],
  ['@js-sdsl/ordered-map', `${GRADE} reference`, 'ordered-map is missing'],
  ['classic-level/prebuilds', 'cluster --help', 'classic-level has no working binary'],
  [
    '@esbuild',
    'debug lab2a --test simulated-elections --seed 1 --solution reference --no-open',
    'esbuild has no working binary',
  ],
])('without node_modules/%s, `%s` says to install again', async (path, line, cause) =>
  expectSentence(await runWithout(path, line), cause),
);

test('packages of another system are refused, even if all code is compiled already', async () => {
  await run('parts');
  expectSentence(await run('parts', "Object.defineProperty(process, 'arch', { value: 's390x' });"), '-s390x');
});

test('a compiler whose binary does not load is named', async () => {
  rmSync(join(copy, '.cache'), { recursive: true, force: true });
  const result = await run('parts', "process.dlopen = () => { throw new Error('invalid ELF header'); };");
  expectSentence(result, '@swc/core has no working binary');
});

test('on Windows on Arm, the cure for LevelDB is another Node', async () => {
  const preload = "Object.assign(process.env, { npm_config_platform: 'win32', npm_config_arch: 'arm64' });";
  expectSentence(await run('cluster --help', preload), 'LevelDB', 'the x64 build of Node');
});

test('a damaged file of the edition is reported as a failure of TypeKV', async () => {
  const folder = join(copy, 'grader', 'extra-tests');
  mkdirSync(folder);
  writeFileSync(join(folder, 'tests.json'), '{');
  const { status, stderr } = await run('parts').finally(() => rmSync(folder, { recursive: true }));
  expect([status, stderr]).toEqual([EXIT.internalError, expect.stringMatching(/^Internal error: TypeKV itself/)]);
});

test('a grade needs no binary of LevelDB', async () =>
  expect(await runWithout('classic-level/prebuilds', `${GRADE} reference`)).toMatchObject({ status: EXIT.pass }));

test('without the native type checker, a grade still shows type errors', async () => {
  const solution = inDelete("const count: number = 'one'; void count;");
  const { status, stdout } = await runWithout(
    `@typescript/typescript-${SYSTEM}/lib/tsc`,
    `${GRADE} ${solution.folder}`,
  );
  solution.discard();
  expect([status, stdout]).toEqual([EXIT.pass, expect.stringContaining('TS2322')]);
});
