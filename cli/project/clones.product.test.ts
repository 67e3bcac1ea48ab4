/** Goal: the settings of a student's machine do not change what is committed. Method: ask the real git and npm. */
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { packFolder } from '#cli/pack/pack-edition';
import { runInstall } from '#cli/package-manager';
import { folderForFile } from '#harness/testing/fixtures';

import { projectFiles } from './project-files';

const home = folderForFile();

function write(path: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(join(home, path)), { recursive: true });
  writeFileSync(join(home, path), text);
  chmodSync(join(home, path), mode);
}

test("an outer .gitignore drops no file of a project, and still hides the student's private files", async () => {
  const secrets = ['.env', '.vscode/sftp.json', 'key.json'];
  const made = ['.typekv/typekv-1.tgz', '.typekv/given-files.json', 'package-lock.json'];
  for (const [path, text] of await projectFiles('kv', 'file:.typekv/typekv-1.tgz')) write(`outer/kv/${path}`, text);
  for (const path of [...made, ...secrets]) write(`outer/kv/${path}`, '');
  write('outer/.gitignore', '.* .typekv/ *.tgz *.json *.js *.yml *.yaml *.md log*'.replaceAll(' ', '\n'));
  const git = (...words: string[]): string =>
    execFileSync('git', words, { cwd: join(home, 'outer/kv'), encoding: 'utf8' });
  git('init', '--quiet', '..');
  expect(git('ls-files', '--others', '--ignored', '--exclude-standard').trim().split('\n')).toEqual(secrets);
});

test('the archive does not depend on the modes of its files', () => {
  const [usual, strict] = [0o644, 0o600].map((mode) => {
    write(`${mode}/package.json`, '{ "name": "typekv", "version": "1.0.0" }', mode);
    write(`${mode}/.vscode/tasks.json`, '{}', mode);
    return readFileSync(packFolder(join(home, String(mode))), 'hex');
  });
  expect(strict).toBe(usual);
});

test('after a pull, npm installs another edition of the same version', () => {
  for (const name of ['old', 'new']) {
    write(`${name}-edition/package.json`, '{ "name": "typekv", "version": "1.0.0" }');
    write(`${name}-edition/typekv`, name);
    write(`${name}/package.json`, JSON.stringify({ dependencies: { typekv: `file:${name}.tgz` } }));
    cpSync(packFolder(join(home, `${name}-edition`)), join(home, name, `${name}.tgz`));
    runInstall('npm', join(home, name));
  }
  for (const file of ['package.json', 'package-lock.json', 'new.tgz'])
    cpSync(join(home, 'new', file), join(home, 'old', file));
  // npm's record is older than TypeKV's folder as soon as a command has made its cache there.
  utimesSync(join(home, 'old/node_modules/.package-lock.json'), 1, 1);
  runInstall('npm', join(home, 'old'));
  expect(readFileSync(join(home, 'old/node_modules/typekv/typekv'), 'utf8')).toBe('new');
});
