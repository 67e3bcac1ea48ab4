/**
 * Test helpers that install the student edition of TypeKV (the package without solutions) outside of the checkout, as a
 * student would. Each test file gets its own folder.
 */
import { cpSync, existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { designFolder, designsOf } from '#grader/mutants/designs';
import { copySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROJECT_ROOT } from '#grader/root';
import { PART_FOLDERS } from '#kit/parts';
import { sampleCourse, writeCourse } from '#teach/own-tests/testing/sample-course';

import { TYPEKV_OF_CHECKOUT, UserFolder } from './user-folder';

const student = new UserFolder(mkdtempSync(join(tmpdir(), 'typekv-edition-')));
const project = student.folder('my-kv');

/**
 * A student's folders: `student` contains `typekv.tgz`, `project` is the project inside it, and `home` is the path of
 * the installed package.
 */
export const STUDENT = { student, project, home: join(project.path, 'node_modules', 'typekv') } as const;

const NEWEST_NPM = 'npm@12';

/**
 * Declares the hooks that pack the edition with the sample course and without guesses, make the project, and remove
 * both. They use the newest npm.
 */
export function installEditionForTests(): void {
  let withNewestNpm: UserFolder;
  beforeAll(async () => {
    withNewestNpm = new UserFolder(student.path, [await installManager(NEWEST_NPM)]);
    const course = sampleCourse();
    writeCourse(join(student.path, 'course'), { ...course, 'course.yml': `guesses: false\n${course['course.yml']!}` });
    await withNewestNpm.output(`${TYPEKV_OF_CHECKOUT} pack --course course/course.yml --out typekv.tgz`);
  });
  beforeAll(() => withNewestNpm.output('npx --yes --prefer-offline ./typekv.tgz init my-kv'));
  afterAll(removeEdition);
}

/**
 * Installs a package manager, and returns the folder with its executables.
 * @param version the package and its version, such as `npm@12`
 */
export async function installManager(version: string): Promise<string> {
  const folder = student.folder(version);
  folder.write('package.json', '{ "private": true }');
  await folder.output(`npm install --prefer-offline --no-audit ${version}`);
  return join(folder.path, 'node_modules', '.bin');
}

/**
 * Copies the second solution into the project. It was written from the lab pages
 * alone, and differs from the reference solution wherever the pages allow it. A part in which students choose the
 * design gets the first of its other designs.
 */
export function copySolution(): void {
  copySecondSolution(join(project.path, 'labs'));
  for (const folder of PART_FOLDERS) {
    const [design] = designsOf(folder);
    if (design !== undefined)
      cpSync(join(PROJECT_ROOT, designFolder(design)), join(project.path, 'labs', folder), { recursive: true });
  }
}

/** Removes the student's folder, and the copy of the package that npx has kept in its cache. */
async function removeEdition(): Promise<void> {
  const installations = join((await student.output('npm config get cache')).trim(), '_npx');
  for (const name of existsSync(installations) ? readdirSync(installations) : []) {
    const file = join(installations, name, 'package.json');
    if (existsSync(file) && readFileSync(file, 'utf8').includes(basename(student.path)))
      rmSync(dirname(file), { recursive: true });
  }
  rmSync(student.path, { recursive: true });
}
