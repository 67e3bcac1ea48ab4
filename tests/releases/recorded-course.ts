/**
 * Goal: an instructor can upgrade in the middle of a term. Method: continue the course that each release has recorded.
 * One student is graded again and one hands in late, and then `term` and `exam` run on the same folders.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { parse } from 'csv-parse/sync';

import { EXIT } from '#cli/exit-codes';
import { pagesIn } from '#grader/exam/sheets/paper';
import { VERSION } from '#grader/version';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { treeFiles } from '#server/system/list-files';
import type { ClassResults } from '#teach/class/results';
import { readJson } from '#tools/release/names';
import { COURSE_COMMANDS, COURSE_FOLDER } from '#tools/release/sample-course';

import { callTypekvIn } from '../cli/testing/call-typekv';

/** The releases that have recorded a course, the oldest first. */
export const RECORDED: readonly string[] = RELEASED_FILES.releasesWith(COURSE_FOLDER);

export function testRecordedCourse(release: string): void {
  const recorded = mkdtempSync(join(tmpdir(), 'typekv-recorded-'));
  const home = mkdtempSync(join(tmpdir(), 'typekv-course-'));
  beforeAll(() => {
    for (const folder of [recorded, home]) RELEASED_FILES.of(release).restore(folder, COURSE_FOLDER);
  });
  afterAll(() => {
    for (const folder of [recorded, home]) rmSync(folder, { recursive: true });
  });

  /** Runs a command that must end with `exitCode`, and returns its error or else its output. */
  async function run(words: readonly string[], exitCode: number = EXIT.pass): Promise<string> {
    const ended = await callTypekvIn(home, ...words);
    expect(ended).toEqual({ ...ended, status: exitCode });
    return exitCode === EXIT.usage ? ended.stderr : ended.stdout;
  }

  /** Versions up to 0.5.0 stored only a hash of the rules of a row. */
  const hasRules = !['0.4.0', '0.5.0'].includes(release);
  const read = (name: string, folder = home): string => readFileSync(join(folder, name), 'utf8');
  const oneLine = (text: string): string => text.replace(/\s+/g, ' ');
  const totals = (folder: string): string[] =>
    parse<{ total: string }>(read('term/term.csv', folder), { bom: true, columns: true }).map(({ total }) => total);
  const changedPages = (): string[] =>
    treeFiles(join(recorded, 'exam'))
      .filter((name) => name.endsWith('.html'))
      .filter((name) => !readFileSync(join(home, 'exam', name)).equals(readFileSync(join(recorded, 'exam', name))));

  const gradeFiles = (folder: string): string[][] =>
    treeFiles(folder, 'grades', { isSkipped: () => false }).map((name) => [name, read(name, folder)]);
  const UNKNOWN_TESTS = 'Graded with own tests that may have changed';

  test('term gives the same totals, and writes nothing into the grades', async () => {
    const output = await run(COURSE_COMMANDS.term, EXIT.failed);
    expect(totals(home)).toEqual(totals(recorded));
    expect(output.includes(UNKNOWN_TESTS)).toBe(release === '0.4.0');
    expect(gradeFiles(home)).toEqual(gradeFiles(recorded));
  });

  test('a commit that is unfinished, in the format of versions up to 0.7.0, can be finished', async () => {
    const results = readJson(home, 'grades/class.json');
    const record = readJson(home, 'grades/.finished/_class.json');
    const commit = { results, record, changes: [], logLines: '' };
    writeFileSync(join(home, 'grades/.finished/_pending.json'), JSON.stringify(commit));
    rmSync(join(home, 'grades/class.json'));
    await run(COURSE_COMMANDS.term, EXIT.usage);
    await run(['class', '--out', 'grades']);
    expect(readJson(home, 'grades/class.json')).toEqual(results);
  });

  test('term gives no totals if an own test has changed, or says that it cannot know', async () => {
    const file = 'greet/hidden.ts';
    // This TypeKV cannot load a test with such an import, but `term` needs only its text.
    writeFileSync(join(home, file), `import '#harness/scenario/check';\n${read(file)}`);
    const output = await run(COURSE_COMMANDS.term, EXIT.failed);
    writeFileSync(join(home, file), read(file, recorded));
    expect([totals(home), output.includes(UNKNOWN_TESTS)]).toEqual(
      release === '0.4.0' ? [totals(recorded), true] : [['', '', ''], false],
    );
  });

  test('exam leaves every sheet and key as it is', async () => {
    await run(COURSE_COMMANDS.exam);
    expect(changedPages()).toEqual([]);
  });

  test('class refuses to keep a row if its deadline has changed, or if its rules are not known', async () => {
    writeFileSync(join(home, 'course.yml'), read('course.yml').replace('extension: 2 days', 'extension: 3 days'));
    const refusal = run([...COURSE_COMMANDS.class, 'hand-ins/student-1'], EXIT.usage);
    const output = await refusal.finally(() => writeFileSync(join(home, 'course.yml'), read('course.yml', recorded)));
    expect(oneLine(output)).toContain(hasRules ? 'has changed for them (students).' : 'their rules are not known.');
  });

  test('class keeps a row with known rules, and names the version if the same files get other points', async () => {
    const before = readJson<ClassResults>(home, 'grades/class.json');
    const [first, second] = before.submissions;
    // As if the release had given a point more.
    const submissions = before.submissions.with(0, { ...first!, earned: first!.earned + 1 });
    writeFileSync(join(home, 'grades/class.json'), JSON.stringify({ ...before, submissions }));
    cpSync(join(home, 'hand-ins/student-1'), join(home, 'hand-ins/student-3'), { recursive: true });

    const handIns = hasRules ? ['hand-ins/student-1', 'hand-ins/student-3'] : ['hand-ins'];
    const output = await run([...COURSE_COMMANDS.class, ...handIns]);

    const after = readJson<ClassResults>(home, 'grades/class.json').submissions;
    expect(after.map(({ score }) => score)).toEqual([first!.score, second!.score, first!.score]);
    if (hasRules) expect(after[1]!.tests).toEqual(second!.tests);
    const cause = `Cause: version ${VERSION} of TypeKV instead of ${release}.`;
    expect(oneLine(output)).toContain(`changed (1) student-1: ${first!.earned + 1} → ${first!.earned} ${cause}`);
    expect(read('grades/index.html')).toContain(cause);
  });

  test('term then has a total for everybody', async () => {
    await run(COURSE_COMMANDS.term);
    expect(totals(home)).toEqual([...totals(recorded).slice(0, 2), totals(recorded)[0]]);
  });

  test('exam adds the new sheet, keeps the others, and says if their scales differ', async () => {
    const output = await run(COURSE_COMMANDS.exam);
    expect(changedPages().sort()).toEqual(['keys.html', 'sheets.html']);
    for (const kind of ['sheets', 'keys']) {
      const pages = [1, 2, 3].map((n) => pagesIn(read(`exam/${kind}/student-${n}.html`)));
      expect(pages).not.toContain('');
      expect(pagesIn(read(`exam/${kind}.html`))).toBe(pages.join('\n'));
    }
    const scales = '6 points: student-1, student-2. 30 points: student-3.';
    expect([output, read('exam/index.html')].map((text) => text.includes(scales))).toEqual(
      Array(2).fill(release === '0.4.0'),
    );
  });
}
