/**
 * Goal: a page cannot quote code that its file does not have. Method: build a page with one excerpt of a small file.
 */
import { SmallProject } from './small-project';

const CODE = `function first() {
  open();

  read();
}
function second() {
  open();
  write();
  close();
}
`;

let project: SmallProject;

afterEach(() => project.remove());

/** The block opens in line 3 of the page, so its first line of code is line 4. */
function build(lines: readonly string[], file = 'kit/a.ts', code = CODE): Promise<number> {
  const page = ['# Home', '', `\`\`\`ts ${file}`, ...lines, '```', ''].join('\n');
  project = new SmallProject({ 'docs/index.md': page, 'kit/a.ts': code, 'reference/a.ts': code, 'labs/a.ts': code });
  return project.build(['docs/index.md']);
}

test.each([
  ['other indentation and other empty lines', ['    function first() {', '', 'open();', 'read();']],
  ['omissions', ['// …', 'function first() {', '  // …', 'write();', '// …']],
  ['an omission of no lines', ['write();', '// …', 'close();']],
  ['a first line that also stands earlier in the file', ['open();', 'write();']],
])('an excerpt may have %s', async (_, lines) => {
  expect(await build(lines)).toBe(1);
});

test('the line ends of the file do not matter', async () => {
  expect(await build(['write();', 'close();'], 'kit/a.ts', CODE.replaceAll('\n', '\r\n'))).toBe(1);
});

test.each([
  ['a changed line', ['open();', '', 'write();', 'stop();'], 7, 'stop();'],
  ['a part of a line', ['function first()'], 4, 'function first()'],
  ['an omission that is not marked', ['function second() {', 'write();'], 5, 'write();'],
  ['lines in another order', ['write();', '// …', 'read();'], 6, 'read();'],
  ['a line that is quoted twice', ['write();', 'close();', '// …', 'close();'], 7, 'close();'],
  ['a line after the end of the file', ['close();', '}', '}'], 6, '}'],
])('%s is reported with the page and its line', async (_, lines, line, text) => {
  await expect(build(lines)).rejects.toThrow(
    `docs/index.md:${line}: kit/a.ts does not have this line here: '${text}'.`,
  );
});

test.each([
  ['kit/b.ts', 'the excerpt names the file kit/b.ts, which does not exist'],
  ['kit', 'the excerpt names the file kit, which does not exist'],
  ['reference/a.ts', 'a page must not quote reference/a.ts'],
  ['grader/parts/lab1/second-solution/a.ts', 'a page must not quote grader/parts/lab1/second-solution/a.ts'],
  ['./labs/a.ts', 'a page must not quote labs/a.ts'],
])('an excerpt of %s is refused', async (file, message) => {
  await expect(build(['open();'], file)).rejects.toThrow(`docs/index.md:3: ${message}`);
});

test('an excerpt without code is refused', async () => {
  await expect(build(['// …'])).rejects.toThrow('docs/index.md:3: the excerpt of kit/a.ts has no code');
});
