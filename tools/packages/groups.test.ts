/**
 * Goal: a group is installed once, completely, and in the version of its lock file. Method: a temporary checkout, and a
 * fake npm that writes a package with a program.
 */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { runNpm } from '#cli/package-manager';
import { UsageError } from '#grader/usage-error';

import { GROUPS, installGroup } from './groups';

jest.mock('#cli/package-manager', () => ({ runNpm: jest.fn() }));
jest.mock('#cli/print', () => ({ printError: jest.fn() }));

const npm = jest.mocked(runNpm);
let root: string;

function write(file: string, text: string): void {
  fs.mkdirSync(dirname(file), { recursive: true });
  fs.writeFileSync(file, text);
}

/** The program of the fake package has the text of the lock file. */
function fakeNpm(folder: string): string {
  write(join(folder, 'node_modules/tool/package.json'), '{ "version": "1.0.0", "bin": { "run": "run.js" } }');
  fs.copyFileSync(join(folder, 'package-lock.json'), join(folder, 'node_modules/tool/run.js'));
  fs.mkdirSync(join(folder, 'node_modules/.bin'));
  fs.symlinkSync('../tool/run.js', join(folder, 'node_modules/.bin/run'));
  return '';
}

const lock = (text: string): void => write(join(root, 'tools/packages/lint/package-lock.json'), text);
const install = (): void => installGroup('lint', root);
const program = (): string => fs.readFileSync(join(root, 'node_modules/.bin/run'), 'utf8');
const installations = (): string[] => fs.readdirSync(join(root, 'node_modules/.groups/lint'));

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'typekv-groups-'));
  fs.mkdirSync(join(root, 'node_modules'));
  write(join(root, 'tools/packages/lint/package.json'), '{ "dependencies": { "tool": "1.0.0" } }');
  lock('first');
  npm.mockReset().mockImplementation(fakeNpm);
});

afterEach(() => fs.rmSync(root, { recursive: true }));

test('a group is installed once, and its packages and programs are in node_modules', () => {
  install();
  install();
  expect(program()).toBe('first');
  expect(npm).toHaveBeenCalledTimes(1);
});

test('a changed lock file replaces the installation', () => {
  install();
  lock('second');
  install();
  expect(program()).toBe('second');
  expect(installations()).toHaveLength(1);
});

test('if npm fails, the error has its message and the next step, and the next call tries again', () => {
  npm.mockImplementationOnce((folder) => {
    fakeNpm(folder);
    throw new UsageError('no network');
  });
  expect(install).toThrow(/could not be installed.\nno network\n.*npm run packages lint$/);
  expect(installations()).toEqual([]);
  install();
  expect(program()).toBe('first');
});

test('the files of a killed installation are not used, and are removed', () => {
  install();
  const home = join(root, 'node_modules/.groups/lint', installations()[0]!);
  write(join(home, 'node_modules/tool/run.js'), 'half');
  fs.renameSync(home, `${home}-killed`);
  install();
  expect(program()).toBe('first');
  expect(installations()).toHaveLength(1);
});

test('if another process finishes first, both use its installation', () => {
  npm.mockImplementationOnce((folder) => {
    install();
    return fakeNpm(folder);
  });
  install();
  expect(program()).toBe('first');
  expect(installations()).toHaveLength(1);
});

test('a removed link is made again without npm, and a removed package is installed again', () => {
  install();
  fs.unlinkSync(join(root, 'node_modules/tool'));
  install();
  expect([program(), npm.mock.calls.length]).toEqual(['first', 1]);
  fs.rmSync(fs.realpathSync(join(root, 'node_modules/tool')), { recursive: true });
  install();
  expect([program(), npm.mock.calls.length]).toEqual(['first', 2]);
});

test('a package that npm has put into node_modules is replaced only if it has another version', () => {
  write(join(root, 'node_modules/tool/package.json'), '{ "version": "1.0.0" }');
  install();
  expect(npm).not.toHaveBeenCalled();
  write(join(root, 'node_modules/tool/package.json'), '{ "version": "0.9.0" }');
  install();
  expect(program()).toBe('first');
});

test('each folder is a group whose lock file pins its packages, and npm ci installs none of them', () => {
  type Entry = { version: string; integrity?: string; dependencies: Record<string, string> };
  const read = (file: string): unknown => JSON.parse(fs.readFileSync(join(__dirname, file), 'utf8'));
  const locked = (folder: string) =>
    (read(`${folder}/package-lock.json`) as { packages: Record<string, Entry> }).packages;
  expect(fs.readdirSync(__dirname).filter((name) => !name.includes('.'))).toEqual(GROUPS);
  const ofCheckout = locked('../..');
  for (const group of GROUPS) {
    const packages = locked(group);
    for (const [name, version] of Object.entries((read(`${group}/package.json`) as Entry).dependencies)) {
      expect([name, packages[`node_modules/${name}`]?.version]).toEqual([name, version]);
      expect([name, ofCheckout[`node_modules/${name}`]]).toEqual([name, undefined]);
    }
    expect(Object.keys(packages).filter((path) => packages[path]!.integrity === undefined)).toEqual(['']);
  }
});
