/**
 * The edition for a class, installed outside of the checkout as a student installs it. For tests: each test file has a
 * folder of its own.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { decodeText } from '#kit/decode-text';

import { TYPEKV_OF_CHECKOUT, UserFolder } from './user-folder';

const student = new UserFolder(mkdtempSync(join(tmpdir(), 'typekv-edition-')));
const project = student.folder('my-kv');

/** The folder with `typekv.tgz`, the project in it, and the path of the installed package. */
export const STUDENT = { student, project, home: join(project.path, 'node_modules', 'typekv') } as const;

/** npm 12 needs Node 22.22 or later. */
const NEWEST_NPM = Number.parseInt(process.versions.node) >= 24 ? 'npm@12' : 'npm@11';

/** Packs the edition and makes the project, both with the newest npm. */
export async function installEdition(): Promise<void> {
  const withNewestNpm = new UserFolder(student.path, [await installManager(NEWEST_NPM)]);
  await withNewestNpm.output(`${TYPEKV_OF_CHECKOUT} pack --without-solutions --out typekv.tgz`);
  await withNewestNpm.output('npx --yes --prefer-offline ./typekv.tgz init my-kv');
}

/** The folder with the programs of another package manager. @param version `npm@12` */
export async function installManager(version: string): Promise<string> {
  const folder = student.folder(version);
  folder.write('package.json', '{ "private": true }');
  await folder.output(`npm install --prefer-offline --no-audit ${version}`);
  return join(folder.path, 'node_modules', '.bin');
}

/**
 * Copies the second solution into the project. That solution was written from the pages alone, and differs from the
 * reference wherever the pages allow it.
 */
export function copySolution(): void {
  cpSync(join(PROJECT_ROOT, 'tests', 'grader', 'second-solution'), join(project.path, 'labs'), { recursive: true });
}

/** Also removes the installation that npx has kept in its cache. */
export async function removeEdition(): Promise<void> {
  const installations = join((await student.output('npm config get cache')).trim(), '_npx');
  for (const name of existsSync(installations) ? readdirSync(installations) : []) {
    const file = join(installations, name, 'package.json');
    if (existsSync(file) && decodeText(readFileSync(file)).includes(basename(student.path)))
      rmSync(dirname(file), { recursive: true });
  }
  rmSync(student.path, { recursive: true });
}
