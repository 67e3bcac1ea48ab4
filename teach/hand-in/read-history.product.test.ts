/** Goal: a part is as late as its own files, and no work is lost without a word. Method: small repositories. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { createSync } from 'tar';

import { EDITION } from '#grader/catalogue/course';
import { countingWork, latenessOf } from '#teach/course/counting-work';
import { DUE, LATE, assignmentWith } from '#teach/course/testing/sample-assignment';

import { standardFiles } from './part-files';
import { type Files, SampleFolder, outcome, project, work } from './testing/sample-hand-ins';

const folder = new SampleFolder();
afterAll(() => folder.remove());

// The deadline is on 27 March, and the last day is 30 March.
const assignment = assignmentWith(...DUE, LATE);
const at = (day: string): string => `2027-${day}T10:00:00Z`;
const [EARLY, ON_TIME, DAY_2, TOO_LATE] = [at('03-01'), at('03-27'), at('03-29'), at('04-10')];
const RAFT = Object.fromEntries(standardFiles('lab2a', EDITION).map((name) => [`labs/lab2a/${name}`, work('old')]));
const SOLVED = { ...project('.', 'old'), ...RAFT };

let count = 0;
/** @param steps a commit is its time and the files that it writes; a string is a command of git */
function repository(...steps: (readonly [string, Files] | string)[]): string {
  const name = `kv-${++count}`;
  folder.git('.', `init --initial-branch=main ${name}`);
  for (const step of steps) {
    if (typeof step === 'string') {
      folder.git(name, step, DAY_2);
      continue;
    }
    folder.write(Object.fromEntries(Object.entries(step[1]).map(([path, text]) => [join(name, path), text])));
    for (const words of ['add .', 'commit -m work']) folder.git(name, words, step[0]);
  }
  return name;
}

async function read(name: string, part = 'lab1') {
  const attempt = { items: [], source: name };
  const { options } = countingWork(assignment, [attempt], {});
  const parts = part === 'lab1' ? ['lab1'] : ['lab1', 'lab2a'];
  const handIn = await folder.read([name], { ...options, parts, graded: EDITION.partsNamed(part) });
  return { ...handIn, timing: latenessOf(assignment, { attempt, repository: handIn.repository }, {}) };
}

test.each([
  ['lab1', 'labs/lab2a/election.ts', 0],
  ['lab1', 'labs/lab1/raw-api.test.ts', 0],
  ['lab1', 'labs/lab1/unused.ts', 0],
  ['lab1', 'labs/lab1/raw-api.ts', 2],
  ['lab1', 'labs/shared/hälper.ts'.normalize('NFD'), 2],
  ['lab2aa', 'labs/lab2a/replication.ts', 0],
  ['lab2aa', 'labs/lab1/raw-api.ts', 0],
  ['lab2ab', 'labs/lab2a/election.ts', 2],
])('%s with a late change of %s is %i days late', async (part, path, days) => {
  const helper = {
    'labs/lab1/standalone-storage.ts': "import '../shared/hälper';\n",
    ['labs/shared/hälper.ts'.normalize('NFD')]: work('old'),
  };
  const name = repository([ON_TIME, { ...SOLVED, ...helper }], [DAY_2, { [path]: work('new') }]);
  const { timing, notes } = await read(name, part);
  expect([timing.daysLate, notes]).toEqual([days, []]);
});

const commented = (version: string): Files => ({ 'labs/lab1/raw-api.ts': `/** New words. */\r\n${work(version)}` });

test('a late commit that changes only comments is graded, but the last change of the code gives the time', async () => {
  const name = repository([ON_TIME, SOLVED], [DAY_2, commented('old')]);
  const [last, first] = folder.git(name, 'rev-list HEAD').split('\n');
  expect(await read(name)).toMatchObject({
    timing: { daysLate: 0 },
    repository: { commit: last, lastChanges: { lab1: { commit: first } } },
  });
});

test.each([
  ['only its type', "import type { Key } from '../keys';\nlet key: Key;", 0],
  ['only its type, without saying so', "import { Key } from '../keys';\nlet key: Key;", 0],
  ['its value', "import { Key } from '../keys';\nnew Key();", 2],
])('a late change of a class, if the part imports %s, costs the right days', async (_, text, days) => {
  const timely = { ...SOLVED, 'labs/lab1/raw-api.ts': text, 'labs/keys.ts': 'export class Key {}' };
  const name = repository([ON_TIME, timely], [DAY_2, { 'labs/keys.ts': 'export class Key { size = 1; }' }]);
  expect((await read(name)).timing?.daysLate ?? 0).toBe(days);
});

test('types that move to a new file after the deadline make nobody late', async () => {
  const api = (start: string): Files => ({ 'labs/lab1/raw-api.ts': `${start}\nexport let key: Key;` });
  const moved = { ...api("import type { Key } from './types';"), 'labs/lab1/types.ts': 'export type Key = string;' };
  const name = repository([ON_TIME, { ...SOLVED, ...api('type Key = string;') }], [DAY_2, moved]);
  expect((await read(name)).timing?.daysLate ?? 0).toBe(0);
});

test('late code stays late, also before a commit of comments or together with them', async () => {
  const days = async (...steps: [string, Files][]) =>
    (await read(repository([EARLY, SOLVED], ...steps))).timing.daysLate;
  expect(await days([DAY_2, commented('new')])).toBe(2);
  expect(await days([DAY_2, project('.', 'new')], [at('03-30'), commented('new')])).toBe(2);
});

describe('a project that moves', () => {
  const moveFile = (name: string): ([string, Files] | string)[] => [
    `rm my-kv/labs/lab1/${name}`,
    [DAY_2, { [`labs/lab1/${name}`]: work('old') }],
  ];
  const OLD = { ...project('my-kv', 'old'), README: '' };

  test.each<[string, ...([string, Files] | string)[]]>([
    ['to the top', 'mv my-kv/labs my-kv/package.json .', 'commit -m move'],
    ['file by file', ...standardFiles('lab1', EDITION).flatMap(moveFile)],
    ['twice', 'mv my-kv kv', 'commit -m move', 'mv kv other', 'commit -m move'],
    [
      'and gets other comments',
      'mv my-kv/labs my-kv/package.json .',
      [DAY_2, { 'labs/lab1/raw-api.ts': `${work('old')}// new\n` }],
    ],
    ['by a deletion and an upload', 'rm -r my-kv', 'commit -m delete', [DAY_2, project('.', 'old')]],
    ['over the stubs of a template', [ON_TIME, project('.', 'stubs')], 'rm -r my-kv', [DAY_2, project('.', 'old')]],
  ])('%s is not late', async (_, ...steps) => {
    const handIn = await read(repository([ON_TIME, OLD], ...steps));
    expect([outcome(handIn), handIn.timing.daysLate]).toEqual(['old,old', 0]);
  });

  test.each<[string, ...([string, Files] | string)[]]>([
    ['with other code', 'rm -r my-kv', [DAY_2, project('.', 'new')]],
    ['after a late change', [DAY_2, project('my-kv', 'new')], 'mv my-kv kv', 'commit -m move'],
    ['over other work', [ON_TIME, project('.', 'new')], 'rm -r my-kv', [DAY_2, project('.', 'old')]],
  ])('%s is late', async (_, ...steps) => {
    expect((await read(repository([ON_TIME, OLD], ...steps))).timing.daysLate).toBe(2);
  });

  test('after the last day is not reported as work that is left out', async () => {
    const handIn = await read(repository([ON_TIME, OLD], 'mv my-kv kv', [TOO_LATE, {}]));
    expect([handIn.notes, handIn.repository?.leftOut]).toEqual([[], undefined]);
  });
});

test.each([
  ['its last commit', [], undefined],
  ['a branch', ['checkout -b solution'], { revision: 'solution' }],
])('an archive with stubs, whose .git has the work in %s, needs the instructor', async (_, words, commit) => {
  const name = repository([EARLY, project('.', 'stubs')], ...words, [ON_TIME, project('.', 'new')], 'checkout main');
  folder.write(project(name, 'stubs'));
  createSync({ file: join(folder.path, `${name}.tar`), cwd: folder.path }, [name]);
  const { problem } = await folder.read([`${name}.tar`]);
  expect(problem).toEqual({ state: 'ambiguous', reason: expect.stringContaining(`${name}/.git`) });
  expect(outcome(await folder.read([`${name}.tar`], { use: `${name}/.git`, commit }))).toBe('new,new');
});

test('stubs with the work in the stash need the instructor, who can name it', async () => {
  const name = repository([EARLY, project('.', 'stubs')]);
  folder.write(project(name, 'new'));
  folder.git(name, 'stash', ON_TIME);
  expect((await read(name)).problem?.reason).toContain('stash');
  expect(outcome(await folder.read([name], { commit: { revision: 'stash' } }))).toBe('new,new');
});

test('a merge of timely code with late comments is not late', async () => {
  const name = repository(
    [EARLY, SOLVED],
    'checkout -b update',
    [DAY_2, commented('old')],
    'checkout main',
    [ON_TIME, { 'labs/lab1/standalone-storage.ts': work('new') }],
    'merge update',
  );
  expect((await read(name)).timing.daysLate).toBe(0);
});

test('comments after the last day are not reported as work that is left out', async () => {
  const handIn = await read(repository([ON_TIME, SOLVED], [TOO_LATE, commented('old')]));
  expect([handIn.notes, handIn.repository?.leftOut, handIn.repository?.isLatest]).toEqual([[], undefined, true]);
});

test('a late merge does not make the timely work of a partner late', async () => {
  const name = repository(
    [EARLY, project('.', 'stubs')],
    'checkout -b partner',
    [ON_TIME, project('.', 'new')],
    'checkout main',
    [DAY_2, RAFT],
    'merge partner',
  );
  const handIn = await read(name);
  expect([outcome(handIn), handIn.timing.daysLate]).toEqual(['new,new', 0]);
});

test('commits after the last day get a note only if they change the graded files', async () => {
  const notesAfter = async (files: Files) =>
    (await read(repository([ON_TIME, project('.', 'old')], [TOO_LATE, files]))).notes;
  expect(await notesAfter(RAFT)).toEqual([]);
  expect(await notesAfter(project('.', 'new'))).toEqual([expect.stringContaining('until 2027-03-30 23:59:59 +02:00')]);
});

test.each([
  ['the default branch', []],
  ['solution', ['checkout -b solution']],
])('work that is only on %s after the last day needs the instructor', async (branch, words) => {
  const name = repository([EARLY, project('.', 'stubs')], ...words, [TOO_LATE, project('.', 'new')], 'checkout main');
  folder.git('.', `clone ${name} ${name}-clone`);
  for (const each of [name, `${name}-clone`])
    expect((await read(each)).problem).toEqual({ state: 'ambiguous', reason: expect.stringContaining(`${branch}.`) });
});

test('a commit that is older than its parent gives no score, if the parent is late', async () => {
  const days = async (...steps: [string, Files][]) => (await read(repository(...steps))).timing.daysLate;
  expect(await days([TOO_LATE, RAFT], [ON_TIME, project('.', 'new')])).toBeNull();
  expect(await days([EARLY, SOLVED], [TOO_LATE, project('.', 'new')], [ON_TIME, { README: '' }])).toBeNull();
  expect(await days([ON_TIME, RAFT], [EARLY, project('.', 'new')])).toBe(0);
});

test('a shallow clone with a late commit gives no score, because the work may be older', async () => {
  const name = repository([ON_TIME, project('.', 'old')], [DAY_2, RAFT]);
  folder.git('.', `clone --depth=1 ${pathToFileURL(join(folder.path, name)).href} shallow`);
  expect((await read('shallow')).timing).toMatchObject({
    daysLate: null,
    notes: [expect.stringContaining('unshallow')],
  });
});

test("a student's own test is not graded, and a part that is not used gets no note", async () => {
  const files = { ...project('.', 'stubs'), ...RAFT, 'labs/lab2a/log.test.ts': work('test') };
  const { account, notes } = await read(repository([ON_TIME, files]), 'lab2a');
  expect([account.find(({ path }) => path.endsWith('log.test.ts'))?.use, notes]).toEqual(['ignored', []]);
});

const hasReftable = execFileSync('git', ['init', '--git-completion-helper'], { cwd: folder.path }).includes(
  '--ref-format',
);

test.each(['--object-format=sha256', ...(hasReftable ? ['--ref-format=reftable'] : [])])(
  'a repository with %s is read as a clone and as a bare repository',
  async (format) => {
    const name = `kv${format}`;
    folder.git('.', `init ${format} ${name}`);
    folder.write(project(name, 'new'));
    for (const words of ['add .', 'commit -m work']) folder.git(name, words, DAY_2);
    for (const each of [name, `${name}/.git`]) {
      const handIn = await read(each);
      expect([outcome(handIn), handIn.timing.daysLate]).toEqual(['new,new', 2]);
    }
  },
);
