/** Goal: `update` does no damage after a pull or a merge. Method: run it in a tiny project, without real packages. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Command } from 'commander';

import { define } from '#cli/commands/update';
import { installPackages } from '#cli/package-manager';
import { print } from '#cli/print';
import { pendingInstall } from '#harness/typescript/pending-install';

import { addOwnPackage } from './own-package';
import { projectFiles } from './project-files';
import { saveBase } from './saved-base';

jest.mock('#cli/package-manager', () => ({ installPackages: jest.fn(), packageManagerOf: () => 'npm' }));
jest.mock('#cli/print');
jest.mock('#harness/typescript/pending-install');
jest.mock('#cli/project/own-package', () => ({ addOwnPackage: jest.fn(), withOwnPackage: (text: string) => text }));
jest.mock('#cli/project/project-files', () => ({
  projectFiles: jest.fn(),
  withoutSecondContainer: (files: object) => files,
}));

const start = process.cwd();
const ARCHIVE = '.typekv/typekv-2.tgz';
let project: string;

beforeEach(() => {
  jest.resetAllMocks();
  project = realpathSync.native(mkdtempSync(join(tmpdir(), 'typekv-team-')));
  process.chdir(project);
  const files = new Map([['package.json', '{}']]);
  saveBase(project, files);
  writeFileSync('package.json', '{}');
  writeFileSync(ARCHIVE, '');
  jest.mocked(projectFiles).mockResolvedValue(files);
  jest.mocked(addOwnPackage).mockResolvedValue(`file:${ARCHIVE}`);
});
afterEach(() => {
  process.chdir(start);
  rmSync(project, { recursive: true });
});

async function update(flags: object = {}): Promise<unknown> {
  return define(new Command())(undefined as never, { install: true, ...flags } as never);
}

test('update installs even if no file changes', async () => {
  await update();
  expect(installPackages).toHaveBeenCalled();
});

test('after a change of the edition, update says what the team must do', async () => {
  jest.mocked(addOwnPackage).mockResolvedValue('file:.typekv/typekv-3.tgz');
  await update();
  expect(jest.mocked(print).mock.calls.join('\n')).toMatch(/--watch, restart it.*teammates to pull, run npm install/s);
});

describe("after a pull of a teammate's update", () => {
  beforeEach(() => {
    jest.mocked(addOwnPackage).mockResolvedValue('file:.typekv/typekv-1.tgz');
    jest.mocked(pendingInstall).mockReturnValueOnce({ project, archive: 'typekv-2.tgz', manager: 'npm' });
  });

  test('the old TypeKV installs the new one, and lets it do the update', async () => {
    jest.mocked(installPackages).mockImplementation(() => {
      mkdirSync('node_modules/typekv', { recursive: true });
      writeFileSync('node_modules/typekv/typekv', "require('fs').writeFileSync('ran', process.argv.slice(2).join());");
    });
    await update({ guided: true });
    expect([existsSync(ARCHIVE), readFileSync('ran', 'utf8')]).toEqual([true, 'update,--guided']);
  });

  test('--no-install is refused', () => expect(update({ install: false })).rejects.toThrow('Run npm install first'));

  test('a missing archive is named', async () => {
    rmSync(ARCHIVE);
    await expect(update()).rejects.toThrow(`${ARCHIVE}, which is missing`);
  });
});

test.each(['package.json', '.typekv/given-files.json', '.typekv/edition.json'])(
  'a damaged %s is named',
  async (path) => {
    writeFileSync(path, ['<<<<<<< ours', '{}', '=======', '{ }', '>>>>>>> theirs'].join('\r\n'));
    await expect(update()).rejects.toThrow(`${path} has conflict markers`);
    writeFileSync(path, '{');
    await expect(update()).rejects.toThrow(`${path} is damaged`);
    expect(addOwnPackage).not.toHaveBeenCalled();
  },
);
