import { mkdirSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { folderForTest, writeBelow } from '#harness/testing/fixtures';
import { checkBuild, checkPackages, howToReinstall } from '#harness/typescript/installation';
import { moduleTypeProblem } from '#harness/typescript/module-type';
import { pendingInstall } from '#harness/typescript/pending-install';
import { findProject, isInstalled } from '#harness/typescript/project';

let folder: string;
beforeEach(() => void (folder = folderForTest()));

const write = (path: string, text: string): void => writeBelow(folder, { [path]: text });

function link(path: string, target: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  symlinkSync(join(folder, target), join(folder, path), 'junction');
}

test.each([
  ['kv/node_modules', 'kv/node_modules.nosync', 'typekv'],
  ['kv/node_modules', 'outside/node_modules', 'typekv'],
  ['kv/node_modules/typekv', 'unpacked', '.'],
])('if %s is a link to %s, TypeKV is the package of that project', (path, target, inner) => {
  for (const file of ['kv/package.json', 'outside/package.json', `${target}/${inner}/dist/version.txt`])
    write(file, '');
  link(path, target);
  const root = join(folder, target, inner);
  expect([isInstalled(root), findProject(root, [join(folder, 'kv', 'labs')])]).toEqual([true, join(folder, 'kv')]);
});

test('a checkout is no package, even after a build', () => {
  for (const file of ['package.json', 'jest.config.js', 'dist/version.txt']) write(file, '');
  expect([isInstalled(folder), findProject(folder, [folder])]).toEqual([false, undefined]);
});

test('packages that Node cannot find behind a link are not called missing', () => {
  write('packages/typekv/package.json', '{ "dependencies": { "beside": "1" } }');
  write('packages/beside/package.json', '{}');
  expect(() => checkPackages(join(folder, 'packages', 'typekv'))).toThrow('whose name is not node_modules');
});

test('a package without a build of its own version is refused', () => {
  write('package.json', '{ "version": "2.0.0" }');
  expect(() => checkBuild(folder)).toThrow('--ignore-scripts=false');
  write('dist/version.txt', '1.0.0');
  expect(() => checkBuild(folder)).toThrow('--ignore-scripts=false');
  write('dist/version.txt', '2.0.0');
  expect(() => checkBuild(folder)).not.toThrow();
});

test('the advice for missing packages names the right folder, and overrules omit', () => {
  expect(howToReinstall('/kv/node_modules/typekv')).toMatch(/folder node_modules, .*--include=optional/);
  expect(howToReinstall('/cache/_npx/0a/node_modules/typekv')).toMatch(/folder \/cache\/_npx\/0a, .*npx --include/);
});

const [OLD, NEW] = ['file:.typekv/typekv-1.0.0-aa.tgz', 'file:.typekv/typekv-1.0.0-bb.tgz'];

test.each([
  ['npm', 'typekv', '.package-lock.json', `"resolved": "${OLD}"`],
  ['pnpm', '.pnpm/typekv@file+aa/node_modules/typekv', '.pnpm/lock.yaml', `specifier: ${OLD}`],
])('%s install is due only if the project names another archive', (manager, place, record, line) => {
  write(`node_modules/${place}/package.json`, '{}');
  if (manager === 'pnpm') link('node_modules/typekv', `node_modules/${place}`);
  const pendingWith = (typekv: string): unknown => {
    write('package.json', `\ufeff${JSON.stringify({ dependencies: { typekv } })}`);
    return pendingInstall(join(folder, 'node_modules', place));
  };
  expect(pendingWith(NEW)).toBeUndefined();
  write(`node_modules/${record}`, line);
  expect(pendingWith(NEW)).toMatchObject({ manager, archive: 'typekv-1.0.0-bb.tgz' });
  for (const good of [OLD, OLD.replace(':', ':./'), 'file:../typekv.tgz']) expect(pendingWith(good)).toBeUndefined();
});

test.each([
  [{ type: 'module', imports: { '#labs/*': './labs/*.ts' } }, expect.stringMatching(/^Remove "type": "module" from /)],
  [{ type: 'commonjs', imports: { '#labs/*': './labs/*.ts' } }, undefined],
  [{ type: 'module' }, undefined],
])('only a project with labs must not be an ES module: %j', (settings, problem) => {
  write('node_modules/typekv/package.json', '{}');
  write('package.json', JSON.stringify(settings));
  expect(moduleTypeProblem(join(folder, 'node_modules', 'typekv'))).toEqual(problem);
});
