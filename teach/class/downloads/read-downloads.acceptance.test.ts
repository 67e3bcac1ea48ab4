import * as fc from 'fast-check';

import { EDITION } from '#grader/catalogue/course';

import { readDownloads } from './read-downloads';
import { studentKeys } from './student-keys';
import { API, type Files, named, read, rows, zip } from './testing/downloads';

const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, content]) => [`${folder}${path}`, content]));

test('each of eight students has a row, whatever they have handed in on whichever platform', async () => {
  const starts = ['Lab 1_g_attempt_2026-10-01-12-00-00_', 'anon_Ab3dE_9003_', 'team_f_106_9004_'];
  const archive = zip({
    ...named('a_101_9001_my-kv.zip', ...starts.flatMap((start) => [`${start}raw-api.ts`, `${start}storage.ts`])),
    'b_102_link.html': '<a href="https://git.example/b.git">x</a>',
    'c_103_text.html': '<p>https://git.example/c.git</p>',
    'D_104_assignsubmission_onlinetext/onlinetext.html': 'https://git.example/d.git',
    'e_105_9002_report.pdf': new Uint8Array(2_000_000),
  });
  expect(await rows({ 'all.zip': archive }, 'all.zip')).toEqual([
    'D (104): https://git.example/d.git',
    'a (101): my-kv.zip',
    'anon_Ab3dE (Ab3dE): raw-api.ts, storage.ts',
    'b (102): https://git.example/b.git',
    'c (103): https://git.example/c.git',
    'e (105): report.pdf',
    'g (g): raw-api.ts, storage.ts',
    'team_f (106): raw-api.ts, storage.ts',
  ]);
});

test('each folder and archive of a plain folder is a student, and every other file is accounted for', async () => {
  const files = named(`ada/${API}`, 'ben.zip', 'eva.rar', 'finn/notes.pdf', 'gus.pdf', 'grades.csv', 'typekv.tgz');
  const { students, account } = await read({ ...files, '__MACOSX/._ben.zip': 'x' });
  expect(students.map(({ name }) => name)).toEqual(['ada', 'ben', 'eva', 'finn']);
  expect(Object.fromEntries(account.map(({ path, use }) => [path, use]))).toEqual({
    'download/__MACOSX': 'ignored',
    'download/grades.csv': 'ignored',
    'download/gus.pdf': 'ambiguous',
    'download/typekv.tgz': 'ignored',
  });
});

test.each([
  [[API]],
  [['lab1/raw-api.ts', 'old.zip']],
  [['raw-api.ts']],
  [[`my-kv/${API}`, 'typekv.tgz']],
  [[`my-kv/${API}`, 'package.json', 'docs/notes.md']],
  [[API, 'lab1_2024_10_notes.zip', 'report_101_500_a.pdf', 'slides_102_501_b.pdf']],
  [['kv_1_2_final.zip']],
  [['report.pdf']],
  [[API, 'trace_1_500_a.json', 'trace_2_501_b.json', 'trace_3_502_c.json']],
  [[`my-kv/${API}`, 'lab_1_link.html']],
  [[`my-kv/${API}`, `my-kv-old/${API}`, 'docs/notes.md']],
  [['lab1.zip', 'lab2a.zip']],
])('a folder or an archive with %j is one student', async (paths) => {
  expect(await rows(below('ada/', named(...paths)), 'ada')).toEqual(['ada: ada']);
  expect(await rows({ 'ada.zip': zip(named(...paths)) }, 'ada.zip')).toEqual(['ada: ada.zip']);
});

test('a download with one student names the student', async () => {
  expect(await rows(named(`ada/my-kv/${API}`))).toEqual(['ada: ada']);
  expect(await rows(named('lab1/ada_101_9001_raw-api.ts'))).toEqual(['ada (101): raw-api.ts']);
  expect(await rows(named('ada_101_9001_kv.zip'), 'ada_101_9001_kv.zip')).toEqual(['ada (101): kv.zip']);
});

test.each([
  ['lab1-ada', 'mine', 'lab1-ada'],
  ['1001', 'mine', '1001'],
  ['CS 101 submissions', 'ada', 'ada'],
  ['Lab 1', 'ada', 'ada'],
  ['submissions', 'my-kv', 'submissions'],
])('the project %s/%s/ is named %s', async (outer, inner, name) => {
  expect((await read(named(`${outer}/${inner}/${API}`), outer)).students).toMatchObject([{ name }]);
});

test('the entries of a download can be the arguments', async () => {
  const all = async (...paths: string[]): Promise<readonly string[]> => rows(named(...paths), ...paths);
  expect(await all('a_1_501_x.ts', 'a_1_502_y.ts', 'grades.csv')).toEqual(['a (1): x.ts, y.ts']);
  expect(await all('a_1_501_x.ts', 'b_2_502_y.ts')).toEqual(['a (1): x.ts', 'b (2): y.ts']);
  expect(await all('a_1_501_x.zip', 'b_1_502_x.zip')).toHaveLength(2);
});

test('a project that was unpacked into a download hides no student', async () => {
  const files = named('a_1_501_kv.zip', 'b_2_502_kv.zip', 'c_3_503_kv.zip', API, 'package.json');
  expect(await rows(files)).toEqual(expect.arrayContaining(['a (1): kv.zip', 'b (2): kv.zip', 'c (3): kv.zip']));
});

test('a folder can hold several downloads beside single submissions', async () => {
  const files = {
    'canvas.zip': zip(named('ada_101_9001_kv.zip', 'ben_102_9002_kv.zip')),
    ...named('section 2/Eva_12_assignsubmission_file_kv.zip', 'finn/kv_101_500_x.zip', 'gus/kv_101_500_x.zip'),
  };
  expect(await rows(files)).toEqual([
    'Eva (12): kv.zip',
    'ada (101): kv.zip',
    'ben (102): kv.zip',
    'finn: finn',
    'gus: gus',
  ]);
});

test('a student in two downloads has two attempts, the older first, and namesakes stay apart', async () => {
  const first = named('a/ada_101_9001_kv.zip', 'a/ada_202_9002_old.zip', `a/ben/${API}`);
  const second = named('b/ada_LATE_202_9100_new.zip', `b/ben/${API}`);
  expect(await rows({ ...first, ...second }, 'b', 'a')).toEqual([
    'ada (101): kv.zip',
    'ada (202): old.zip | new.zip',
    'ben: ben',
    'ben: ben',
  ]);
});

test('projects with one name are told apart by their paths', async () => {
  const { students } = await read(named(`a/my-kv/${API}`, `b/my-kv/${API}`), 'a/my-kv', 'b/my-kv', 'a/my-kv/');
  expect(students.map(({ attempts }) => attempts.map(({ source }) => source))).toEqual([['a/my-kv'], ['b/my-kv']]);
  expect(new Set(studentKeys(students)).size).toBe(2);
});

test('repositories with one name are named by their owners, without credentials', async () => {
  const download = await readDownloads(
    [
      'https://token@git.example/ada/my-kv.git',
      'git@git.example:ben/my-kv.git',
      'file:///srv/eva/my-kv/',
      'https://git.example/ben/my-kv',
    ],
    EDITION,
  );
  download.discard();
  expect(download.students).toMatchObject([
    { name: 'ada/my-kv', login: 'ada', attempts: [{ source: 'https://git.example/ada/my-kv.git' }] },
    { name: 'ben/my-kv', login: 'ben', attempts: [{ items: [{ isFromStudent: false }] }] },
    { name: 'eva/my-kv', login: 'eva' },
  ]);
});

test('a damaged download has a row that says so, and a missing one is refused', async () => {
  const { students } = await read({ 'all.zip': zip(named('ada.zip', 'ben.zip')).subarray(0, 90) }, 'all.zip');
  expect(students).toMatchObject([
    { attempts: [{ notes: [expect.stringContaining('none of its students has a row')] }] },
  ]);
  await expect(read({}, 'nowhere')).rejects.toThrow('there is no such file or folder');
});

test('a student whose file in the download is damaged has a row, and the attempt is marked', async () => {
  const archive = zip({ 'ada_101_9001_raw-api.ts': 'x'.repeat(1000), ...named('ben_102_9002_kv.zip') });
  // The compressed bytes of the first entry follow its header of 30 bytes and its name.
  const start = 30 + 'ada_101_9001_raw-api.ts'.length;
  const { students } = await read({ 'all.zip': archive.fill(0xff, start, start + 4) }, 'all.zip');
  expect(students.map(({ name, attempts }) => [name, attempts[0]!.damage])).toEqual([
    ['ada', expect.stringContaining('all.zip/ada_101_9001_raw-api.ts was not unpacked')],
    ['ben', undefined],
  ]);
});

test.each([
  [['lab1_2024_10_a.zip', 'lab2_2024_11_b.zip']],
  [['lab1_late_2024_10_a.zip', 'lab2_late_2024_11_b.zip']],
  [['cs_101_500_ada.zip', 'cs_101_501_ben.zip']],
  [['cs_101_500_ada.zip', 'cs_101_501_ben.pdf']],
  [['a/cs_101_500_ada.zip', 'b/cs_101_501_ben.zip']],
  [['ada_kv_attempt_2026-10-01-12-00-00_x.zip', 'ben_kv_attempt_2026-10-01-13-00-00_x.zip']],
  [['a/Ada_assignsubmission_file_x.zip', 'b/Ada_assignsubmission_file_x.zip']],
  [['ada_101_9001_x.zip', 'ada_101_assignsubmission_file_x.zip', '101-5 - ada - Oct 1, 2026 924 PM - x.zip']],
  [['2024-2025 - Ada - x.zip', '2024-2025 - Ben - x.zip']],
  [['1-2 - cs - Ada - 2026-10-01 1200.zip', '1-2 - cs - Ben - 2026-10-01 1300.zip']],
  [['section 1/ada.zip', 'section 1/ben.zip']],
])('%j are several rows, or a note names each of them', async (paths) => {
  const others = paths[0]!.startsWith('section') ? ['eva.zip'] : [];
  const { students } = await read(named(...paths, ...others));
  const notes = students.flatMap((student) => [...student.notes, ...(student.attempts.at(-1)!.notes ?? [])]).join();
  const isOwnRow = students.length === paths.length + others.length;
  expect(isOwnRow || paths.every((path) => notes.includes(path))).toBe(true);
});

test('two branches of one repository are two rows', async () => {
  const download = await readDownloads(
    ['ada', 'ben'].map((branch) => `https://git.example/cs/kv/tree/${branch}`),
    EDITION,
  );
  download.discard();
  expect(download.students.map(({ attempts }) => attempts[0]!.items)).toMatchObject([
    [{ branch: 'ada' }],
    [{ branch: 'ben' }],
  ]);
});

const LAYOUTS: readonly ((name: string, id: number, fileId: number, file: string) => string)[] = [
  (name, id, fileId, file) => `${name}_${id}_${fileId}_${file}`,
  (name, id, fileId, file) => `${name}_LATE_${id}_${fileId}_${file}`,
  (name, id, _, file) => `${name}_${id}_assignsubmission_file_${file}`,
  (_, id, __, file) => `Lab 1_${id}_attempt_2026-10-01-12-00-00_${file}`,
  (name, id, _, file) => `${id}-77 - ${name} - Oct 1, 2026 924 PM - ${file}`,
];

test('in a random download, each student has one row with all their files and no others', async () => {
  const student = fc.record({
    name: fc.constantFrom('ada', 'team_f', 'team_1', 'o-neil', '李明'),
    layout: fc.constantFrom(...LAYOUTS),
    files: fc.subarray(['kv.zip', 'raw-api.ts', 'lab1_2024_10_notes.zip', '1_2_x.pdf'], { minLength: 1 }),
  });
  const top = fc.constantFrom('', 'lab1/', 'Lab 1 submissions/all/');
  const property = fc.property(fc.array(student, { minLength: 1, maxLength: 6 }), top, async (all, folder) => {
    const paths = all.flatMap(({ name, layout, files }, i) =>
      files.map((file, k) => layout(name, 100 + i, 9000 + 10 * i + k, file)),
    );
    const found = await rows(below(folder, named(...paths)));
    const filesOf = (row: string): readonly string[] => row.split(': ')[1]!.split(', ').sort();
    expect(Object.fromEntries(found.map((row) => [/\((\d+)\)/.exec(row)?.[1], filesOf(row)]))).toEqual(
      Object.fromEntries(all.map(({ files }, i) => [100 + i, [...files].sort()])),
    );
    expect(found).toHaveLength(all.length);
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});
