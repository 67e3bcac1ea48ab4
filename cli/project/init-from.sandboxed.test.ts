import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { Command } from 'commander';

import { define, warningAboutPath } from '#cli/commands/init';
import { installPackages } from '#cli/package-manager';
import { UsageError } from '#grader/usage-error';
import { folderForFile } from '#harness/testing/fixtures';

// Packing TypeKV takes long, and does not affect which work is copied.
jest.mock('#cli/project/own-package', () => ({ addOwnPackage: () => Promise.resolve('file:typekv.tgz') }));
jest.mock('#cli/package-manager');
jest.mock('#cli/print');
// The sandbox cannot load the formatter, which is an ES module. The layout of the stubs does not matter here.
jest.mock('oxfmt', () => ({ format: (_: string, code: string) => Promise.resolve({ code, errors: [] }) }));

const home = folderForFile();

async function init(project: string, flags: object): Promise<unknown> {
  return define(new Command())(project as never, flags as never);
}

const FILES = { 'lab1/own.ts': "import '../shared/keys';", 'shared/keys.ts': '', 'unused.ts': '' };

test.each([
  ['labs', ['lab1/own.ts', 'shared/keys.ts', 'unused.ts']],
  ['downloads', ['lab1/own.ts', 'shared/keys.ts']],
])('init --from copies the parts and their helpers from a folder %s/', async (name, copied) => {
  const [from, project] = [join(home, name), join(home, `from-${name}`)];
  for (const [path, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(from, path)), { recursive: true });
    writeFileSync(join(from, path), text);
  }
  await init(project, { from, install: false });
  expect(Object.keys(FILES).filter((path) => existsSync(join(project, 'labs', path)))).toEqual(copied);
});

test('after a failed installation, the folder is as before, and the same command works', async () => {
  const project = join(home, 'offline');
  mkdirSync(project);
  writeFileSync(join(project, '.DS_Store'), '');
  jest.mocked(installPackages).mockImplementationOnce(() => {
    mkdirSync(join(project, 'node_modules'));
    throw new UsageError('npm error network');
  });
  await expect(init(project, { install: true })).rejects.toThrow(/network\nNo project was made: .* again\.$/);
  expect(readdirSync(project)).toEqual(['.DS_Store']);
  expect(await init(project, { install: true })).toBe(0);
});

test('init never touches an existing project, and says how to finish an interrupted one', async () => {
  const project = join(home, 'interrupted');
  await init(project, { install: false });
  await expect(init(project, { install: true })).rejects.toThrow(/If init was interrupted, run \w+ install/);
  expect(existsSync(join(project, 'labs', 'lab1'))).toBe(true);
});

test('init --from names a file that is not text, and leaves no folder', async () => {
  const [from, project] = [join(home, 'binary'), join(home, 'from-binary')];
  mkdirSync(join(from, 'lab1'), { recursive: true });
  writeFileSync(join(from, 'lab1', 'raw-api.ts'), Uint8Array.of(0, 5, 22, 7, 0, 2, 0, 0));
  await expect(init(project, { from, install: false })).rejects.toThrow(/raw-api\.ts.*Save it as UTF-8/);
  expect(existsSync(project)).toBe(false);
});

test('init warns of an ampersand in the path only on Windows', () => {
  expect(warningAboutPath('C:\\OneDrive - A&M\\kv', 'win32')).toContain('Move the project');
  expect(warningAboutPath('C:\\my kv (1)', 'win32')).toBeUndefined();
  expect(warningAboutPath('/A&M/kv', 'linux')).toBeUndefined();
});
