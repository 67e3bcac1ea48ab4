/**
 * Goal: an instructor's own and edited lectures are rendered, and no work of theirs is lost.
 * Method: write files into a temporary folder, and read the pages that the command makes of them.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { folderForTest } from '#harness/testing/fixtures';
import { type Lecture, readLecture } from '#teach/slides/read-lecture';

import { callTypekv } from './testing/call-typekv';

let out: string;
beforeEach(() => void (out = folderForTest()));

const write = (name: string, content: string | Buffer): void => writeFileSync(join(out, name), content);
const read = (name: string): string => readFileSync(join(out, name), 'utf8');
const run = () => callTypekv('lectures', '--out', out);

function lecture(content: string | Buffer): Lecture {
  write('own.md', content);
  return readLecture(join(out, 'own.md'));
}

test('a later run renders edited and new lectures, removes the pages of deleted ones, and loses no file', async () => {
  write('index.html', 'my page');
  write('gone.md', '# Gone');
  mkdirSync(join(out, 'folder.md'));
  expect((await run()).status).toBe(EXIT.pass);
  write('01-storage.md', '# Edited\n\nNote:\nmy secret');
  write('week #2.md', '# A <b> & more');
  write('02-elections.html', `${read('02-elections.html')}my addition`);
  rmSync(join(out, 'gone.md'));

  expect((await run()).status).toBe(EXIT.pass);
  expect(read('01-storage.md')).toBe('# Edited\n\nNote:\nmy secret');
  expect(read('01-storage.html')).toContain('<h1>Edited</h1><aside class="notes"><p>my secret</p></aside>');
  expect(read('students/01-storage.html')).toContain('<section><h1>Edited</h1></section>');
  expect(read('students/01-storage.html')).not.toContain('my secret');
  expect(read('students/01-storage.html')).toContain('Licence of reveal.js');
  expect(read('index.html')).toContain('<a href="week%20%232.html">A &lt;b&gt; &amp; more');
  expect([read('index.html.yours'), read('02-elections.html.yours').slice(-11)]).toEqual(['my page', 'my addition']);
  expect(['gone.html', 'students/gone.html'].filter((name) => existsSync(join(out, name)))).toEqual([]);
});

test('the command names the file of a mistake, and writes no page', async () => {
  write('own.md', '# A\n\n<!-- figure: lost -->');
  const { status, stderr } = await run();
  expect(stderr).toContain(`${join(out, 'own.md')}:3: unknown figure 'lost'. Available figures: absent-store, `);
  expect([status, existsSync(join(out, 'index.html'))]).toEqual([EXIT.usage, false]);
});

test.each([
  ['text', ':1: a lecture must begin with its title'],
  ['# A\n\n---\n\n## B\n<!-- figure lost-write -->', ':6: write a figure as a line such as'],
  ['# A\n<!-- figure: ../../package -->', ":2: unknown figure '../../package'"],
  ['# A\n<!-- figure: lost-write -->\n\ntext', ':4: the slide of a figure has room only for a heading'],
  ['# A\nNote:\n<!-- figure: lost-write -->', ':3: a figure needs a line of its own'],
  ['# A\n\ntext\n![](absent.png)', ':4: the image absent.png is not a file'],
  ['# A\n![](https://example.com/a.png)', ':2: the image https://example.com/a.png is not a file'],
  ['# A\n![](own.md)', ':2: save the image own.md as one of: png'],
  ['# A\n```\ntext\n\nNote:\nsecret\n', ':2: this block has no end'],
  ['# A\n<!-- text\n\nNote:\nsecret\n', ':2: this comment has no end'],
  [Buffer.from('# A\nZoë', 'latin1'), ': line 2 has bytes that are not UTF-8'],
])('the mistake in %j is reported with its line', (content, message) => {
  expect(() => lecture(content)).toThrow(`own.md${message}`);
});

test('a byte-order mark and CRLF change nothing', () => {
  const text = '# A\n\nNote:\nB\n\n---\n\n## C\n\n<!-- figure: lost-write -->\n';
  expect(lecture(`\ufeff${text.replaceAll('\n', '\r\n')}`)).toEqual(lecture(text));
});

test('a fenced block may contain the lines that otherwise have a meaning', () => {
  expect(lecture('# A\n```\n\n---\n\nNote:\n<!-- figure: x -->\n```').slides).toEqual([
    { content: '<h1>A</h1>\n<pre><code>\n---\n\nNote:\n&lt;!-- figure: x --&gt;\n</code></pre>', notes: '' },
  ]);
});

test('notes and slides also begin without a blank line', () => {
  expect(lecture('# A\n- B\nNote: C\n---\nD\n---\n').slides).toEqual([
    { content: '<h1>A</h1>\n<ul>\n<li>B</li>\n</ul>', notes: '<p>C</p>' },
    { content: '<p>D</p>', notes: '' },
  ]);
});

test('HTML stays text, and a comment is left out', () => {
  const [slide] = lecture('# A\n\nPromise<void><!-- B -->\n\n<!-- C\n---\n-->\n\n<script>\nD\n</script>').slides;
  expect(slide!.content).toMatch(/^<h1>A<\/h1>\s<p>Promise&lt;void&gt;<\/p>\s+&lt;script&gt;\sD\s&lt;\/script&gt;$/);
});

test('an image becomes a part of the page', () => {
  write('my café.JPG', 'abc');
  expect(lecture('# A\n![B](<my café.JPG>)').slides[0]!.content).toContain('<img src="data:image/jpeg;base64,YWJj"');
});
