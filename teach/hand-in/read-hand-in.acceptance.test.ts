import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { createSync } from 'tar';

import { EDITION } from '#grader/catalogue/course';
import { isStub } from '#grader/next/find-stub';
import { PROJECT_ROOT } from '#grader/root';
import { findSolution } from '#grader/run/plan/solution';
import { treeFiles } from '#server/system/list-files';

import { standardFiles } from './part-files';
import { readHandIn } from './read-hand-in';
import {
  API,
  type Files,
  STORAGE,
  SampleFolder,
  lab1,
  outcome,
  project,
  stub,
  work,
  zip,
} from './testing/sample-hand-ins';

let folder: SampleFolder;
beforeEach(() => (folder = new SampleFolder()));
afterEach(() => folder.remove());

const mine = project('my-kv', 'new');
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');

test.each<[string, Files]>([
  ['a project deep in archives', { 'a.zip': zip({ 'x/y/b.zip': zip(mine), 'x/z/report.pdf': '' }) }],
  ['a project beside an identical file', { 'a.zip': zip(mine), [API]: utf16(work('new')) }],
  ['a project beside an archive of stubs', { 'a.zip': zip(project('my-kv', 'stubs')), 'b.zip': zip(mine) }],
  ['a project below starter files', { ...project('repo', 'stubs'), ...project('repo/my-kv', 'new') }],
  ['labs/ beside an old lab1/', { ...mine, ...lab1('my-kv/lab1', 'old') }],
  [
    'a project with backups',
    { ...mine, ...lab1('my-kv/old/labs/lab1', 'old'), ...lab1('my-kv/labs/lab1 copy', 'old'), 'my-kv/b.zip': '' },
  ],
  ['a project with a hidden copy', { ...mine, ...project('my-kv/.trees/a', 'old'), 'my-kv/.b.zip': '' }],
  ['a project with a copy of a file', { ...mine, 'my-kv/labs/lab1/raw-api (1).ts': work('old') }],
  ['a project with the reference', { ...mine, ...lab1('my-kv/reference/lab1', 'reference') }],
  ['a project with packages', { ...mine, ...project('node_modules/typekv', 'old'), '__MACOSX/lab1/._raw-api.ts': '' }],
  ['a project that is named after the part', project('lab1', 'new')],
  ['folders in other case', lab1('kv/Labs/Lab1', 'new')],
  ['a folder that was downloaded twice', lab1('lab1 (1)', 'new')],
  ['renamed loose files', { 'raw-api-1.ts': work('new'), 'standalone-storage (1).ts.txt': work('new') }],
  ['a loose file beside its stub', { ...mine, [`my-kv/labs/lab1/${API}`]: stub(API), [API]: work('new') }],
  ['an archive with a wrong ending', { 'my-kv.pdf': zip(mine) }],
])('the work is found in %s', async (_, files) => {
  expect(outcome(await folder.handIn(files))).toBe('new,new');
});

test.each<[string, Files, string]>([
  ['two archives', { 'a.zip': zip(mine), 'b.zip': zip(project('my-kv', 'old')) }, 'a.zip'],
  ['two projects in one another', { ...project('repo', 'new'), ...project('repo/my-kv', 'old') }, 'repo'],
  ['two loose versions', { ...lab1('.', 'new'), 'raw-api (1).ts': work('old') }, API],
  ['a corrected file', { 'a.zip': zip({ ...mine, [`my-kv/labs/lab1/${API}`]: work('old') }), [API]: work('new') }, API],
  ['stubs in labs/ and work beside it', { ...project('kv', 'stubs'), ...lab1('kv/lab1', 'new') }, 'kv/lab1'],
  ['stubs and a hidden worktree', { ...project('kv', 'stubs'), ...project('kv/.trees/a', 'new') }, 'kv/.trees/a/labs'],
  ['stubs and a hidden part', { ...project('kv', 'stubs'), ...lab1('kv/labs/.mine', 'new') }, 'kv/labs/.mine'],
  ['stubs and a hidden archive', { 'a.zip': zip({ ...project('kv', 'stubs'), '.b.zip': zip(mine) }) }, '.b.zip'],
  ['nested hidden folders', { 'a.zip': zip({ ...project('kv', 'stubs'), ...project('.a/.b', 'new') }) }, '.a/.b'],
  ['a project and a damaged archive', { ...mine, 'final.zip': zip(mine).subarray(0, 99) }, 'my-kv/'],
])('%s: there is no grade until the instructor chooses', async (_, files, use) => {
  const { problem, files: none, account } = await folder.handIn(files);
  expect([problem?.state, none.size]).toEqual(['ambiguous', 0]);
  expect(problem!.reason).toContain(use);
  expect(account.filter((entry) => entry.use === 'used')).toEqual([]);
  expect(outcome(await folder.handIn(files, { use }))).toBe('new,new');
  expect(outcome(await folder.handIn(files, { use: 'other' }))).toBe('ambiguous');
});

test.each([`kv/${API}`, 'kv'])('with work beside labs/ and stubs in it, choosing %s grades no stub', async (use) => {
  expect(outcome(await folder.handIn({ ...project('kv', 'stubs'), ...lab1('kv', 'new') }, { use }))).toBe('new,new');
});

describe('if the work on only one part of a folder is elsewhere', () => {
  const raft = (home: string, ...written: string[]): Files =>
    Object.fromEntries(
      standardFiles('lab2a', EDITION).map((name) => [
        `${home}/labs/lab2a/${name}`,
        written.includes(name) ? work('new') : readFileSync(join(PROJECT_ROOT, 'labs', 'lab2a', name)),
      ]),
    );
  const visible = { 'kv/package.json': '{}', ...raft('kv', 'election.ts') };
  const options = (part: string) => ({ parts: ['lab2a'], graded: EDITION.partsNamed(part) });

  test.each<[string, Files]>([
    ['a hidden folder', raft('kv/.trees/a', 'election.ts', 'replication.ts')],
    ['a backup folder', raft('kv/backup', 'election.ts', 'replication.ts')],
    ['an archive in the project', { 'kv/backup.zip': zip(raft('kv', 'election.ts', 'replication.ts')) }],
  ])('in %s, only a grade of that part needs the instructor', async (_, files) => {
    expect((await folder.handIn({ ...visible, ...files }, options('lab2ab'))).problem?.state).toBe('ambiguous');
    expect((await folder.read(['kv'], options('lab2aa'))).problem).toBeUndefined();
  });
});

test('hidden stubs change nothing, and a student gets a note about hidden work', async () => {
  const stubs = { ...project('kv', 'stubs'), ...project('kv/.old', 'stubs'), 'kv/.damaged.zip': 'x' };
  expect(outcome(await folder.handIn(stubs))).toBe('stubs,stubs');
  const { notes } = await folder.handIn(project('kv/.new', 'new'), { audience: 'student' });
  expect(notes).toContainEqual(expect.stringContaining('kv/.new/labs/lab1'));
});

test('the example test of a new project is no work of the student', async () => {
  const example = readFileSync(join(PROJECT_ROOT, 'docs', 'examples', 'raw-api.test.ts'));
  const fresh = { ...project('kv', 'stubs'), 'kv/labs/lab1/raw-api.test.ts': example };
  expect((await folder.handIn(fresh)).notes).toEqual(['The files of lab1 are untouched stubs.']);
  expect(outcome(await folder.handIn({ ...fresh, ...lab1('kv/labs/lab1 - Copy', 'new') }))).toBe('ambiguous');
});

test('the AGENTS.md of a project is not graded, and is no work of the student', async () => {
  const agentsFile = readFileSync(join(PROJECT_ROOT, 'cli', 'project', 'template', 'for-assistants.md'));
  const { notes, account } = await folder.handIn({ ...project('kv', 'stubs'), 'kv/AGENTS.md': agentsFile });
  expect(notes).toEqual(['The files of lab1 are untouched stubs.']);
  expect(account.filter(({ use }) => use !== 'ignored').map(({ path }) => path)).toEqual([
    `kv/labs/lab1/${API}`,
    `kv/labs/lab1/${STORAGE}`,
  ]);
});

test('a renamed copy of a file is named in a note, and can be chosen', async () => {
  const version = (name: string): string => `${work(name)}export function rawGet() {}`;
  const files = {
    ...mine,
    [`my-kv/labs/lab1/${API}`]: version('old'),
    'my-kv/labs/lab1/raw-api-final.ts': version('new'),
  };
  const handIn = await folder.handIn(files);
  expect([outcome(handIn), handIn.notes]).toEqual(['old,new', [expect.stringContaining('final.ts was not graded')]]);
  expect(outcome(await folder.handIn(files, { use: 'raw-api-final.ts' }))).toBe('new,new');
});

test('two projects that each have one file written are not mixed', async () => {
  const files = { ...project('a', 'stubs'), ...project('b', 'stubs') };
  const written = { [`a/labs/lab1/${API}`]: work('a'), [`b/labs/lab1/${STORAGE}`]: work('b') };
  expect(outcome(await folder.handIn({ ...files, ...written }))).toBe('ambiguous');
});

test('two items with one name are both read, and a replacement on disk settles it', async () => {
  folder.write({ a: zip(mine), b: zip(project('my-kv', 'old')) });
  const items = ['a', 'b'].map((file) => ({
    kind: 'path' as const,
    path: join(folder.path, file),
    name: 'kv.zip',
    source: 'kv.zip',
  }));
  const read = async (use?: string): Promise<string> =>
    outcome(await readHandIn(items, { course: EDITION, parts: ['lab1'], use }));
  expect([await read(), await read('kv.zip#2'), await read(items[0]!.path)]).toEqual([
    'ambiguous',
    'old,old',
    'new,new',
  ]);
});

test('every file is accounted for, and the package of TypeKV is not graded', async () => {
  folder.write(project('package', 'stubs'));
  createSync({ gzip: true, cwd: folder.path, file: join(folder.path, 'typekv.tgz') }, ['package']);
  const files = {
    ...mine,
    'typekv.tgz': folder.bytes('typekv.tgz'),
    'my-kv/node_modules/a/b.js': '',
    'notes/a.md': '',
  };
  const { account } = await folder.handIn({ 'a.zip': zip(files) });
  expect(account.map(({ path, use, reason }) => `${path} ${use}: ${reason}`)).toEqual([
    'a.zip/my-kv/labs/lab1/raw-api.ts used: It is graded.',
    'a.zip/my-kv/labs/lab1/standalone-storage.ts used: It is graded.',
    'a.zip/my-kv/node_modules/ ignored: It has installed packages.',
    'a.zip/my-kv/package.json ignored: It belongs to no graded part.',
    'a.zip/notes/ ignored: It belongs to no graded part.',
    'a.zip/typekv.tgz ignored: It is the package of TypeKV.',
  ]);
});

test('--solution takes labs/ of a project, and not an old lab1/ beside it', () => {
  folder.write({ ...mine, ...lab1('my-kv/lab1', 'old') });
  expect(findSolution(join(folder.path, 'my-kv'), EDITION).folder).toBe(join(folder.path, 'my-kv', 'labs'));
});

test('loose files of several parts go to their parts, with the files that they import', async () => {
  const files = { ...lab1('.', 'new'), 'log.ts': "import { a } from './util.js';", 'util-1.ts': '', 'other.ts': '' };
  const handIn = await folder.handIn(files, { parts: ['lab1', 'lab2a', 'lab2b'], audience: 'student' });
  expect([...handIn.files.keys()]).toEqual([`lab1/${API}`, `lab1/${STORAGE}`, 'lab2a/log.ts', 'lab2a/util.ts']);
  expect(handIn.notes).toEqual(expect.arrayContaining(['There is no lab2a/ready.ts.', 'There is no lab2b/.']));
});

test('JavaScript and *.spec.ts are handed in only if an import means them', async () => {
  const wanted = ['lab1/a.js', 'lab1/b/index.js', 'lab1/c.spec.ts', 'd.js', 'lab1/e.ts', `lab1/${STORAGE}`];
  const others = ['lab1/e.js', 'lab1/e.spec.ts', 'lab1/f.js'];
  const { files } = await folder.handIn({
    ...Object.fromEntries([...wanted, ...others].map((path) => [`labs/${path}`, ''])),
    [`labs/lab1/${API}`]: "import './a.js'; import './b'; import './c.spec'; import '../d'; import './e.js';",
  });
  expect([...files.keys()].sort()).toEqual([...wanted, `lab1/${API}`].sort());
});

test('stubs are graded with a note, and the reference never replaces them', async () => {
  const handIn = await folder.handIn({ ...project('kv', 'stubs'), ...lab1('kv/reference/lab1', 'reference') });
  expect([outcome(handIn), handIn.notes]).toEqual(['stubs,stubs', ['The files of lab1 are untouched stubs.']]);
});

test.each<[Files, string]>([
  [{ 'dist/lab1/raw-api.js': '' }, 'dist/lab1/raw-api.js is compiled JavaScript'],
  [{ 'report.pdf': '%PDF' }, 'It has report.pdf.'],
  [{ 'kv/labs/lab2a/log.ts': work('new') }, 'It has lab2a.'],
  [{ [API]: work('new') }, `It is incomplete: there is no lab1/${STORAGE}.`],
  [{ ...mine, [`my-kv/labs/lab1/${API}`]: 'version https://git-lfs.github.com/spec/v1\n' }, 'pointer of Git LFS'],
  [{ ...mine, [`my-kv/labs/lab1/${API}`]: ' '.repeat(1_000_001) }, 'more than 1 MB'],
])('a hand-in without readable work has no files, and a reason (%#)', async (files, reason) => {
  expect(await folder.handIn(files)).toMatchObject({
    files: new Map(),
    problem: { state: 'unreadable', reason: expect.stringContaining(reason) as string },
  });
});

test('a folder reference/ by itself is graded with a note', async () => {
  expect((await folder.handIn(lab1('reference/lab1', 'new'))).notes).toEqual([
    'reference/lab1 may be the reference solution.',
  ]);
});

test('a helper file beside the project is a second version, or completes the project', async () => {
  const files = { ...mine, [`my-kv/labs/lab1/${API}`]: "import './util';", 'util.ts': work('new') };
  expect([...(await folder.handIn(files)).files.keys()]).toContain('lab1/util.ts');
  expect(outcome(await folder.handIn({ ...files, 'my-kv/labs/lab1/util.ts': work('old') }))).toBe('ambiguous');
});

test('a link is not followed', async () => {
  folder.write({ [`kv/lab1/${STORAGE}`]: work('new'), 'outside.ts': work('outside') });
  symlinkSync(join(folder.path, 'outside.ts'), join(folder.path, 'kv', 'lab1', API));
  expect((await folder.read(['kv'])).problem?.reason).toContain(`kv/lab1/${API}: It is a link`);
});

test('every stub is recognized, but no solution, and no stub with one written function', () => {
  const wrong = (name: string, expected: boolean): string[] =>
    treeFiles(PROJECT_ROOT, name).filter(
      (file) => file.endsWith('.ts') && isStub(readFileSync(join(PROJECT_ROOT, file), 'utf8'), EDITION) !== expected,
    );
  expect([...wrong('labs', true), ...wrong('reference', false)]).toEqual([]);
  for (const body of ['', 'engine.open();', 'return {};'])
    expect(isStub(stub(STORAGE).replace(/throw new NotImplemented\(.*/, body), EDITION)).toBe(false);
});

test('a file in Windows-1252 is taken as it is, with a note', async () => {
  const bytes = Buffer.from(`// Größe\n${work('new')}`, 'latin1');
  const { files, notes } = await folder.handIn({ ...mine, [`my-kv/labs/lab1/${API}`]: bytes });
  expect(Buffer.from(files.get(`lab1/${API}`)!)).toEqual(bytes);
  expect(notes).toEqual([expect.stringContaining(`${API}: line 1 has bytes that are not UTF-8`)]);
});
