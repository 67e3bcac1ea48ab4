/** What the readers of the manual do by hand between two commands: write code, download submissions, and so on. */
import { cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { zipSync } from 'fflate';

import { PROJECT_ROOT } from '#grader/root';
import { VERSION } from '#grader/version';
import { sampleCourse } from '#teach/own-tests/testing/sample-course';
import { cachedBuild } from '#tools/package/cached-build';

import { UserFolder } from '../cli/testing/user-folder';
import type { PageReader } from './page-reader';

/** Writes lab1, except that its storage does not sync. */
export function writeUnsyncedLab1(project: string): void {
  cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(project, 'labs', 'lab1'), { recursive: true });
  const file = join(project, 'labs', 'lab1', 'standalone-storage.ts');
  writeFileSync(file, readFileSync(file, 'utf8').replace('{ sync: true }', '{ sync: false }'));
}

/** Puts the package beside the reader's folder. All readers share one build of it. */
export async function receivePackage({ home }: PageReader): Promise<void> {
  const output = join(home, '..', 'package');
  const name = `typekv-${VERSION}.tgz`;
  // `dist/` must not appear in the checkout, so npm packs a copy. The checkout builds it, because it has the caches.
  await cachedBuild({ name: 'package', root: PROJECT_ROOT, output }, async () => {
    await new UserFolder(output).output(`
      set -e
      mkdir copy && cd "${PROJECT_ROOT}"
      git ls-files -z -co --exclude-standard | tar --null -cT - | tar -xC "${output}/copy"
      node -r ./harness/typescript/register.js tools/package/prepack.ts "${output}/copy/dist"
      cd "${output}/copy" && npm pack --ignore-scripts --pack-destination .. && cd .. && rm -r copy`);
  });
  renameSync(join(output, name), join(home, '..', name));
}

/** Writes `submissions.zip` as Canvas does. Ada's archive has the files of `lab1` in its folder `labs`. */
function writeDownload(folder: string, lab1: string, labs: string): void {
  const files = readdirSync(lab1).map((name) => [`${labs}/lab1/${name}`, readFileSync(join(lab1, name))] as const);
  const download = zipSync({ 'lovelaceada_123_4567_my-kv.zip': zipSync(Object.fromEntries(files)) });
  writeFileSync(join(folder, 'submissions.zip'), download);
}

/** Downloads Ada's lab1 and the roster from Canvas, and puts them beside the reader's folder. */
export function downloadFromCanvas({ home }: PageReader): void {
  writeDownload(join(home, '..'), join(PROJECT_ROOT, 'reference', 'lab1'), 'my-kv/labs');
  const roster = ['Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (77)', '"Lovelace, Ada",123,,ada,A,'];
  writeFileSync(join(home, '..', 'roster.csv'), roster.join('\n'));
}

/** The course file that `docs/assistants.md` shows, with its regrade. */
function assistantsCourse(): string {
  return /```yaml\n([^]*?)```/.exec(readFileSync(join(PROJECT_ROOT, 'docs', 'assistants.md'), 'utf8'))![1]!;
}

/** Does the instructor's work before `docs/assistants.md`: grades Ada's lab1, which does not sync. */
export async function gradeForAssistant(reader: PageReader): Promise<void> {
  const course = join(reader.home, '..');
  writeUnsyncedLab1(join(course, 'ada'));
  writeDownload(course, join(course, 'ada', 'labs', 'lab1'), 'labs');
  writeFileSync(join(course, 'course.yml'), assistantsCourse().replace(/ +students:[^]*/, ''));
  await reader.type('npx typekv class ../submissions.zip --course ../course.yml --out ../grades/store');
}

export function recordRegrade({ home }: PageReader): void {
  writeFileSync(join(home, '..', 'course.yml'), assistantsCourse());
}

/** Saves the course file for own tests of `docs/course-file.md`, without its hidden test. */
export function listOwnTest({ home }: PageReader): void {
  writeFileSync(join(home, '..', 'course.yml'), sampleCourse()['course.yml']!.replace(/.*hidden: true.*/, ''));
}

/** Enters a clone in which the reader has solved a stub that the origin has changed since. */
export async function enterOutdatedClone(reader: PageReader): Promise<void> {
  await reader.type(`
    export GIT_CONFIG_GLOBAL=/dev/null GIT_AUTHOR_NAME=a GIT_COMMITTER_NAME=a EMAIL=a@example.edu
    git init -q -b main ../origin && cd ../origin && mkdir labs
    echo stub > labs/a.ts && git add . && git commit -qm stub && git clone -q . ../clone
    echo newer stub > labs/a.ts && git commit -qam newer
    cd ../clone && echo solution > labs/a.ts && git commit -qam solution`);
}

/** Connects to the SQL server as soon as it listens, creates a table, and reads its rows in order. */
export async function createTable(reader: PageReader): Promise<void> {
  const client = 'mariadb -h 127.0.0.1 -P 4000 -u root test --skip-column-names';
  await reader.type(`until ${client} -e 'SELECT 1'; do sleep 0.2; done`);
  const statements = 'CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (2), (1); SELECT id FROM t ORDER BY id';
  await reader.type(`${client} -e '${statements}'`, ['1', '2']);
}

/** Reads the changes that `docs/lab6c.md` shows. It starts another feed, because the page's may have begun too late. */
export async function readAccounts(reader: PageReader): Promise<void> {
  await reader.type('npx typekv changefeed --solution labs --directory .site --prefix acct --from 0 --once', [
    '{"key":"acct/alice","value":"20","timestamp":"471434481115070464"}',
    '{"key":"acct/bob","value":"25","timestamp":"471434481115070464"}',
  ]);
}
