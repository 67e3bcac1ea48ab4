/**
 * Goal: a folder of grades loses nothing, even if `class` is killed, or if two people run it at once. Method: real
 * processes of the command, whose grades are made up, regrade one student and remove another.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';

import { parse } from 'csv-parse/sync';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { copyFiles, makeTemporaryFolder, removeFile, removeFolder, writeFiles } from '#server/system/files';
import { userName } from '#teach/stored/folder-lock';
import { solution } from '#teach/term/testing/sample-term';

const PROGRAM = [
  ...['-r', join(PROJECT_ROOT, 'harness/typescript/register.js')],
  join(PROJECT_ROOT, 'teach/class/testing/stopped-class.ts'),
];
const OPTIONS = '--course course.yml --out grades';
// A copy of the home has other paths, so only the name connects Ada with her row.
const REGRADE = `class in/ada --remove ben,ada ${OPTIONS}`;
const TERM = 'term grades --course course.yml --out term';
const COURSE = 'timezone: UTC\nassignments:\n  a: { parts: { lab1: 20 } }\n';

const root = makeTemporaryFolder('typekv-commit-');
const children: ChildProcess[] = [];
afterEach(() => children.splice(0).forEach((child) => child.kill('SIGKILL')));
afterAll(() => removeFolder(root));

/** `stopped` resolves when the process has ended, or waits in a grade. */
function start(stop: 'never' | 'grade' | 'writes', ...homes: string[]) {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
  const child = spawn(process.execPath, [...PROGRAM, stop, ...homes], { env });
  children.push(child);
  let output = '';
  const closed = new Promise((resolve) => child.on('close', resolve));
  const stopped = new Promise<{ code: number | null; output: string }>((resolve) => {
    const report = (): void => resolve({ code: child.exitCode, output });
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => (output += String(text)).includes('grading\n') && report());
    void closed.then(report);
  });
  return { child, stopped, closed };
}

const run = (stop: 'never' | 'grade' | 'writes', ...homes: string[]) => start(stop, ...homes).stopped;

function write(home: string, files: object): void {
  writeFiles(home, new Map(Object.entries(files) as [string, string][]));
}

const prepared = join(root, 'prepared');
beforeAll(async () => {
  for (const name of ['ada', 'ben', 'eva']) write(prepared, solution(`in/${name}`));
  write(prepared, { 'course.yml': COURSE, command: `class in ${OPTIONS}` });
  expect(await run('never', prepared)).toMatchObject({ code: 0 });
  write(prepared, { ...solution('in/ada', 'lab1/put-then-get'), command: REGRADE });
});

function copy(name: string): string {
  copyFiles(prepared, join(root, name));
  return join(root, name);
}

/** The files and folders of the results, without times and without the path of their home. */
function contents(home: string): Record<string, string> {
  const entries = readdirSync(join(home, 'grades'), { recursive: true, withFileTypes: true }).map((entry) => {
    const path = join(entry.parentPath, entry.name);
    const text = entry.isFile() ? readFileSync(path, 'utf8') : 'a folder';
    const timeless = text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z|(?<=Seconds": )[\d.]+/g, 'TIME');
    return [path.slice(home.length), timeless.replaceAll(JSON.stringify(home).slice(1, -1), 'HOME')];
  });
  return Object.fromEntries(entries) as Record<string, string>;
}

function logged(home: string): string[][] {
  const file = readFileSync(join(home, 'grades/changes.csv'));
  const columns = ['key', 'points before', 'points after', 'score before', 'score after', 'cause'];
  return parse<Record<string, string>>(file, { bom: true, columns: true }).map((row) => columns.map((c) => row[c]!));
}

const CHANGES = [
  ['ben', '100', '', '20', '', 'Cause: --remove.'],
  ['ada', '100', '97', '20', '19.4', 'Cause: other files.'],
];

/** What people and other commands read. */
function published(home: string): Record<string, string> {
  return Object.fromEntries(Object.entries(contents(home)).filter(([path]) => !/\.finished|\.typekv-lock/.test(path)));
}

/** The results and the students' folders, without the views that are made from them after the commit. */
function stored(home: string): [string, string][] {
  return Object.entries(published(home)).filter(([path]) => !/\.html$|class\.csv$/.test(path));
}

function runCommand(command: string, ...homes: string[]): ReturnType<typeof run> {
  for (const home of homes) write(home, { command });
  return run('never', ...homes);
}

function termTotals(home: string): string {
  const file = join(home, 'term/term.csv');
  if (!existsSync(file)) return 'refused';
  const rows = parse<{ total: string }>(readFileSync(file), { bom: true, columns: true });
  return rows.map(({ total }) => total).join(' ');
}

const [OLD_TOTALS, NEW_TOTALS] = ['20 20 20', '19.4 20'];

test('after a kill at any write, the folder is old, new or refused, and the same command completes it', async () => {
  const undisturbed = copy('undisturbed');
  const writes = Number(/writes: (\d+)/.exec((await run('writes', undisturbed)).output)![1]);
  expect(logged(undisturbed)).toEqual(CHANGES);
  expect(writes).toBeGreaterThan(30);

  const homes = Array.from({ length: writes }, (_, i) => `${undisturbed}-${i + 1}`);

  const { output } = await runCommand(TERM, ...homes);
  const homesWith = (totals: string): string[] => homes.filter((home) => termTotals(home) === totals);
  expect([...new Set(homes.map(termTotals))]).toEqual([OLD_TOTALS, 'refused', NEW_TOTALS]);
  expect(output.match(/npx typekv class --out grades/g)).toHaveLength(homesWith('refused').length);
  for (const home of homesWith(OLD_TOTALS)) expect(published(home)).toEqual(published(prepared));
  for (const home of homesWith(NEW_TOTALS)) expect(stored(home)).toEqual(stored(undisturbed));

  expect(await runCommand(REGRADE, ...homes)).toMatchObject({ code: 0 });
  const expected = contents(undisturbed);
  for (const home of homes) expect({ home, files: contents(home) }).toEqual({ home, files: expected });
});

async function interruptAt(file: string, home: string): Promise<void> {
  const obstacle = join(home, `grades/${file}.new`);
  mkdirSync(obstacle);
  expect(await run('never', home)).toMatchObject({ code: EXIT.usage });
  rmdirSync(obstacle);
}

test('a commit whose staged files were deleted is refused, and the advice leads to the new grades', async () => {
  const home = copy('unstaged');
  await interruptAt('changes.csv', home);
  removeFolder(join(home, 'grades/.finished/_staged'));
  expect(await run('never', home)).toEqual({ code: EXIT.usage, output: expect.stringContaining('files of ada') });
  expect(published(home)).toEqual(published(prepared));
  removeFile(join(home, 'grades/.finished/_pending.json'));
  expect(await runCommand(`class in ${OPTIONS}`, home)).toMatchObject({ code: 0 });
  expect(logged(home)).toEqual([CHANGES[1]]);
});

test('each reader refuses an unfinished commit, and names a command that finishes it', async () => {
  const home = copy('unfinished');
  write(home, { 'grades/import-canvas.csv': 'old grades' });
  await interruptAt('class.json', home);
  const finish = 'class --out grades';
  for (const reader of [
    TERM,
    'exam grades --out exam',
    `${REGRADE} --dry-run`,
    'class in --dry-run --since grades/class.json',
    'class in --dry-run --compare-with grades',
  ]) {
    const { code, output } = await runCommand(reader, home);
    expect([reader, code, /run: npx typekv (.*)/.exec(output)?.[1]]).toEqual([reader, EXIT.usage, finish]);
  }
  expect(await runCommand(finish, home)).toMatchObject({ code: 0 });
  await runCommand(TERM, home);
  expect([termTotals(home), logged(home)]).toEqual([NEW_TOTALS, CHANGES]);
  expect(readdirSync(join(home, 'grades')).filter((name) => /\.(?:csv|html)$/.test(name))).toEqual(['changes.csv']);
});

test('a damaged file is refused before the first grade, and nothing changes', async () => {
  const records = ['_class', '_changes', '_pending', 'ada.files', 'ben.files', 'eva.files'];
  const names = ['class.json', 'times.json', 'changes.csv', ...records.map((name) => `.finished/${name}.json`)];
  const homes = names.map((_, i) => copy(`damaged-${i}`));
  homes.forEach((home, i) => write(home, { [`grades/${names[i]!}`]: '{' }));
  const before = homes.map(contents);
  const { output } = await run('grade', ...homes);
  expect(output.match(/\S+(?= is damaged)/g)).toEqual(names.map((name) => join('grades', name)));
  expect(homes.map(contents)).toEqual(before);
});

test('a score by hand for a missing hand-in is logged when it is added, changed and withdrawn', async () => {
  const home = copy('by-hand');
  write(home, { 'roster.csv': 'name\nada\nben\neva\nzoe\n' });
  for (const score of [11, 11, 15, undefined]) {
    const students = score === undefined ? '' : `, students: { zoe: { score: ${score}, reason: Oral } }`;
    write(home, { 'course.yml': COURSE.replace('20 }', `20 }${students}`) });
    await runCommand(`class in --roster roster.csv ${OPTIONS}`, home);
  }
  const lines = logged(home).filter(([key]) => key === 'zoe');
  expect(lines.map((cells) => cells.slice(3, 5).join())).toEqual([',11', '11,15', '15,']);
});

test('results are not replaced before the log has the change, and a change that recurs is logged again', async () => {
  const home = copy('blocked');
  const before = readFileSync(join(home, 'grades/class.json'));
  await interruptAt('changes.csv', home);
  expect(readFileSync(join(home, 'grades/class.json'))).toEqual(before);
  for (const fails of ['nothing', 'lab1/put-then-get']) {
    write(home, solution('in/ada', fails));
    await run('never', home);
  }
  expect(logged(home)).toEqual([...CHANGES, ['ada', '97', '100', '19.4', '20', 'Cause: other files.'], CHANGES[1]]);
});

test('a second command names the first and changes nothing, and only one of two takes over after a kill', async () => {
  const home = copy('locked');
  const first = start('grade', home);
  await first.stopped;
  const withoutLock = (): unknown => Object.entries(contents(home)).filter(([path]) => !path.includes('typekv-lock'));
  const before = withoutLock();
  const holder = `npx typekv class (user ${userName()}, machine ${hostname()}, process ${first.child.pid}, since 2`;
  for (const command of [`term grades ${OPTIONS}`, 'exam grades --out grades', `class in/ada ${OPTIONS}`]) {
    writeFileSync(join(home, 'command'), command);
    expect(await run('never', home)).toEqual({ code: EXIT.usage, output: expect.stringContaining(holder) });
  }
  expect(withoutLock()).toEqual(before);

  first.child.kill('SIGKILL');
  await first.closed;
  const rivals = await Promise.all([run('grade', home), run('grade', home)]);
  expect(new Set(rivals.map(({ code }) => code))).toEqual(new Set([null, EXIT.usage]));
});
