/** Goal: any Markdown becomes a safe page whose links work. Method: render the page of a tiny lab in a folder. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { pageFor } from '#cli/docs/edition-page';
import { type LabPage, withLabPages } from '#cli/docs/lab-pages';
import { SIDEBAR_FILE, pageTemplate } from '#cli/docs/page-template';
import { Course } from '#grader/catalogue/course';
import { folderForFile } from '#harness/testing/fixtures';

import { findLab } from '../lab-folder';
import { pageProblems, renderLabPages } from './lab-pages';

const root = folderForFile();
const write = (path: string, content: string): void => writeFileSync(join(root, 'gossip', path), content);

beforeAll(() => {
  mkdirSync(join(root, 'gossip', 'solution'), { recursive: true });
  for (const path of ['tests.ts', 'solution/node.ts', 'solution/helper.ts', 'solution/plan.svg']) write(path, 'SECRET');
  write('a ring.svg', '<svg/>');
  write('large.png', 'x'.repeat(2 ** 20 + 1));
});

/** The text begins in line 3. */
function courseWith(text: string): Course {
  const whole = `# Gossip\n\n${text}\n`;
  write('lab.md', whole);
  const page = pageFor({ kind: 'students', reference: new Set() }, whole);
  const labs = [{ name: 'gossip', title: 'Gossip', folder: 'gossip', page, stubs: { 'node.ts': 'the stub' } }];
  const declare = (title: string): string =>
    `import { test } from 'typekv/lab'; test('${title}', { part: 'gossip', points: 7, seeds: 3 }, () => {});`;
  const sources = { 'shown.ts': declare('it spreads'), 'hidden.ts': declare('it is hidden') };
  const files = { public: ['shown.ts'], hidden: ['hidden.ts'], sources, labs };
  return new Course({ files, sources: [findLab(join(root, 'gossip'))] });
}

function render(text: string, hasAnswers = false): LabPage {
  return renderLabPages(courseWith(text), hasAnswers)[0]!;
}

test.each([
  ['[`node.ts`](solution/node.ts "The node")', '[`node.ts`](../../../labs/gossip/node.ts "The node")'],
  ['[a][b]\n\n[b]: ../docs/grading.md#docs', '[a][b]\n\n[b]: grading.md#docs'],
  ['[a](lab.md) [b](#gossip)', '[a](gossip.md) [b](#gossip)'],
  ['[a](solution/helper.ts) [b](solution/plan.svg)', '[a](#) [b](#)'],
  ['![a](<a ring.svg>)', '![a](data:image/svg+xml;base64,PHN2Zy8+)'],
  ['<img src="a ring.svg">', '<img src="data:image/svg+xml;base64,PHN2Zy8+">'],
  ['[a](https://example.org/a.html)', '[a](https://example.org/a.html)'],
  ['`[a](lab.md)`\n\n~~~\n[a](lab.md)\n~~~', '`[a](lab.md)`\n\n~~~\n[a](lab.md)\n~~~'],
])('in the Markdown of an edition, %j becomes %j', (text, expected) => {
  expect(renderLabPages(courseWith(text))[0]!.markdown).toBe(`# Gossip\n\n${expected}\n`);
});

test('the page ends with its public tests', () => {
  const { body, headings } = render('The graded tests\n---');
  expect(headings.map(({ anchor }) => anchor)).toEqual(['gossip', 'the-graded-tests', 'the-graded-tests-1']);
  expect(body).toMatch(/it spreads.*>7<.*>3</);
  expect(body).not.toContain('it is hidden');
  expect(body).not.toContain('Property');
});

test.each([
  ['[a](#gossip)', '<a href="#gossip">a</a>'],
  ['[a](../docs/grading.md#docs)', '<a href="grading.html#docs">a</a>'],
  ['https://example.org/x and lab.md', '<a href="https://example.org/x">https://example.org/x</a> and lab.md'],
  ['[a](solution/node.ts)', '<a href="source/labs/gossip/node.ts.html">a</a>'],
  ['[a](solution/helper.ts)', '<p>a</p>'],
  ['![a](<a ring.svg>)', '<img src="data:image/svg+xml;base64,PHN2Zy8+" alt="a">'],
  ['<img src="a ring.svg" width=9 onerror="x()">', '<img width="9" src="data:image/svg+xml;base64,PHN2Zy8+">'],
  ['<script>x()</script>', '&lt;script&gt;x()&lt;/script&gt;'],
  ['A Promise<void>.<!-- note -->', '<p>A Promise&lt;void&gt;.</p>'],
  ['<details><summary>Hint</summary>\nUse **this**.\n</details>', '<p>Use <strong>this</strong>.</p>'],
])('%j is rendered with %j', (text, html) => {
  const page = render(text);
  expect(page.body).toContain(html);
  expect(JSON.stringify(page)).not.toContain('SECRET');
});

test.each([
  '<details class="answer"><summary>Answer</summary>forty</details>',
  '<details class="answer">\n<details>\n</details>\nforty\n</details>',
])('only the preview of the author has the answer in %j', (answer) => {
  const text = `${answer}\n\nIt stays.\n\n<details>\n</details>`;
  expect(JSON.stringify(render(text))).not.toContain('forty');
  expect(render(text).body).toContain('It stays.');
  expect(render(text, true).body).toContain('forty');
});

test.each([
  ['one\ntwo [a](#nothing)', 4, 'no such heading. Its headings are: gossip.'],
  ['| a |\n| - |\n| [a](lab.md#nothing) |', 5, 'no such heading'],
  ['[a](instructors.md)', 3, 'nor a page that students have'],
  ['[a](large.png)', 3, 'students do not get this file'],
  ['<p>\n<a href="java&#115;cript:x()">a</a></p>', 4, 'must begin with https://'],
  ['![a](none.png)', 3, 'no such file'],
  ['![a](large.png)', 3, 'larger than 1 MiB'],
  ['![a](solution/plan.svg)', 3, 'outside of solution/'],
  ['<details>', 3, 'never closed'],
  ['<details class="answer">\n\n## Why\n</details>\n\n[a](#why)', 8, 'without the answers'],
])('%j has a problem in line %d, and is refused', (text, line, words) => {
  expect(pageProblems('gossip', courseWith(text))).toEqual([
    { file: join(root, 'gossip', 'lab.md'), line, message: expect.stringContaining(words) as string },
  ]);
  expect(() => render(text)).toThrow(`lab.md:${line}: `);
});

test('a link to a heading that a page of TypeKV lacks leads to that page, with a warning', () => {
  const course = courseWith('[a](lab1.md#the-contract)');
  const printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const [page] = renderLabPages(course);
  const warnings = printed.mock.calls.join('');
  printed.mockRestore();
  expect(page!.body).toContain('<a href="lab1.html">a</a>');
  expect(page!.markdown).toContain('[a](lab1.md)');
  expect(warnings).toMatch(/^Warning: .*lab\.md:3: .*#the-contract.*no such heading/s);
});

test('a site gets the page once, with a link from each page, the linked stubs, and its text without hints', () => {
  const sidebar = [{ title: 'Start', links: [{ page: 'a/b.html', title: 'B' }] }];
  const site = new Map([
    [SIDEBAR_FILE, JSON.stringify(sidebar)],
    ['assets/search-index.js', 'ours\n'],
    ['a/b.html', pageTemplate({ page: 'a/b.html', title: 'B', body: '', headings: [], sidebar })],
  ]);
  const labs = [render('[Rumours](solution/node.ts)\n<details><summary>Hint</summary>Timers</details>')];
  const files = withLabPages(site, labs);
  expect(files.get('a/b.html')).toContain('<a href="../gossip.html">gossip: Gossip</a>');
  expect(files.get('gossip.html')).toContain('aria-current="page">gossip: Gossip');
  expect(files.get('source/labs/gossip/node.ts.html')).toContain('the stub');
  expect(files.get('assets/search-index.js')).toMatch(/^ours\n.*"text":"Rumours"/);
  expect(withLabPages(files, labs)).toEqual(files);
});

test.each(['\u00e9', 'e\u0301', '&eacute;', 'e%CC%81'])('a link finds its heading if the accent is %j', (letter) => {
  for (const heading of ['Caf\u00e9', 'Cafe\u0301'])
    expect(render(`## ${heading}\n\n[a](#caf${letter})`).body).toContain('<a href="#caf\u00e9">a</a>');
});
