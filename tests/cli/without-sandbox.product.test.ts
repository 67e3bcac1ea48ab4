/**
 * Goal: no new job runs without the sandbox unless an option allows it, and a refusal changes no file.
 * Method: run the commands with a path on which there is no bubblewrap.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { copyFiles, makeTemporaryFolder, removeFolder } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';
import type { ClassResults } from '#teach/class/results';
import { RedisServer, withRedis } from '#teach/class/testing/redis-server';

import { type Ended, ended, untilPrinted, withoutNpm } from './testing/run-typekv';

const CLASS = 'class in --parts lab1 --test put-then-get --seeds 1 --out grades';
const REFUSED = { status: EXIT.usage, stderr: expect.stringMatching(/To get the sandbox[^]*--allow-no-sandbox/) };

let home: string;
beforeAll(() => {
  home = makeTemporaryFolder('typekv-no-sandbox-');
  for (const name of ['ada', 'ben']) copyFiles(join(PROJECT_ROOT, 'reference/lab1'), join(home, 'in', name, 'lab1'));
  appendFileSync(join(home, 'in/ada/lab1/raw-api.ts'), "export const wrong: number = '';\n");
});
afterAll(() => removeFolder(home));

function start(line: string): ChildProcess {
  const env = { ...withoutNpm(), PATH: home };
  return spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...line.split(' ')], { cwd: home, env });
}

const run = (line: string): Promise<Ended> => ended(start(line));
const read = (name: string): string => readFileSync(join(home, name), 'utf8');
const grades = (): string[][] =>
  treeFiles(home, 'grades', { isSkipped: (name) => name.includes('.typekv-lock') }).map((name) => [name, read(name)]);

test('class refuses a first run before it creates the folder, but makes a dry run', async () => {
  expect(await run(CLASS)).toMatchObject(REFUSED);
  expect(await run(`${CLASS} --dry-run`)).toMatchObject({ status: EXIT.pass });
  expect(existsSync(join(home, 'grades'))).toBe(false);
});

test('the option that the refusal names grades, and its results then need no option', async () => {
  expect(await run(`${CLASS} --allow-no-sandbox`)).toMatchObject({ status: EXIT.pass });
  const first = read('grades/class.json');
  expect((JSON.parse(first) as ClassResults).submissions).toMatchObject([
    { state: 'graded', sandboxed: false, typeErrors: [expect.stringContaining('TS2322')] },
    { state: 'graded', sandboxed: false, typeErrors: [] },
  ]);
  expect(await run(CLASS)).toMatchObject({ status: EXIT.pass });
  expect(read('grades/class.json')).toBe(first);
});

test('a run that needs one new job is refused, and changes no file', async () => {
  const before = grades();
  expect(await run(`${CLASS} --require-sandbox`)).toMatchObject(REFUSED);
  expect(await run(`${CLASS} --seed-base 2`)).toMatchObject(REFUSED);
  appendFileSync(join(home, 'in/ben/lab1/raw-api.ts'), 'export const more = 1;\n');
  expect(await run(CLASS)).toMatchObject(REFUSED);
  expect(await run(`${CLASS} --queue redis://127.0.0.1:1`)).toMatchObject(REFUSED);
  expect(grades()).toEqual(before);
});

test('a score by hand needs no sandbox, even if the best of several attempts counts', async () => {
  for (const [name, day] of Object.entries({ ada: 6, ben: 7 }))
    copyFiles(join(home, 'in', name), join(home, 'attempts', `101-55 - Cy Young - Mar ${day}, 2020 924 PM`));
  const writeCourse = (students: string): void =>
    writeFileSync(
      join(home, 'course.yml'),
      `timezone: UTC\nassignments:\n  a: { parts: [lab1], attempt: best, students: { ${students} } }\n`,
    );
  const command = 'class attempts --course course.yml --seeds 1 --out best';
  writeCourse('');
  expect(await run(`${command} --allow-no-sandbox`)).toMatchObject({ status: EXIT.pass });
  writeCourse('101: { score: 7, reason: An oral exam. }');
  expect(await run(command)).toMatchObject({ status: EXIT.pass });
  expect((JSON.parse(read('best/class.json')) as ClassResults).submissions).toMatchObject([
    { score: 7, gradedAttempts: [{ number: 1 }, { number: 2 }] },
  ]);
  appendFileSync(join(home, 'attempts/101-55 - Cy Young - Mar 6, 2020 924 PM/lab1/raw-api.ts'), 'export {};\n');
  expect(await run(command)).toMatchObject(REFUSED);
});

test('exam is refused before it creates its folder', async () => {
  expect(await run('exam grades --out sheets')).toMatchObject(REFUSED);
  expect(existsSync(join(home, 'sheets'))).toBe(false);
});

test('a worker does not start', async () => {
  expect(await run('worker --queue redis://127.0.0.1:1')).toMatchObject(REFUSED);
});

withRedis().test('a worker without the sandbox gets jobs only if both commands have the option', async () => {
  const server = await RedisServer.start();
  const worker = start(`worker --queue ${server.url} --allow-no-sandbox`);
  await untilPrinted(worker, /Waiting for jobs/);
  const exam = start(`exam grades --student ada --out queued --queue ${server.url}`);
  try {
    expect(await untilPrinted(exam, /No worker|ada: /)).toMatch(/No worker.*sandbox.*--allow-no-sandbox/);
    const graded = await run(`${CLASS} --queue ${server.url} --allow-no-sandbox`);
    expect(graded).toMatchObject({ status: EXIT.pass, stdout: expect.stringMatching(/ben: \d+ points/) });
  } finally {
    for (const child of [exam, worker]) child.kill('SIGKILL');
    server.stop();
  }
});
