/**
 * Goal: an instructor's tests run wherever graded tests run. Method: take the example of `docs/course-file.md` and a
 * hidden test, try them with `grade`, and grade a class. `edition.grader.test.ts` runs them in an edition.
 */
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import type { GradeResults } from '#grader/run/results';
import { Witness } from '#grader/run/witness';
import { NO_REPLAY } from '#harness/report/report-data';
import type { ClassResults } from '#teach/class/results';
import { courseToGrade, publicCourse } from '#teach/own-tests/own-tests';
import { SECRET, sampleCourse, sampleLab, testSource, writeCourse } from '#teach/own-tests/testing/sample-course';

import { callTypekv } from './testing/call-typekv';

const folder = mkdtempSync(join(tmpdir(), 'typekv-test-'));
const course = writeCourse(join(folder, 'course'), sampleCourse());
const ben = join(folder, 'class', 'ben');

beforeAll(() => {
  for (const name of ['ada', 'ben'])
    cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(folder, 'class', name, 'lab1'), { recursive: true });
  // Ben's get cuts off large values, and does not find the value 'b'.
  const file = join(ben, 'lab1', 'raw-api.ts');
  const wrong = `export const rawGet: typeof correctGet = async (...values) => {
  const response = await correctGet(...values);
  return { ...response, value: response.value.filter((byte, i, all) => i < 99_999 && (all.length > 1 || byte !== 98)) };
};`;
  writeFileSync(
    file,
    `${readFileSync(file, 'utf8').replace('export async function rawGet', 'async function correctGet')}${wrong}`,
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

const read = (...path: string[]): string => readFileSync(join(folder, ...path), 'utf8');

test('grade --course shows a failure of a hidden test with a report whose command replays it', async () => {
  const common = ['--report', join(folder, 'reports'), '--no-type-check', '--workers', '1'];
  const options = ['--course', course, '--solution', ben, '--json', join(folder, 'ben.json')];
  const { status } = await callTypekv('grade', 'lab1', '--test', 'overwrite', ...options, ...common);
  const [test] = (JSON.parse(read('ben.json')) as GradeResults).parts[0]!.tests;
  expect([status, test]).toMatchObject([EXIT.pointsLost, { hidden: true, failure: { rule: 'Requests' } }]);
  expect(test!.failure!.eventsShrunk).not.toBeNull();
  const [, words] = /^Repeat: npx typekv (.*)$/m.exec(read('reports', 'lab1-overwrite-1.txt'))!;
  const replayed = await callTypekv(...words!.split(' '), ...common, '--json', join(folder, 'replayed.json'));
  const [again] = (JSON.parse(read('replayed.json')) as GradeResults).parts[0]!.tests;
  expect([replayed.status, again!.failure!.rule]).toEqual([EXIT.pointsLost, 'Requests']);
});

test("a mistake in a test gives no verdict, but the solution's error costs points", async () => {
  const bodies = {
    member: 'world.gone[0];',
    name: 'misspelled();',
    helper: 'await world.sleep(undefined);',
    frozen: 'Object.freeze({ term: 1 }).term = 2;',
    unawaited: 'void (async () => world.gone[0])(); await world.sleep(1);',
    thrown: "throw new Error('wrong value');",
    solution: "await world.client().call(world.standaloneStore(), 'get', { key: 'key' });",
  };
  const sourceOf = ([name, body]: string[]) => testSource(`own-${name}`, '', body);
  const listed = Object.keys(bodies).map((name) => `{ file: ${name}.ts, hidden: false }`);
  const home = join(folder, 'mistakes');
  cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(home, 'lab1'), { recursive: true });
  const file = writeCourse(home, {
    ...Object.fromEntries(Object.entries(bodies).map((entry) => [`${entry[0]}.ts`, sourceOf(entry)])),
    'course.yml': `timezone: UTC\nassignments: { a: { parts: lab1, tests: [${listed.join(', ')}] } }\n`,
    'lab1/raw-api.ts': 'export const rawGet = async (storage) => storage.gone[0];',
  });
  const options = ['--course', file, '--solution', home, '--json', join(home, 'own.json'), '--report', home];
  const { status } = await callTypekv(
    'grade',
    'lab1',
    '--test',
    'own-',
    '--no-type-check',
    '--workers',
    '1',
    ...options,
  );
  const { tests } = (JSON.parse(read('mistakes', 'own.json')) as GradeResults).parts[0]!;
  expect(tests.map(({ verdict, failure }) => /\w+\.ts:\d+(?= \(|: )/.exec(failure!.message)?.[0] ?? verdict)).toEqual([
    ...['member', 'name', 'helper', 'frozen', 'unawaited', 'thrown'].map((name) => `${name}.ts:3`),
    'crash',
  ]);
  expect([status, tests.filter(({ verdict }) => verdict === 'unknown').length]).toEqual([EXIT.internalError, 6]);
});

test('class makes no guess if the course file switches guesses off', async () => {
  const code = readFileSync(join(PROJECT_ROOT, 'reference', 'lab1', 'raw-api.ts'), 'utf8');
  const home = join(folder, 'no-guesses');
  cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(home, 'class', 'cy', 'lab1'), { recursive: true });
  const file = writeCourse(home, {
    'course.yml': 'timezone: UTC\nguesses: false\nassignments: { a: { parts: lab1 } }\n',
    // `guesser.acceptance.test.ts` shows that this bug gets a guess.
    'class/cy/lab1/raw-api.ts': code.replace('pairs.length < request.limit', 'pairs.length <= request.limit'),
  });
  await callTypekv(
    'class',
    '--allow-no-sandbox',
    join(home, 'class'),
    '--course',
    file,
    '--out',
    join(home, 'out'),
    '--seeds',
    '1',
  );
  expect(read('no-guesses', 'out', 'submissions', 'cy', 'reports', 'lab1-scan-bounds-1.txt')).not.toContain('A guess');
});

test('class counts public and hidden tests, and gives students no source or command of a hidden one', async () => {
  const out = join(folder, 'out');
  const ended = await callTypekv(
    'class',
    '--allow-no-sandbox',
    join(folder, 'class'),
    '--course',
    course,
    '--out',
    out,
    '--seeds',
    '1',
  );
  expect(ended).toMatchObject({ status: EXIT.pass });
  const { possible, submissions } = JSON.parse(read('out', 'class.json')) as ClassResults;
  expect([possible, submissions[0]!.earned]).toEqual([112, 112]);
  expect(submissions[1]!.tests.slice(-2)).toMatchObject([
    { id: 'lab1/large-value', earned: 0, failure: { replay: 'npx typekv grade lab1 --test large-value --seed 1' } },
    { id: 'lab1/overwrite', earned: 0, failure: { replay: '' } },
  ]);

  const entries = readdirSync(out, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const all = entries.map(({ parentPath, name }) => `${name}\n${readFileSync(join(parentPath, name), 'utf8')}`);
  const forbidden = new RegExp(`${SECRET}|rounds\\.at|--test overwrite|overwrite-1\\.replay`, 'g');
  expect(all.join('\n').match(forbidden)).toBeNull();
  expect(read('out', submissions[1]!.folder, 'reports', 'lab1-overwrite-1.txt')).toContain(NO_REPLAY);

  const { tests, ...general } = JSON.parse(read('out', submissions[0]!.folder, 'results.json')) as {
    tests: { visibility: string }[];
  };
  expect(tests.slice(-2)).toMatchObject([{ visibility: 'visible' }, { visibility: 'after_published' }]);
  expect(general).toMatchObject({
    score: 112,
    output: expect.stringMatching(/^105 of 105 points in the public tests/) as string,
    stdout_visibility: 'after_published',
  });
});

describe("a test that the instructor's solution fails", () => {
  const home = join(folder, 'wrong');
  const [ada, out] = [join(home, 'class', 'ada'), join(home, 'out')];
  const lab = sampleLab();
  const courseFile = (more = ''): string =>
    lab['course.yml']!.replace('[add-one] }', `[add-one], tests: [{ file: add-one/more.ts, hidden: true }]${more} }`);
  const file = writeCourse(home, {
    ...lab,
    'course.yml': courseFile(),
    'add-one/more.ts': lab['add-one/tests.ts']!.replace("'adds'", "'typo'").replace(
      'expected: 2',
      `expected: '${SECRET}'`,
    ),
    'class/ada/labs/add-one/step.ts': lab['add-one/solution/step.ts']!,
    'class/ada/labs/add-one/add.ts': 'export const add = (to: number, step: number): number => step + to;',
  });
  const NOTICE = /^add-one\/more\.ts:4: your solution does not pass add-one\/typo on seed 1.*\n {2}Sum: .*found 2/m;
  const UNDECIDED = [{ earned: 7 }, { verdict: 'unknown', failure: { rule: 'error in the test' } }];

  test('has no verdict in a grade of a student, which prints the command that repeats the failure', async () => {
    const common = ['--report', join(home, 'reports'), '--no-type-check', '--workers', '1'];
    const options = ['--course', file, '--solution', ada, '--json', join(home, 'ada.json')];
    const { status, stdout } = await callTypekv('grade', 'add-one', ...options, ...common);
    const { tests } = (JSON.parse(read('wrong', 'ada.json')) as GradeResults).parts[0]!;
    expect([status, stdout, tests]).toMatchObject([EXIT.internalError, expect.stringMatching(NOTICE), UNDECIDED]);
    const [, words] = /^Repeat: npx typekv (.*)$/m.exec(stdout)!;
    const repeated = await callTypekv(...words!.split(' '), ...common);
    expect([repeated.status, repeated.stdout]).toEqual([EXIT.pointsLost, expect.stringContaining('violation: Sum')]);
  });

  test('is known to an autograder, but not to an edition if it is hidden', async () => {
    const [all, pool] = [courseToGrade({ course: file }), makePool(1)];
    const witness = new Witness(all, () => pool);
    const { tests } = select({ parts: ['add-one'] }, all);
    await Promise.all(tests.map((plan) => witness.fails(plan))).finally(() => pool.close());
    const marked = [all, publicCourse({ course: file })].map((each) => witness.marking(each).files!.withoutVerdict);
    expect(marked).toEqual([['add-one/typo'], undefined]);
  });

  test('leaves a class without grades, except while it is dropped', async () => {
    const grade = async (more: string) => {
      writeFileSync(file, courseFile(more));
      const ended = await callTypekv(
        'class',
        '--allow-no-sandbox',
        join(home, 'class'),
        '--course',
        file,
        '--out',
        out,
        '--workers',
        '1',
      );
      expect(ended.stdout).toMatch(NOTICE);
      expect(read('wrong', 'out', 'class.json')).not.toMatch(new RegExp(`${SECRET}|more\\.ts`));
      return [ended.status, (JSON.parse(read('wrong', 'out', 'class.json')) as ClassResults).submissions[0]];
    };
    expect(await grade(', drop: [add-one/typo]')).toMatchObject([EXIT.pass, { state: 'graded', score: 7 }]);
    expect(await grade('')).toMatchObject([EXIT.internalError, { state: 'no verdict', tests: UNDECIDED }]);
  });
});

test('pack refuses a test that imports a file which only a checkout has', async () => {
  const source = `import '#kit/engines/conformance';\n${testSource('own')}`;
  const file = writeCourse(join(folder, 'helpers'), { ...sampleCourse(), 'tests/large-value.ts': source });
  expect(await callTypekv('pack', '--course', file, '--out', join(folder, 'own.tgz'))).toMatchObject({
    status: EXIT.usage,
    stderr: expect.stringContaining('it is not available to a test') as string,
  });
});
