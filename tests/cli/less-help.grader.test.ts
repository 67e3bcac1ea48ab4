/** Packs an edition with the symptom first, without algorithms and with AGENTS.md, and uses it as a student does. */
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { hintsOfPart } from '#grader/next/hints-of-part';
import { blocksOf } from '#grader/next/markdown-blocks';
import { detailsOf } from '#grader/next/outline';
import { hintGroupsOf } from '#grader/next/page-section';
import { PROJECT_ROOT } from '#grader/root';
import { treeFiles } from '#server/system/list-files';
import { sampleLab, writeCourse } from '#teach/own-tests/testing/sample-course';

import { TYPEKV_OF_CHECKOUT, UserFolder } from './testing/user-folder';

const user = new UserFolder(mkdtempSync(join(tmpdir(), 'typekv-less-help-')));
const project = user.folder('my-kv');
const home = join(project.path, 'node_modules', 'typekv');
const TYPEKV = 'node node_modules/typekv/typekv';
const OF_OWN_LAB = 'Take the number from the request and return its successor';
let outputOfPack: string;

beforeAll(async () => {
  const course = sampleLab();
  const hint = `<details class="algorithm">\n<summary>Hint</summary>\n\n${OF_OWN_LAB}\n\n</details>\n`;
  writeCourse(join(user.path, 'course'), {
    ...course,
    'course.yml': `help: symptom-first\nalgorithm-hints: false\nagents-file: true\n${course['course.yml']!}`,
    'add-one/lab.md': `${course['add-one/lab.md']!}\n${hint}`,
  });
  outputOfPack = await user.output(
    `${TYPEKV_OF_CHECKOUT} pack --with-solutions --course course/course.yml --out typekv.tgz`,
  );
  await project.folder('node_modules').folder('typekv').output('tar xzf ../../../typekv.tgz --strip-components=1');
  symlinkSync(join(PROJECT_ROOT, 'node_modules'), join(user.path, 'node_modules'));
});

afterAll(() => rmSync(user.path, { recursive: true }));

/** Only the letters remain, so that neither markup nor line breaks hide a text. */
function letters(text: string): string {
  return text.replace(/<\/?(?:a|code|em|strong|span)\b[^<>]*>|\]\([^()]*\)|\\n|&#?\w+;/g, '').replace(/[^a-z]+/gi, '');
}

test('no file of the edition, of its site or of its playground has a hint that gives an algorithm', async () => {
  const ofPages = EDITION.parts.flatMap((part) => {
    const page = part.readPage();
    return detailsOf(page, /class="algorithm"/).map(({ begin, end }) => blocksOf(page.slice(begin, end)));
  });
  const hints = [
    ...ofPages.map((blocks) => blocks.map(({ text }) => text).join(' ')),
    ...EDITION.parts.flatMap(hintsOfPart).map(({ text }) => text),
    OF_OWN_LAB,
  ].map((text) => letters(text).slice(0, 120));
  await project.output(`${TYPEKV} docs --no-open`);
  const paths = treeFiles(project.path, '.', { isSkipped: (name) => name === '.cache' });
  const found = paths.flatMap((path) => {
    const text = letters(project.read(path));
    return hints.filter((hint) => text.includes(hint)).map((hint) => `${path}: ${hint}`);
  });
  expect(found).toEqual([]);
  expect(ofPages.length).toBeGreaterThan(100);
  // The same search finds a hint that stays.
  const kept = letters(hintGroupsOf(EDITION.readPage('docs/lab1.md'))[0]!.hints[1]!).slice(0, 120);
  for (const path of ['node_modules/typekv/docs/lab1.md', 'site/lab1.html', 'site/assets/playground/grader.js'])
    expect([path, letters(project.read(path)).includes(kept)]).toEqual([path, true]);
  expect(project.read('site/assets/playground/grader.js')).toContain('"help":"symptom-first"');
});

test('a failure names the wrong call only on request, and the hints that follow are counted', async () => {
  cpSync(join(home, 'reference', 'lab1'), join(project.path, 'labs', 'lab1'), { recursive: true });
  const code = readFileSync(join(home, 'reference', 'lab1', 'raw-api.ts'), 'utf8');
  project.write('labs/lab1/raw-api.ts', code.replace('pairs.length < request', 'pairs.length <= request'));
  const run = async (words: string): Promise<string> =>
    (await project.run(`${TYPEKV} ${words} lab1 --test scan-bounds --workers 1`)).stdout;
  const graded = await run('grade --no-type-check --problems');
  expect(graded).toContain('To see which call went wrong:');
  expect(graded + project.read('reports/lab1-scan-bounds-1.txt')).not.toContain('labs/lab1/raw-api.ts');
  expect(await run('next --more')).toMatch(/^Hint 1 of 3:\n.*rawScan/m);
  expect(await run('next --more')).toMatch(/^Hint 2 of 3:\n[^]*\?$/m);
  expect(await run('next --more')).toMatch(/^Hint 3 of 3:\n[^]*This is the last hint/m);
});

test('init writes AGENTS.md, and update adds it to a project of an edition without it', async () => {
  expect(outputOfPack).toContain('Projects of this edition get an AGENTS.md');
  await project.output(`${TYPEKV} init assisted --no-install`);
  const assisted = project.folder('assisted');
  const given = assisted.read('AGENTS.md');
  expect(given).toContain('npx typekv next');
  const base = JSON.parse(assisted.read('.typekv/given-files.json')) as object;
  assisted.write('.typekv/given-files.json', JSON.stringify({ ...base, 'AGENTS.md': undefined }));
  rmSync(join(assisted.path, 'AGENTS.md'));
  await assisted.output('node ../node_modules/typekv/typekv update --no-install');
  expect(assisted.read('AGENTS.md')).toBe(given);
});

test('guided stubs are refused', async () => {
  const { stderr } = await project.run(`${TYPEKV} init other --guided --no-install`);
  expect(stderr).toContain('--guided: your instructor has left the algorithms out of this edition.');
});
