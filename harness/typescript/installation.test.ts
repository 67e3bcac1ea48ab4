import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { checkBuild, howToReinstall } from '#harness/typescript/installation';
import { pendingInstall } from '#harness/typescript/pending-install';

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'typekv-test-'))));
afterEach(() => rmSync(folder, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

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
  const pendingWith = (typekv: string): unknown => {
    write('package.json', `\ufeff${JSON.stringify({ dependencies: { typekv } })}`);
    return pendingInstall(join(folder, 'node_modules', place));
  };
  expect(pendingWith(NEW)).toBeUndefined();
  write(`node_modules/${record}`, line);
  expect(pendingWith(NEW)).toMatchObject({ manager, archive: 'typekv-1.0.0-bb.tgz' });
  for (const good of [OLD, OLD.replace(':', ':./'), 'file:../typekv.tgz']) expect(pendingWith(good)).toBeUndefined();
});
