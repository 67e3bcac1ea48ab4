import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { type Zippable, strToU8, zipSync } from 'fflate';

import { type Submission, readSubmissions } from './read-submissions';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'typekv-test-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const API = 'lab1/raw-api.ts';

function write(path: string, content: string | Uint8Array = path): string {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
  return file;
}

const zip = (files: Readonly<Record<string, string | Uint8Array>>): Uint8Array =>
  zipSync(
    Object.fromEntries(
      Object.entries(files).map(([path, text]) => [path, typeof text === 'string' ? strToU8(text) : text]),
    ) as Zippable,
  );

async function read(path = folder, parts = ['lab1']): Promise<Submission[]> {
  const submissions: Submission[] = [];
  for await (const submission of readSubmissions(path, parts)) submissions.push(submission);
  return submissions;
}

/** The name of each submission, with the paths of its files or the reason why it has none. */
async function summary(path?: string): Promise<unknown[]> {
  return (await read(path)).map(({ name, files, unreadable }) => [name, unreadable ?? [...files.keys()].join()]);
}

test('a folder of submissions has one row for each, whatever form it has', async () => {
  write(`ada/${API}`);
  write(`ben/kv-main/labs/${API}`);
  write('eva.zip', zip({ [`kv/${API}`]: 'x', '__MACOSX/kv/lab1/._raw-api.ts': 'x' }));
  write(`finn/solution.zip`, zip({ [API]: 'x' }));
  write('grades.csv');
  expect(await summary()).toEqual([
    ['ada', API],
    ['ben', API],
    ['eva', API],
    ['finn', API],
  ]);
});

test('the archives of Moodle, Canvas and Gradescope name the students', async () => {
  const inner = zip({ [API]: 'x' });
  write(
    'moodle.zip',
    zip({
      'Ada Çelik_12_assignsubmission_file_/kv.zip': inner,
      'Ada Çelik_12_assignsubmission_onlinetext_/x.html': 'x',
    }),
  );
  write(
    'canvas.zip',
    zip({ 'benb_LATE_1_2_kv.zip': inner, 'evae_3_4_raw-api.ts': 'x', 'evae_3_5_standalone-storage-1.ts': 'x' }),
  );
  write(
    'gradescope.zip',
    zip({
      'export/submission_1/lab1/raw-api.ts': 'x',
      'export/submission_metadata.yml': 'submission_1:\n  - :name: Finn',
    }),
  );
  expect(await summary(join(folder, 'moodle.zip'))).toEqual([['Ada Çelik', API]]);
  expect(await summary(join(folder, 'canvas.zip'))).toEqual([
    ['benb', API],
    ['evae', `${API},lab1/standalone-storage.ts`],
  ]);
  expect(await summary(join(folder, 'gradescope.zip'))).toEqual([['Finn', API]]);
});

test('a submission that cannot be read has a reason, and costs the others nothing', async () => {
  const archive = zip({ [API]: 'x'.repeat(10_000) });
  write(`ada/${API}`);
  write('ben.zip', archive.subarray(0, 50));
  write('eva.rar', 'Rar!');
  write('finn/notes.pdf');
  write('ida/lab2a/log.ts');
  write('gus.tar.gz', Buffer.from([0x1f, 0x8b, 8, 0, 0]));
  write('hal.zip', '');
  const reasons = Object.fromEntries((await summary()) as [string, string][]);
  expect(reasons).toMatchObject({
    ada: API,
    ben: expect.stringMatching(/^ben\.zip is damaged: /),
    eva: 'eva.rar is not a .zip or .tar.gz file. Unpack it into a folder.',
    ida: 'There is no lab1/. There are no TypeScript files.',
    finn: expect.stringMatching(/^There is no lab1\//),
    gus: expect.stringMatching(/^gus\.tar\.gz is damaged: /),
    hal: 'hal.zip is empty, or too large.',
  });
});

test('an archive writes only inside of its folder, and links lead nowhere', async () => {
  write('outside.ts', 'secret');
  mkdirSync(join(folder, 'class', 'ada', 'lab1'), { recursive: true });
  symlinkSync(join(folder, 'outside.ts'), join(folder, 'class', 'ada', API));
  write(`class/ada/lab1/other.ts`);
  symlinkSync(folder, join(folder, 'lab1'));
  execFileSync('tar', ['-czf', join(folder, 'class', 'ben.tgz'), '-C', folder, 'lab1']);
  write('class/eva.zip', zip({ '../../../evil.ts': 'x', [API]: 'x' }));
  const [ada, ben, eva] = await read(join(folder, 'class'));
  expect([...ada!.files.keys(), ada!.notes]).toEqual([
    'lab1/other.ts',
    ['1 file in lab1/ is no regular source file, and left out.'],
  ]);
  expect([ben!.unreadable, eva!.unreadable]).toEqual([
    expect.stringMatching(/^There is no lab1\//),
    expect.stringMatching(/damaged: .*\.\./),
  ]);
});

test('a path that leads out of an archive on Windows is refused', async () => {
  write('files/a\\..\\..\\evil.ts');
  write(`files/${API}`);
  execFileSync('tar', ['-czf', join(folder, 'ada.tgz'), '-C', join(folder, 'files'), '.']);
  expect(await summary(join(folder, 'ada.tgz'))).toEqual([['ada', expect.stringMatching(/leads out of it/)]]);
});

test('what was guessed or is missing becomes a note', async () => {
  write('ada/lab1 (1)/raw-api.ts');
  write('ben/raw-api.ts');
  const notes = (await read(folder, ['lab1', 'lab2a'])).map((submission) => [
    [...submission.files.keys()].join(),
    submission.notes,
  ]);
  expect(notes).toEqual([
    [API, ["The folder 'lab1 (1)' was taken for lab1/.", 'There is no lab2a/.']],
    [API, ['The files of lab1 are not in a folder lab1/.', 'There is no lab2a/.']],
  ]);
});

test('a repository gives the files of its default branch', async () => {
  write(`work/labs/${API}`);
  const git = (...words: string[]): void =>
    void execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', ...words], {
      cwd: join(folder, 'work'),
    });
  git('init', '--quiet');
  git('add', '.');
  git('commit', '--quiet', '-m', 'Work');
  git('clone', '--quiet', '--bare', '.', join(folder, 'class', 'ada.git'));
  write(`class/ben/${API}`);
  expect(await summary(join(folder, 'class'))).toEqual([
    ['ada', API],
    ['ben', API],
  ]);
  expect(await summary(`file://${join(folder, 'class', 'ada.git')}`)).toEqual([['ada', API]]);
});
