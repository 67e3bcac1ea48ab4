/** Goal: the helpers that a part imports from beside its folder are graded with it, however they are handed in. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';

import type { HandIn } from './hand-in';
import { API, type Files, STORAGE, SampleFolder, work, zip } from './testing/sample-hand-ins';

let folder: SampleFolder;
beforeEach(() => (folder = new SampleFolder()));
afterEach(() => folder.remove());

const PART = { [API]: "import '../util';", [STORAGE]: work('new') };
const HELPERS = { 'util.ts': "import '#labs/shared/keys';", 'shared/keys.ts': work('keys') };

const inside = (home: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([path, text]) => [join(home, path), text]));
const SOLUTION = { ...inside('lab1', PART), ...HELPERS };
const PROJECT = { 'kv/package.json': '{}', ...inside('kv/labs', { ...SOLUTION, 'unused.ts': work('unused') }) };
const GRADED = [`lab1/${API}`, `lab1/${STORAGE}`, 'shared/keys.ts', 'util.ts'];

const graded = ({ files, problem }: HandIn): unknown => problem?.reason ?? [...files.keys()];

test.each<[string, Files]>([
  ['a project', PROJECT],
  ['an archive of a project', { 'kv.zip': zip(PROJECT) }],
  ['the content of labs/', SOLUTION],
  ['single files', { ...PART, 'util-1.ts': HELPERS['util.ts'], 'keys.ts': HELPERS['shared/keys.ts'] }],
  ['an archive of the part, and the helpers', { 'lab1.zip': zip(inside('lab1', PART)), ...HELPERS }],
])('the imported helpers are graded with %s', async (_, files) => {
  const handIn = await folder.handIn(files);
  expect(graded(handIn)).toEqual(GRADED);
  expect(handIn.account.filter(({ use }) => use === 'used')).toHaveLength(GRADED.length);
});

test('a commit has its helpers, and an edit of a helper is a change that is not committed', async () => {
  folder.write(PROJECT);
  for (const words of ['init -q', 'add .', 'commit -qm work']) folder.git('kv', words);
  folder.write({ 'kv/labs/shared/keys.ts': work('late') });
  const commit = { before: new Date('2031-01-01') };
  expect((await folder.read(['kv'], { commit })).problem?.state).toBe('ambiguous');
  const { files } = await folder.read(['kv'], { commit, use: 'kv/.git' });
  expect(Buffer.from(files.get('shared/keys.ts')!).toString()).toBe(work('keys'));
});

test('two versions of a helper are ambiguous, until the instructor chooses one', async () => {
  const files = { ...inside('a', SOLUTION), ...inside('b', { ...SOLUTION, 'shared/keys.ts': work('other') }) };
  expect((await folder.handIn(files)).problem?.state).toBe('ambiguous');
  const chosen = await folder.handIn(files, { use: 'b' });
  expect(Buffer.from(chosen.files.get('shared/keys.ts')!).toString()).toBe(work('other'));
});

test('two parts that bring different versions of a helper are ambiguous', async () => {
  const other = { 'lab2b/apply.ts': "import '../util';", 'util.ts': work('other') };
  const files = { ...inside('a', SOLUTION), ...inside('b', other) };
  const { problem } = await folder.handIn(files, { parts: ['lab1', 'lab2b'], audience: 'student' });
  expect(problem?.reason).toContain('There are different versions of util.ts: a/util.ts and b/util.ts.');
});

test('a helper is no version of a file of a part that has the same name', async () => {
  const files = {
    ...inside('lab1', { ...PART, [API]: "import '../log'; import './log';", 'log.ts': work('own') }),
    'lab2a/log.ts': work('raft'),
    'log.ts': work('helper'),
  };
  const handIn = await folder.handIn(files, { parts: ['lab1', 'lab2a'], audience: 'student' });
  expect(graded(handIn)).toEqual(['lab1/log.ts', `lab1/${API}`, `lab1/${STORAGE}`, 'lab2a/log.ts', 'log.ts']);
});

test('an import brings no other part, and no file from outside of the solution', async () => {
  const imports = "import '../lab2a/log'; import '#labs/lab2a/log'; import '../../secret'; import '#labs/../secret';";
  const others = { 'kv/labs/lab2a/log.ts': work('later'), 'kv/secret.ts': work('secret') };
  expect(graded(await folder.handIn({ ...PROJECT, ...others, [`kv/labs/lab1/${STORAGE}`]: imports }))).toEqual(GRADED);
});

test('a helper that is a link is not followed', async () => {
  folder.write({ ...inside('kv/lab1', PART), 'outside.ts': work('outside') });
  symlinkSync(join(folder.path, 'outside.ts'), join(folder.path, 'kv', 'util.ts'));
  expect(graded(await folder.read(['kv']))).toContain('kv/util.ts: It is a link');
});
