/** Goal: no secret of a lab reaches the data that students get, and each refusal names a file and a line. */
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { ExtraTestFiles } from '#grader/catalogue/tests-of-edition';
import { readTestFiles } from '#teach/own-tests/test-files';
import { writeCourse } from '#teach/own-tests/testing/sample-course';

import { findLab } from './lab-folder';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'typekv test '))));
afterEach(() => rmSync(folder, { recursive: true }));

const FILES = {
  'lab.md': '# Tiny\n\n<details class="answer">\nSECRET\n</details>\n',
  'tests.ts': "import { start } from './solution/node';\n",
  'solution/node.ts': "export function start(): string {\n  return 'SECRET';\n}\n",
  'solution/private.ts': 'export function SECRET(): void {}\n',
  'mutants/wrong.ts': '// SECRET\n',
};

function read(files: Readonly<Record<string, string>>, change?: (lab: string) => void, path = 'tiny'): ExtraTestFiles {
  writeCourse(join(folder, path), { ...FILES, ...files });
  change?.(join(folder, path));
  const lab = findLab(join(folder, path));
  return readTestFiles(folder, { public: [lab.tests], hidden: [] }, [], { all: [lab], used: [lab] }).all;
}

test.each<[string, Record<string, string>]>([
  ['bodies, private files, mutants and answers', {}],
  ['a file that is imported for a type', { 'tests.ts': "import type {} from '../tiny/solution/node.js';" }],
  ['a file that a helper imports', { 'tests.ts': "import './a/b';", 'a/b.ts': "export * from '../solution/node';" }],
  [
    'default values, arrow functions and private members',
    {
      'solution/node.ts': `import { SECRET } from './private';
export const arrow = (): string => 'SECRET';
export function start(text: string = 'SECRET', { a = SECRET() }: { a?: void } = {}): void {}
export class Box { size: string = 'SECRET'; private SECRET = 1; }`,
    },
  ],
])('students get nothing of %s', (_, files) => {
  for (const path of ['tiny', 'labs/tiny']) {
    const given = read(files, undefined, path);
    expect(Object.keys(given.labs![0]!.stubs)).toEqual(['node.ts']);
    expect(JSON.stringify(given)).not.toContain('SECRET');
  }
});

test('a stub brings the stubs of the files that it imports, also from a subfolder', () => {
  const { labs } = read({
    'solution/node.ts': "import type { Id } from './types';\nexport function start(id: Id): void {}",
    'solution/types/index.ts': 'export type Id = number;',
  });
  expect(Object.keys(labs![0]!.stubs)).toEqual(['node.ts', 'types/index.ts']);
});

test('a test cannot import a file from a subfolder of the solution', () => {
  const files = { 'tests.ts': "import './solution/sub/node';", 'solution/sub/node.ts': 'export {};' };
  expect(() => read(files)).toThrow('solution/sub/node.ts:1: the tests import this file, so move it');
});

test.each(['solution/private', 'mutants/wrong'])('a test cannot reach %s through a link', (path) => {
  const link = (lab: string): void => symlinkSync(lab, join(lab, 'link'), 'junction');
  expect(() => read({ 'tests.ts': `import './link/${path}';` }, link)).toThrow('it is a file of a solution of tiny');
});

test('a test cannot import a mutant if the folder of the mutants is a link', () => {
  const link = (lab: string): void => {
    rmSync(join(lab, 'mutants'), { recursive: true });
    symlinkSync(join(lab, 'bugs'), join(lab, 'mutants'), 'junction');
  };
  const files = { 'tests.ts': `${FILES['tests.ts']}import './mutants/wrong';`, 'bugs/wrong.ts': '' };
  expect(() => read(files, link)).toThrow('it is a file of a solution of tiny');
});

test.each<[string, (text: string) => Buffer]>([
  ['CRLF', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
  ['a BOM', (text) => Buffer.from(`\ufeff${text}`)],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
])('files with %s give the same lab', (_, encode) => {
  const save = (lab: string): void => {
    for (const [path, text] of Object.entries(FILES)) writeFileSync(join(lab, path), encode(text));
  };
  expect(read({}, save).labs).toEqual(read({}).labs);
});

test.each(
  [
    ['export function start() {}', 'state the type that it returns'],
    ['export function start(node): void {}', 'state the type of the parameter node'],
    ['export class Box { size = Math.random(); }', 'state the type of the field size'],
    ['export default function start(): void {}', 'export at the declaration'],
    ['type Id = 1; export function start(id: Id): void {}', 'the stub uses Id.*To keep it private'],
    ["export type A = { SECRET(); function start(): void { 'SECRET'; }", 'syntax error'],
    ['export class Box extends mix(() => 1) {}', 'the stub would show code'],
    ['/** Starts. @hint Think. */ export function start(): void {}', 'put @hint on a line of its own'],
    ['/**\n * @hint Think.\n * @returns nothing\n */\nexport function start(): void {}', 'move @returns', 4],
    ["import type { A } from '../tests'; export function start(a: A): void {}", 'is not a file of'],
  ].map(([text, reason, line = 3]) => [text, reason, line]),
)('the refusal of %j names its line', (text, reason, line) => {
  const source = `const first = 1;\n\n${text}\n`;
  expect(() => read({ 'solution/node.ts': source })).toThrow(new RegExp(`solution/node.ts:${line}: .*${reason}`));
});

test.each([
  "<details class='answer'>\nSECRET\n</details>",
  '<details class="answer">\nSECRET',
  '<!-- if instructors -->\nSECRET',
  '<!-- If Instructor -->SECRET<!-- end -->',
  '<!-- answer -->\nSECRET\n<!-- end -->',
  '<!-- SECRET',
  'Text <!-- one <!-- two --> SECRET -->',
  ...['class="answers"', 'class="solution"', 'class="anwser"', 'CLASS = “Answer”', 'clas=solutions'].map(
    (marker) => `<details ${marker}>\n<summary>Why?</summary>\nSECRET\n</details>`,
  ),
  ...['Answer', '<b>SOLUTION:</b>', 'Show the model answer', 'Soluton to question 2', 'Answer: why two?'].map(
    (summary) => `<details>\n    <summary>${summary}</summary>\nSECRET\n</details>`,
  ),
  '<div class="answer">SECRET</div>',
  '<answer>SECRET</answer>',
])('a page is refused if students would see the secret in %j', (text) => {
  expect(() => read({ 'lab.md': `# Tiny\n\n${text}\n` })).toThrow('lab.md:3: students would see this text');
});

test('the refusal of an answer names its own line, also after removed text and similar blocks', () => {
  const blocks = ['<details class="answer">\n</details>', '<!--\n-->', '<details>\n<summary>Hint</summary></details>'];
  const page = ['# Tiny', ...blocks, '<details>\n<summary>Answer</summary></details>'].join('\n\n');
  expect(() => read({ 'lab.md': page })).toThrow(/lab.md:12: .*<details class="answer">/);
});

test.each([
  ['a <!-- SECRET --> b', 'a  b'],
  ['a <!-- SECRET\n\n```\nSECRET --> b\n\n<!-- SECRET -->', 'a  b\n\n'],
  ['- `a` <!-- `SECRET` -->\n\n  <p><!--SECRET--></p>', '- `a` \n\n  <p></p>'],
  ['<!-- <details class="solution">SECRET</details> -->', ''],
  ['<!-- if instructors --><details><summary>Answer</summary>SECRET</details><!-- end -->', ''],
  ['`<!-- a -->` <!-- SECRET --> `<!--`', '`<!-- a -->`  `<!--`'],
  ...[
    '```html\n<!-- a -->\n<div class="answer">\n```',
    '    <!-- a -->',
    '<details><summary>Hint: who answers?</summary></details>',
    '<details><summary>Why is there no answer?</summary></details>',
    '<details><summary>Conflict resolution</summary></details>',
    'A Promise<Answer> in <a href="solution/node.ts">a file</a>.',
  ].map((text) => [text, text]),
])('of %j, students get %j', (text, kept) => {
  expect(read({ 'lab.md': `# Tiny\n\n${text}` }).labs![0]!.page).toBe(`# Tiny\n\n${kept}`);
});

const NODE = "import type { Node } from 'typekv/kit/node';\n";
const MESSAGES = "export type Message = { type: 'SECRET' };\n";
const starting = (type: string): string => `export function start(node: ${type}): void {}\n`;

test.each([
  ["type Message = { type: 'SECRET' };", 'Node<Message>'],
  ["import type { Message } from './messages';", "Node<Message | { type: 'SECRET' }>"],
  ["import type * as all from './messages.js';", 'Node<all.Message>'],
  ['', "Node<import('./messages').Message>"],
])('after %j, the stub of %s has a plain Node', (line, type) => {
  const given = read({ 'solution/node.ts': `${NODE}${line}\n${starting(type)}`, 'solution/messages.ts': MESSAGES });
  expect(given.labs![0]!.stubs).toEqual({ 'node.ts': expect.stringContaining('start(node: Node): void') as string });
  expect(JSON.stringify(given)).not.toContain('SECRET');
});

test.each<[string, Record<string, string>]>([
  ['the tests import it', { 'tests.ts': `${FILES['tests.ts']}import './solution/messages';` }],
  ['the page names it', { 'lab.md': '# Tiny\n\nUse the messages of `messages.ts`.\n' }],
  ['it has a given declaration', { 'solution/messages.ts': `${MESSAGES}/** @given */\nexport const LIMIT = 1;` }],
  [
    'a later stub needs it',
    { 'tests.ts': `${FILES['tests.ts']}import './solution/b';`, 'solution/b.ts': "export * from './messages';" },
  ],
])('the stub keeps the messages of another file if %s', (_, files) => {
  const node = `${NODE}import type { Message } from './messages';\n${starting('Node<Message>')}`;
  const { stubs } = read({ 'solution/node.ts': node, 'solution/messages.ts': MESSAGES, ...files }).labs![0]!;
  expect(stubs['node.ts']).toContain('node: Node<Message>');
  expect(stubs['messages.ts']).toContain(MESSAGES);
});

test.each(['---\ntitle: Tiny\n---\n# Tiny', '<!-- draft -->\n# Tiny'])('the page %j is refused at line 1', (page) => {
  expect(() => read({ 'lab.md': page })).toThrow('lab.md:1: begin the page with its title');
});

test.each(['lab.md', 'tests.ts', 'solution/node.ts'] as const)('%s in Windows-1252 is refused by name', (path) => {
  const save = (lab: string): void => writeFileSync(join(lab, path), `${FILES[path]}\n// Größe`, 'latin1');
  expect(() => read({}, save)).toThrow(new RegExp(`${path}: line \\d+ has bytes that are not UTF-8`));
});
