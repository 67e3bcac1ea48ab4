/**
 * Goal: a folder of grades loses nothing, even if `class` is killed, or if two people run it at once. Method: real
 * processes of the command, whose grades are made up, regrade one student and remove another.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';

import { parse } from 'csv-parse/sync';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { copyFiles, makeTemporaryFolder, removeFolder, writeFiles } from '#server/system/files';
import { userName } from '#teach/stored/folder-lock';
import { solution } from '#teach/term/testing/sample-term';

const PROGRAM = [
  ...['-r', join(PROJECT_ROOT, 'harness/typescript/register.js')],
  join(PROJECT_ROOT, 'teach/class/testing/stopped-class.ts'),
];
const OPTIONS = '--course course.yml --out grades';
const COURSE = 'timezone: UTC\nassignments:\n  a: { parts: { lab1: 20 } }\n';

const root = makeTemporaryFolder('typekv-commit-');
const children: ChildProcess[] = [];
afterEach(() => children.splice(0).forEach((child) => child.kill('SIGKILL')));
afterAll(() => removeFolder(root));

/** `stopped` resolves when the process has ended, or waits in a grade. */
function start(stop: string | number, ...homes: string[]) {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')));
  const child = spawn(process.execPath, [...PROGRAM, String(stop), ...homes], { env });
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

const run = (stop: string | number, ...homes: string[]) => start(stop, ...homes).stopped;

function write(home: string, files: object): void {
  writeFiles(home, new Map(Object.entries(files) as [string, string][]));
}

const prepared = join(root, 'prepared');
beforeAll(async () => {
  for (const name of ['ada', 'ben', 'eva']) write(prepared, solution(`in/${name}`));
  write(prepared, { 'course.yml': COURSE, command: `class in ${OPTIONS}` });
  expect(await run('never', prepared)).toMatchObject({ code: 0 });
  write(prepared, { ...solution('in/ada', 'lab1/put-then-get'), command: `class in/ada --remove ben ${OPTIONS}` });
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

test('after a kill at any write, the same command gives the folder of an undisturbed run', async () => {
  const undisturbed = copy('undisturbed');
  const writes = Number(/writes: (\d+)/.exec((await run('never', undisturbed)).output)![1]);
  expect(logged(undisturbed)).toEqual(CHANGES);
  expect(writes).toBeGreaterThan(30);

  const homes = Array.from({ length: writes }, (_, i) => copy(`killed-at-${i + 1}`));
  for (const [i, home] of homes.entries()) expect((await run(i + 1, home)).output).not.toContain('writes:');
  expect(await run('never', ...homes)).toMatchObject({ code: 0 });

  const expected = contents(undisturbed);
  for (const home of homes) expect({ home, files: contents(home) }).toEqual({ home, files: expected });
});

test('results are not replaced before the log has the change, and a change that recurs is logged again', async () => {
  const home = copy('blocked');
  const before = readFileSync(join(home, 'grades/class.json'));
  mkdirSync(join(home, 'grades/changes.csv.new'));
  expect(await run('never', home)).toMatchObject({ code: EXIT.usage });
  expect(readFileSync(join(home, 'grades/class.json'))).toEqual(before);
  rmdirSync(join(home, 'grades/changes.csv.new'));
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
