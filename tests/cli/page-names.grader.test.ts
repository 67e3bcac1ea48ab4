/**
 * Goal: in a student's project, which has no `docs/`, everything names a page in a way that opens it, even if the
 * heading is gone. Method: pack an edition whose course names such headings, make mistakes in a project, and read all
 * that the commands print and write.
 */
import { cpSync, mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { sampleLab, testSource, writeCourse } from '#teach/own-tests/testing/sample-course';

import { TYPEKV_OF_CHECKOUT, UserFolder } from './testing/user-folder';

const user = new UserFolder(mkdtempSync(join(tmpdir(), 'typekv-page-names-')));
const project = user.folder('my-kv');
const GONE = "section: 'The contract'";
let warningsOfPack: string;

async function typekv(words: string): Promise<string> {
  const { stdout, stderr } = await project.run(`node node_modules/typekv/typekv ${words}`);
  return stdout + stderr;
}

beforeAll(async () => {
  const lab = sampleLab();
  const assignments = 'b: { parts: [lab1], tests: [{ file: gone.ts, hidden: false }] }, a:';
  writeCourse(join(user.path, 'course'), {
    ...lab,
    'course.yml': lab['course.yml']!.replace('a: { parts', `${assignments} { parts`),
    'add-one/lab.md': `${lab['add-one/lab.md']!}\n[The idea](lab1.md#the-idea)\n`,
    'gone.ts': testSource('gone', GONE),
  });
  const packed = await user.run(`${TYPEKV_OF_CHECKOUT} pack --course course/course.yml --out typekv.tgz`);
  if (packed.status !== 0) throw new Error(packed.stdout + packed.stderr);
  warningsOfPack = packed.stderr;
  await project.folder('node_modules').folder('typekv').output('tar xzf ../../../typekv.tgz --strip-components=1');
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(user.path, 'node_modules'));
  cpSync(join(PROJECT_ROOT, 'labs', 'lab1'), join(project.path, 'labs', 'lab1'), { recursive: true });
});

afterAll(() => rmSync(user.path, { recursive: true }));

/** The lines of some texts that have a path such as `docs/lab1.md`. */
function linesWithPaths(texts: readonly string[]): string[] {
  return texts.flatMap((text) => text.match(/.{0,40}docs\/[\w-]+\.md.{0,40}/g) ?? []);
}

test('pack warns of each heading that is gone', () => {
  expect(warningsOfPack).toMatch(/^Warning: .*lab\.md:\d+: .*lab1\.md#the-idea/m);
  expect(warningsOfPack).toMatch(/^Warning: gone\.ts:2: .*'the-contract'/m);
});

test('the help for a stub names the command that opens its task', async () => {
  const outputs = [];
  for (const more of ['', '--more', '--more', '--more']) outputs.push(await typekv(`next lab1 --workers 1 ${more}`));
  expect(linesWithPaths(outputs)).toEqual([]);
  expect(outputs[2]).toContain('Read: npx typekv docs lab1#task-1-the-storage\n');
});

test('no message, report or results file about a broken rule of the course has the path of a page', async () => {
  cpSync(join(PROJECT_ROOT, 'reference', 'lab1'), join(project.path, 'labs', 'lab1'), { recursive: true });
  const file = 'labs/lab1/standalone-storage.ts';
  project.write(file, project.read(file).replace('<= MAX_KEY_BYTES', '<= 2 * MAX_KEY_BYTES'));
  const test = 'lab1 --test refusals-change-nothing --workers 1';
  const outputs = [
    await typekv(`grade ${test} --no-type-check --junit junit.xml --gradescope results.json`),
    await typekv(`next ${test}`),
  ];
  const reports = readdirSync(join(project.path, 'reports')).filter((name) =>
    /^lab1-refusals.*(?:txt|html)$/.test(name),
  );
  // The data of a report, which its script reads, identify the page by its path.
  const shown = reports.map((name) => project.read(`reports/${name}`).replace(/<script[^]*?<\/script>/g, ''));
  const files = ['junit.xml', 'results.json'].map((name) => readFileSync(join(project.path, name), 'utf8'));
  expect(linesWithPaths([...outputs, ...shown, ...files])).toEqual([]);
  expect(reports).toHaveLength(2);
  for (const text of [...outputs, ...shown])
    expect(text).toContain('npx typekv docs lab1#where-we-differ-from-the-paper');
  for (const text of files) expect(text).toContain('npx typekv docs lab1#errors');
});

test("a student's own test may name a heading that is gone, and its failure leads to the page", async () => {
  project.write(
    'labs/lab1/gone.test.ts',
    testSource('mine', GONE, "check('Sums', { what: 'x', expected: 1, found: 2 });"),
  );
  const output = await typekv('grade --file labs/lab1/gone.test.ts --no-type-check --workers 1');
  expect(output).toMatch(/^Warning: .*'the-contract'/m);
  expect(output).toContain('npx typekv docs lab1#lab1-standalonekv');
});

test('docs opens a section, or else its page, and then says that the section is missing', async () => {
  expect(await typekv('docs lab1#errors --no-open')).toMatch(
    /^Open this page in a browser:\n.*\/lab1\.html#errors\n$/m,
  );
  const output = await typekv('docs lab1#the-contract --no-open');
  expect(output).toMatch(/\/lab1\.html$/m);
  expect(output).toContain("Warning: the page has no section 'the-contract'");
});
