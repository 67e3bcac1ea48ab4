/**
 * Produces the **golden screens**: what TypeKV prints for a known bug, and the text of an exam. Trace hashes do not
 * cover these texts. The name of a screen says what it shows:
 *
 * - `lab1/unsynced-write`: the grade of this mutant of the zoo, with the test and the seed that kill it;
 * - `commit/abort-on-timeout`: the grade of this mutant of an instructor's own lab, which `OWN_LABS` lists;
 * - `exam/lab4b`: the practice exam about this part of the reference, and its key.
 */
import { fork } from 'node:child_process';
import { on } from 'node:events';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT, type ExitCode } from '#cli/exit-codes';
import { SUITE_FOLDERS } from '#grader/catalogue/course-part';
import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { type Mutant, findMutants } from '#grader/mutants/mutants';
import { decodeEntities } from '#grader/next/markdown';
import { SolutionCache } from '#grader/result-cache/solution-cache';
import { PROJECT_ROOT, TYPESCRIPT_HOOK } from '#grader/root';
import { STRICT_VARIABLE } from '#grader/run/explain/omissions';
import { UsageError } from '#grader/usage-error';
import { DATA_ID, type FailureReport } from '#harness/report/report-data';
import { partsNamed } from '#kit/parts';
import { copyFiles, discardFiles, makeTemporaryFolder, writeFiles } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';
import { readMutant } from '#teach/labs/check/mutant-file';

interface OwnLab {
  /** The lab's folder, relative to the root of the project. */
  readonly path: string;
  /** The parts of TypeKV on which the lab builds. The grade takes them from the reference. */
  readonly needs: readonly string[];
  /** The mutants that each test kills. To save time, only that test runs for them. Other mutants get a whole grade. */
  readonly kills: Readonly<Record<string, readonly string[]>>;
}

const OWN_LABS: Readonly<Record<string, OwnLab>> = {
  commit: { path: 'teach/labs/example', needs: [], kills: {} },
  shards: {
    path: 'tests/assignments/shards',
    needs: ['lab2a', 'lab2c'],
    kills: {
      migration: ['early-handover-confirmed', 'clerk-keeps-configuration'],
      handover: ['serves-leaving-shard', 'handover-installed-twice', 'late-handover-refused'],
      retries: ['sessions-not-moved', 'retry-with-new-sequence'],
      'old-leader': ['local-read', 'proposal-term-ignored'],
      snapshots: ['sessions-not-in-snapshot', 'configuration-not-restored'],
      faults: ['late-reply-accepted'],
    },
  },
};

const GRADE_OPTIONS = ['--solution', 'mine', '--no-type-check', '--fresh'];

/** The screens of own labs. Those of a part, and of its exams, are in the part's folder. */
const OTHER_SCREENS = 'tests/screens';

function screensFolder(folder: string): string {
  return `${PARTS_FOLDER}/${folder}/screens`;
}

/** The file of a screen, as a path from the root of the project. */
export function screenFile(name: string): string {
  const [group = '', rest = ''] = name.split('/');
  if (group in OWN_LABS) return `${OTHER_SCREENS}/${name}.txt`;
  if (group !== 'exam') return `${screensFolder(group)}/${rest}.txt`;
  return `${screensFolder(partsNamed(rest)![0]!.folder)}/${name}.txt`;
}

export function recordedNames(): readonly string[] {
  const namesIn = (folder: string): string[] =>
    treeFiles(join(PROJECT_ROOT, folder)).flatMap((path) => (path.endsWith('.txt') ? [path.slice(0, -4)] : []));
  const ofParts = SUITE_FOLDERS.flatMap((folder) =>
    namesIn(screensFolder(folder)).map((name) => (name.startsWith('exam/') ? name : `${folder}/${name}`)),
  );
  return [...ofParts, ...namesIn(OTHER_SCREENS)].sort();
}

export function recordedScreen(name: string): string {
  return read(join(PROJECT_ROOT, screenFile(name)));
}

export interface Screen {
  readonly text: string;
  readonly reports: readonly FailureReport[];
}

/** Makes one screen at a time. All commands run in one process, which keeps its folder and its workers. */
export class ScreenMaker {
  private readonly mutants = findMutants();
  private readonly folder = makeTemporaryFolder('typekv-screen-');
  private readonly child = fork(join(__dirname, 'run-commands.ts'), {
    cwd: this.folder,
    execArgv: ['-r', TYPESCRIPT_HOOK],
    env: { ...process.env, [STRICT_VARIABLE]: '1' },
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  }).once('exit', () => discardFiles(this.folder));
  private readonly answers = on(this.child, 'message', { close: ['exit'] });

  async make(name: string): Promise<Screen> {
    const { folder } = this;
    for (const file of readdirSync(folder)) discardFiles(join(folder, file));
    const [group = '', rest = ''] = name.split('/');
    if (group === 'exam') return { text: await this.examText(rest), reports: [] };
    const words = group in OWN_LABS ? prepareOwnLab(group, rest, folder) : prepareMutant(name, this.mutants, folder);
    // Otherwise, a grade would begin with the seeds that failed for the previous screen, and compare their points.
    const solution = { name: 'mine', folder: join(folder, 'mine') };
    for (const cache of ['failed-seeds', 'grades']) new SolutionCache(cache, solution).write({});
    return { text: withStablePlace(await this.run(words)), reports: reportsIn(join(folder, 'reports')) };
  }

  close(): void {
    // The process then ends its workers, and exits.
    if (this.child.connected) this.child.disconnect();
  }

  private async examText(part: string): Promise<string> {
    await this.run(['exam', '--practice', part, '--seed', '1', '--solution', 'reference', '--workers', '1']);
    const pages = ['sheet', 'key'].map((page) => read(join(this.folder, 'reports', 'exam', `${page}.html`)));
    return pages.map(textOf).join('\n');
  }

  /** What a command prints. An internal error, even one in an explanation, gives no screen. */
  private async run(words: readonly string[]): Promise<string> {
    this.child.send(words);
    const { value } = await this.answers.next();
    const [answer] = (value ?? []) as [{ status: ExitCode; stdout: string }?];
    if (answer !== undefined && answer.stdout !== '' && answer.status !== EXIT.internalError) return answer.stdout;
    throw new UsageError(`typekv ${words.join(' ')} has failed. Its error is printed above.`);
  }
}

/** The data of the reports in a folder. */
export function reportsIn(folder: string): FailureReport[] {
  const pages = existsSync(folder) ? readdirSync(folder).filter((file) => file.endsWith('.html')) : [];
  const data = new RegExp(`id="${DATA_ID}">(.*?)</script>`, 's');
  return pages.map((file) => JSON.parse(data.exec(read(join(folder, file)))![1]!) as FailureReport);
}

/** Writes the solution with the mutant, and returns the command that grades it. */
function prepareMutant(id: string, mutants: readonly Mutant[], folder: string): string[] {
  const mutant = mutants.find((each) => each.id === id);
  if (mutant?.kill === undefined) throw new UsageError(`The zoo has no mutant ${id} with a recorded kill.`);
  const problem = injectMutant(mutant, folder);
  if (problem !== undefined) throw new UsageError(`${id}: ${problem}`);
  copyFiles(join(folder, 'reference'), join(folder, 'mine'));
  const { test, seed } = mutant.kill;
  return ['grade', test.split('/')[0]!, '--test', test, '--seed', String(seed ?? 1), ...GRADE_OPTIONS];
}

function prepareOwnLab(lab: string, mutant: string, folder: string): string[] {
  const { path, needs, kills } = OWN_LABS[lab]!;
  const source = join(PROJECT_ROOT, path);
  const solution = join(folder, 'mine', lab);
  copyFiles(source, join(folder, lab));
  copyFiles(join(source, 'solution'), solution);
  for (const [file, text] of readMutant(join(source, 'mutants', `${mutant}.yml`), solution)) writeFileSync(file, text);
  const course = { timezone: 'UTC', labs: [{ folder: lab, needs }], assignments: { a: { parts: [lab] } } };
  writeFiles(folder, new Map([['course.yml', JSON.stringify(course)]]));

  const words = ['grade', lab, '--course', 'course.yml', ...GRADE_OPTIONS];
  if (needs.length > 0) words.push('--assume', needs.join(','));
  const test = Object.keys(kills).find((id) => kills[id]!.includes(mutant));
  if (test !== undefined) words.push('--test', test);
  return words;
}

/** The text of one of our pages, with a line for each block, backticks around code, and `>` at a marked line. */
function textOf(page: string): string {
  const text = page
    .slice(page.indexOf('<article'), page.lastIndexOf('</article>'))
    .replaceAll(/<div class="[^"]*marked">/g, '> ')
    .replaceAll(/<\/?code\b[^>]*>/g, '`')
    .replaceAll(/<\/(?:h\d|p|div|li|dt|dd|tr|pre)>/g, '\n')
    .replaceAll(/<\/t[dh]>/g, ' ')
    .replaceAll(/<[^>]*>/g, '');
  return decodeEntities(text).replaceAll(/\s*\n/g, '\n');
}

/** The place in a test, without the checkout's folder, and without the line, which each edit of the test would move. */
function withStablePlace(text: string): string {
  return text.replace(/^(Test +)(?:.*\/(?=grader\/parts\/))?(.*):\d+$/m, '$1$2:…');
}

function read(file: string): string {
  return readFileSync(file, 'utf8');
}
