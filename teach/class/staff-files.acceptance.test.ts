/** Goal: a regrade loses no file of the staff. Method: the real command, with invented grades. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { copyFiles, makeTemporaryFolder, removeFolder, removeIfExists, writeFiles } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';
import { solution } from '#teach/term/testing/sample-term';

const root = makeTemporaryFolder('typekv-staff-');
afterAll(() => removeFolder(root));

function write(folder: string, files: object): void {
  writeFiles(folder, new Map(Object.entries(files) as [string, string][]));
}

function grade(home: string, submissions: string): string {
  write(home, { command: `class ${submissions} --parts lab1 --out grades` });
  const [hook, program] = ['harness/typescript/register.js', 'teach/class/testing/stopped-class.ts'];
  const words = ['-r', join(PROJECT_ROOT, hook), join(PROJECT_ROOT, program), 'never', home];
  return execFileSync(process.execPath, words, { encoding: 'utf8' });
}

/** The files that were moved aside, with their texts. */
function yours(home: string): Record<string, string> {
  const names = treeFiles(join(home, 'grades'), '.').filter((name) => name.includes('.yours'));
  return Object.fromEntries(names.map((name) => [name, readFileSync(join(home, 'grades', name), 'utf8')]));
}

const prepared = join(root, 'prepared');
beforeAll(() => {
  for (const name of ['ada', 'ben', 'eva']) write(prepared, solution(`in/${name}`));
  grade(prepared, 'in');
  write(prepared, solution('in/ada', 'lab1/put-then-get'));
});

function copy(name: string): string {
  copyFiles(prepared, join(root, name));
  return join(root, name);
}

const VIEWS = [
  'index.html',
  'similar.html',
  'class.csv',
  ...['ada', 'ben', 'eva'].map((key) => `submissions/${key}/index.html`),
];
const UPLOADS = ['import-moodle.csv', 'feedback-canvas.zip'];
const REGRADE = 'in/ada --remove ben';

test.each([
  ['with the hashes of its files', []],
  ['of a release that recorded no hashes', ['grades/.finished/_hashes.json']],
])("in a folder %s, the staff's files with our names are moved aside, and only these", (name, missing) => {
  const home = copy(name);
  const forget = (): void => missing.forEach((file) => removeIfExists(join(home, file)));
  forget();
  grade(home, 'in');
  expect(yours(home)).toEqual({});

  forget();
  const names = [...VIEWS, ...UPLOADS];
  write(join(home, 'grades'), {
    ...Object.fromEntries(names.map((each) => [each, 'notes'])),
    'class.csv.yours': 'old',
  });
  grade(home, REGRADE);
  expect(yours(home)).toEqual({
    ...Object.fromEntries(names.map((each) => [`${each}.yours`, 'notes'])),
    'class.csv.yours': 'old',
    'class.csv.yours-2': 'notes',
  });
});

test('a file of ours that the staff has edited is moved aside, even if other runs have come in between', () => {
  const home = copy('edited');
  const code = ['ada', 'ben'].map((key) => `submissions/${key}/labs/lab1/raw-api.ts`);
  const edited = [...VIEWS, ...code, 'submissions/ada/results.json'].map((name) => [
    name,
    `${readFileSync(join(home, 'grades', name), 'utf8')}\n// See me.`,
  ]);
  write(join(home, 'grades'), Object.fromEntries(edited));
  const output = grade(home, 'in/eva');
  for (const name of VIEWS) expect(output).toContain(join('grades', `${name}.yours`));
  expect(Object.keys(yours(home)).sort()).toEqual(VIEWS.map((name) => `${name}.yours`).sort());
  // The copy has other paths, so only the name connects Ada's new files with her row.
  grade(home, `${REGRADE},ada`);
  expect(yours(home)).toEqual(Object.fromEntries(edited.map(([name, text]) => [`${name}.yours`, text])));
});
