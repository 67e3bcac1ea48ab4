/**
 * Goal: F5 repeats the last failure once, and stops at the throw or at the call that broke a clause. Method: grade a
 * copy of the reference with a bug, and run F5's command under a debugger that evaluates an expression at each pause.
 */
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { LastFailure } from '#cli/grade/last-failure';
import { EDITION } from '#grader/catalogue/course';
import { InputFiles } from '#grader/result-cache/test-inputs';
import { findSolution } from '#grader/run/plan/solution';
import type { GradeResults } from '#grader/run/results';
import { breakReference } from '#grader/run/testing/broken-solution';

import { callTypekv } from './testing/call-typekv';
import { type Ended, debugTypekv } from './testing/run-typekv';

const discards: (() => void)[] = [];
afterEach(() => discards.splice(0).forEach((discard) => discard()));

/** A copy of the reference in which texts of one file are replaced. */
function solutionWith(path: string, ...edits: (readonly [old: string, replacement: string])[]) {
  const { folder, discard } = breakReference({});
  discards.push(discard);
  const file = join(folder, path);
  let text = readFileSync(file, 'utf8');
  for (const [old, replacement] of edits) {
    expect(text).toContain(old);
    text = text.replace(old, replacement);
  }
  writeFileSync(file, text);
  const solution = ['--solution', folder];
  const options = [...solution, '--no-type-check', '--report', join(folder, 'reports')];
  return {
    folder,
    file,
    placeOf: (code: string) => `${basename(file)}:${text.slice(0, text.indexOf(code)).split('\n').length}`,
    grade: (...words: string[]) => callTypekv('grade', ...words, ...options, '--workers', '1'),
    next: (...words: string[]) => callTypekv('next', ...words, ...solution, '--workers', '1'),
    debug: (expression: string, ...words: string[]) => debugTypekv(expression, 'grade', ...words, ...options),
    pressF5: (expression = 'null') => debugTypekv(expression, 'grade', '--last-failure', '--in-process', ...options),
  };
}

function hashOf({ stdout }: Ended): string {
  return /trace ([0-9a-f]{16})/.exec(stdout)![1]!;
}

const ELECTION = 'lab2a/election.ts';
const IS_FREE = 'const isFree = state.vote === 0 || state.vote === message.from;';
const VOTES_TWICE = [IS_FREE, 'const isFree = true;'] as const;
const HAS_VOTED_FOR_OTHER = 'state.vote !== 0 && state.vote !== message.from';

test.each(['one-vote', 'explored-elections'])(
  'after a grade of %s, F5 stops once, at the start of the wrong call, and has the hash of the grade',
  async (name) => {
    const solution = solutionWith(ELECTION, VOTES_TWICE);
    await solution.grade('lab2aa', '--test', name);
    const debugged = await solution.pressF5(HAS_VOTED_FOR_OTHER);
    expect(debugged.pauses).toEqual([
      { place: solution.placeOf('function handleRequestVote('), copies: 1, value: true },
    ]);
    expect(debugged.stdout).toContain('The debugger stops at the call in which `handleRequestVote` ');
    expect(hashOf(debugged)).toBe(hashOf(await solution.grade('--last-failure')));
  },
);

test('of several wrong calls, F5 stops at the one that the failure marks', async () => {
  const solution = solutionWith(ELECTION, VOTES_TWICE, ['state.leader = leader;', '$& state.leader ||= 5;']);
  await solution.grade('lab2aa', '--test', 'one-vote');
  const { pauses } = await solution.pressF5(HAS_VOTED_FOR_OTHER);
  expect(pauses).toEqual([{ place: solution.placeOf('function handleRequestVote('), copies: 1, value: true }]);
});

test('after next, F5 stops at the one wrong call of an async method among many', async () => {
  const solution = solutionWith(
    'lab1/standalone-storage.ts',
    ['export class', 'let writes = 0;\nexport class'],
    ['{ sync: true }', '{ sync: ++writes < 7 }'],
  );
  const test = ['lab1', '--test', 'acknowledged-survives-crash'];
  await solution.next(...test);
  const debugged = await solution.pressF5('writes + " writes before"');
  expect(debugged.pauses).toEqual([{ place: solution.placeOf('async write('), copies: 1, value: '6 writes before' }]);
  expect(hashOf(debugged)).toBe(hashOf(await solution.grade('--last-failure')));
});

test('F5 stops in a constructor that is blamed later, and not in a function that computes a field', async () => {
  const solution = solutionWith(
    'lab1/standalone-storage.ts',
    ['export class', 'const zero = () => 0;\nexport class'],
    ['private readonly engine: Engine;', '$&\nreadonly field = zero();\nreadonly opening: Promise<void>;'],
    ['this.engine = engine;', '$&\nthis.opening = engine.open();'],
    ['await this.engine.open();', 'await this.opening;'],
  );
  await solution.grade('lab1', '--test', 'before-start-after-stop');
  const { pauses } = await solution.pressF5('this.field');
  expect(pauses).toEqual([{ place: solution.placeOf('constructor('), copies: 1, value: '0' }]);
});

// The failing path of the exploration has two campaigns, and then the request of one candidate reaches the other.
test.each([
  ['one-vote', 'handleRequestVote(state: RaftState, message: Message): void {', ['2 asks 1', '3 asks 1']],
  ['explored-elections', 'campaign(state: RaftState): void {', ['1 campaigns', '2 campaigns']],
])('in %s, a breakpoint is hit once per call of the story', async (name, header, story) => {
  const solution = solutionWith(ELECTION, VOTES_TWICE, [header, `${header}\ndebugger;`]);
  const call = 'arguments[1] ? message.from + " asks " + state.config.id : state.config.id + " campaigns"';
  const { pauses } = await solution.debug(call, 'lab2aa', '--test', name, '--seed', '1', '--in-process');
  expect(pauses).toEqual(story.map((value) => ({ place: solution.placeOf('debugger;'), copies: 1, value })));
});

test('after a change of a file that the test loads, F5 does not stop, and says why', async () => {
  const solution = solutionWith(ELECTION, VOTES_TWICE);
  await solution.grade('lab2aa', '--test', 'one-vote');
  appendFileSync(join(solution.folder, 'lab3a/membership.ts'), '// A later part.\n');
  expect((await solution.pressF5()).pauses).toHaveLength(1);
  appendFileSync(join(solution.folder, 'lab2a/log.ts'), '// The same part.\n');
  const { pauses, stdout } = await solution.pressF5();
  expect(pauses).toEqual([]);
  expect(stdout).toMatch(/FAILED[^]*because your files have changed since the grade.*\n$/);
});

test('a file that is saved during the grade counts as changed', async () => {
  const { folder, file, grade, pressF5 } = solutionWith(ELECTION, VOTES_TWICE);
  const files = new InputFiles({ lab2a: join(folder, 'lab2a') }, EDITION).partHashes;
  const json = join(folder, 'results.json');
  await grade('lab2aa', '--test', 'one-vote', '--json', json);
  appendFileSync(file, '// Saved meanwhile.\n');
  const { tests } = (JSON.parse(readFileSync(json, 'utf8')) as GradeResults).parts[0]!;
  new LastFailure(findSolution(folder, EDITION), EDITION).save(tests, { assumed: new Set(), files });
  expect((await pressF5()).stdout).toContain('because your files have changed since the grade');
});

const IN_DELETE = "await storage.write([{ type: 'delete',";

test.each([
  {
    what: 'in a function of one line, and not at earlier throws that were caught',
    code: `for (const n of [1, 2]) try { half(n); } catch {}\nhalf(3);`,
    helper: 'const half = (n: number) => [][n].value;',
    line: 'const half',
    value: '3',
  },
  {
    what: 'after an await, in a later line of a declaration',
    code: `const n = await Promise.resolve(4);\nconst { max } = { max: Math.max(\nn,\n[][n].value,\n) };`,
    line: '[][n].value',
    value: '4',
  },
  {
    what: 'of given code',
    code: `for (const n of [5, 6])\nassert(n === 5, 'n is not 5');`,
    helper: "import { assert } from '#kit/assert';",
    line: 'assert(n',
    value: '6',
  },
  {
    what: 'of a promise that the line only passes on',
    code: 'await refuse(7);',
    helper: 'const refuse = (n: number) => Promise.reject(new RangeError(String(n)));',
    line: 'const refuse',
    value: '7',
  },
])('F5 stops at the throw $what', async ({ code, helper = '', line, value }) => {
  const solution = solutionWith(
    'lab1/raw-api.ts',
    ['export async function', `${helper}\nexport async function`],
    [IN_DELETE, `${code}\n${IN_DELETE}`],
  );
  const { stdout } = await solution.grade('lab1', '--test', 'lab1/delete', '--problems');
  expect(stdout).toContain(`${solution.placeOf(line)}: error: The error came from this line.`);
  const debugged = await solution.pressF5('n');
  expect(debugged.pauses).toEqual([{ place: solution.placeOf(line), copies: 1, value }]);
  expect(hashOf(debugged)).toBe(hashOf(await solution.grade('--last-failure')));
});

test('if the failure names neither a call nor a line, F5 does not stop, and says why', async () => {
  const solution = solutionWith(ELECTION, ['export function', "throw 'at import';\nexport function"]);
  await solution.grade('lab2aa', '--test', 'one-vote');
  const { pauses, stdout } = await solution.pressF5();
  expect(pauses).toEqual([]);
  expect(stdout).toMatch(/at import[^]*because the failure names no wrong call and no line that threw.\n$/);
});

test('with the symptom first, F5 neither stops nor names the function', async () => {
  const solution = solutionWith(ELECTION, VOTES_TWICE);
  const course = join(solution.folder, 'course.yml');
  writeFileSync(course, 'timezone: UTC\nhelp: symptom-first\nassignments: { raft: { parts: { lab2aa: 1 } } }\n');
  await solution.grade('lab2aa', '--test', 'one-vote', '--course', course);
  const { pauses, stdout } = await solution.pressF5();
  expect(pauses).toEqual([]);
  expect(stdout).toMatch(/FAILED[^]*because failures show the symptom first.\n$/);
  expect(stdout).not.toMatch(/handleRequestVote|election\.ts/);
});

test.each([
  ['swc', ''],
  ['TypeScript', 'namespace Forced { export const compiler = 1; }'],
])('imported names have their current values in code from %s', async (_, extra) => {
  const imports = `
    import twice, { count, increment, Color as Hue, unused } from './counter';
    import * as counter from './counter';
    import { MAX_KEY_BYTES } from '#kit/limits';
    ${extra}
    export const fromElection = 'cycle';`;
  const solution = solutionWith(
    ELECTION,
    ['export function', `${imports}\nexport function`],
    [IS_FREE, `increment(twice(Hue.Green));\ndebugger;\n${IS_FREE}`],
  );
  writeFileSync(
    join(solution.folder, 'lab2a/counter.ts'),
    `import { fromElection } from './election';
    export let count = 0;
    export const unused = () => fromElection;
    export enum Color { Red, Green }
    export const increment = (by: number) => (count += by);
    export default (n: number) => 2 * n;`,
  );
  const names = 'count, counter.count, Hue[1], twice(4), unused(), MAX_KEY_BYTES > 0';
  const expression = `[${names}, message.msgType === MessageType.MsgRequestVote].join()`;
  const { pauses } = await solution.debug(expression, 'lab2aa', '--test', 'one-vote', '--seed', '1', '--in-process');
  expect(pauses.slice(0, 2).map(({ value }) => value)).toEqual([
    '2,2,Green,8,cycle,true,true',
    '4,4,Green,8,cycle,true,true',
  ]);
});
