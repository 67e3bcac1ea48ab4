/**
 * Goal: a submission that passes a limit costs only its own grade, and its row names the limit.
 * Method: read a class of one such submission and one good neighbour.
 */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { type RawEntry, rawTar, rawZip } from '#teach/hand-in/testing/raw-archives';
import { API, type Files, SampleFolder, lab1, project, zip } from '#teach/hand-in/testing/sample-hand-ins';

import { readDownloads } from './downloads/read-downloads';
import { read } from './downloads/testing/downloads';
import { readClass, submissionOf } from './read-class';
import { equalPlaces } from './similarity/equal-places';
import type { Submission } from './submission';

const selection = select({ parts: ['lab1'], seedBase: 1 }, EDITION);

let folder: SampleFolder;
beforeEach(() => (folder = new SampleFolder()));
afterEach(() => folder.remove());

async function readBob(files: Files): Promise<Submission> {
  folder.write({ 'ada.zip': zip(project('kv', 'ada')), ...files });
  const [ada, bob] = (await readClass([folder.path], { selection })).submissions;
  expect([ada!.files.size, bob!.name]).toEqual([2, 'bob']);
  return bob!;
}

const times = <T>(count: number, make: (i: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const entriesOf = (files: Files): RawEntry[] =>
  Object.entries(files).map(([path, text]) => ({ path, content: Buffer.from(text) }));
const SOLUTION = entriesOf(lab1('lab1', 'bob'));
const importing = (text: string): RawEntry[] => entriesOf({ ...lab1('lab1', 'bob'), [`lab1/${API}`]: text });

function copies(count: number, content: Buffer): RawEntry[] {
  return times(count, (i) => ({ path: `${i}.zip`, content }));
}

test.each<[string, () => RawEntry[]]>([
  ['more than 300 folders', () => [...SOLUTION, { path: `${'a/'.repeat(4_000)}x.txt` }]],
  ['more than 300 folders', () => [...SOLUTION, { path: `lab1/${'a/'.repeat(30_000)}x.ts` }]],
  ['more than 200,000 files', () => copies(90, rawZip(times(10, (i) => ({ path: `${i}/${'a/'.repeat(250)}x.md` }))))],
  ['30,000,000 characters', () => copies(60, rawZip(times(10, (i) => ({ path: `${i}${'a'.repeat(60_000)}.md` }))))],
  ['more than 2 GB', () => times(5, (i) => ({ path: `${i}.zip`, size: 450e6 }))],
  ['5,000 source files', () => copies(12, rawZip([...SOLUTION, ...times(450, (i) => ({ path: `lab1/${i}.ts` }))]))],
  [
    '5,000,000 comparisons',
    () => [
      ...importing(times(2_000, (i) => `import './a${i}';`).join('')),
      ...times(2_000, (i) => ({ path: `${i}.ts` })),
    ],
  ],
  ['a name has more than 255', () => [...SOLUTION, { path: `lab1/${'a'.repeat(300)}.ts` }]],
  ['name is not valid', () => [...SOLUTION, { path: 'lab1/a\0.ts' }]],
  ['a file and of a folder', () => [...SOLUTION, { path: 'lab1/a.ts' }, { path: 'lab1/A.ts/b.ts' }]],
  ['a file and of a folder', () => [...importing("import '../package.json/a';"), { path: 'package.json/a.ts' }]],
])('a zip file is refused with "%s"', async (limit, entries) => {
  const { files, problem } = await readBob({ 'bob.zip': rawZip(entries()) });
  expect([files.size, problem?.reason]).toEqual([0, expect.stringContaining(limit)]);
});

test('the files in node_modules do not count as files of a submission', async () => {
  const packages = rawZip(times(3_000, (i) => ({ path: `kv/node_modules/a/${i}.js` })));
  expect((await readBob({ 'bob.zip': rawZip([...SOLUTION, ...copies(70, packages)]) })).files.size).toBe(2);
});

test('work behind more bytes than stay in memory is read from the spool', async () => {
  const inner = rawTar([
    { path: 'video', content: Buffer.alloc(20e6) },
    { path: 'kv.zip', content: rawZip(SOLUTION) },
  ]);
  const { files } = await readBob({ 'bob.tgz': gzipSync(inner, { level: 1 }) });
  expect([...files.values()].map((bytes) => Buffer.from(bytes))).toEqual(SOLUTION.map(({ content }) => content));
});

test('a row lists its graded files and at most 2,000 others', async () => {
  const { account } = await readBob({
    'bob.zip': rawZip([...SOLUTION, ...times(5_000, (i) => ({ path: `${i}.md` }))]),
  });
  expect(account).toHaveLength(2_002);
});

test('a tiny repository with billions of files is refused', async () => {
  folder.git('.', 'init --bare --initial-branch=main bob');
  const git = (words: string, input: string): string =>
    execFileSync('git', words.split(' '), { cwd: join(folder.path, 'bob'), input, encoding: 'utf8' }).trim();
  let entry = `100644 blob ${git('hash-object -w --stdin', '')}`;
  for (let level = 0; level < 10; level++)
    entry = `040000 tree ${git('mktree', times(10, (i) => `${entry}\t${'a'.repeat(200)}${i}\n`).join(''))}`;
  folder.git('bob', `update-ref HEAD ${folder.git('bob', `commit-tree -m work ${entry.split(' ')[2]}`)}`);
  expect((await readBob({})).problem?.reason).toContain('more than 50 MB');
});

test('an internal error while a hand-in is read becomes the reason of its row', async () => {
  // No download makes an item without an address.
  const items = [{ kind: 'repository', source: 'bob' } as never];
  const student = { name: 'bob', notes: [], attempts: [{ source: 'bob', items }] };
  const { problem } = await submissionOf(student, 'bob', { selection, skipsRemote: true });
  expect(problem).toEqual({ state: 'unreadable', reason: expect.stringContaining('internal error') });
});

test('of the archives that are unpacked to find downloads, those of single students do not stay on disk', async () => {
  folder.write({ 'bob.zip': zip(project('kv', 'bob')), 'all.zip': zip(project('Ada_1_assignsubmission_file', 'ada')) });
  const download = await readDownloads(
    ['all.zip', 'bob.zip'].map((name) => join(folder.path, name)),
    EDITION,
  );
  const { path } = download.students[0]!.attempts[0]!.items[0] as { path: string };
  const unpacked = readdirSync(dirname(dirname(path)));
  download.discard();
  expect(unpacked).toHaveLength(1);
});

test('a download that announces more than 20 GB is refused with a note', async () => {
  const bomb = rawZip(times(11, (i) => ({ path: `Eve_${i}_assignsubmission_file/a.md`, size: 1.9e9 })));
  expect((await readBob({ 'bob.zip': bomb })).notes).toEqual([expect.stringContaining('more than 20 GB')]);
});

test.each([
  ['an open tag', `<a ${'href='.repeat(200_000)}`],
  ['an open meta tag', `<meta ${'url='.repeat(200_000)}`],
  ['punctuation', `https://git.example/${'.'.repeat(1e6)}a`],
  ['spaces', `Name:${' '.repeat(1e6)}`],
  ['spaces in a name', `Name: a${' '.repeat(1e6)}b`],
])('a link is found in a typed text after one megabyte of %s', async (_, text) => {
  const address = 'https://git.example/bob/kv.git';
  const { students } = await read({ 'Lab_bob_attempt_2026-10-01-12-00-00.txt': `${text}\n<p>${address}` });
  expect(students[0]!.attempts[0]!.items).toMatchObject([{ address }]);
});

test('the passages of two copies of very repetitive code are not much longer than the code', () => {
  const files = new Map([
    ['lab1/a.ts', 'f(a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t);'.repeat(3_000)],
  ]);
  const places = equalPlaces(files, files, new Set());
  expect(places.length).toBeGreaterThan(0);
  expect(places.reduce((sum, { left }) => sum + left.text.length, 0)).toBeLessThan(1e6);
});
