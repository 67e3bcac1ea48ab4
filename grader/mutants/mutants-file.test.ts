/** Goal: a `.mutants` file gives back the change that it was written from, and its errors say where and what. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import { applyEdits, makeEdits } from './edits';
import type { Files } from './files';
import { type Mutant, formatMutants, readMutantsFolder } from './mutants-file';

const folder = folderForFile();

const file = join(folder, 'a.mutants');
const source = (text: string): Files => new Map([['a.ts', text]]);

function read(text: string): readonly Mutant[] {
  writeFileSync(file, text);
  return readMutantsFolder(folder);
}

function writeAndRead(before: Files, after: Files): Files {
  const mutant = { id: '', part: '', name: 'bug', description: '', edits: makeEdits(before, after), file };
  return applyEdits(read(formatMutants([mutant]))[0]!.edits, before);
}

test('every change between short files with repeated and empty lines survives writing and reading', () => {
  const longer = (texts: string[]): string[] =>
    texts.flatMap((text) => ['x\n', 'y\n', '\n'].map((line) => text + line));
  const texts = [...longer(['x\n']), ...longer(longer(['x\n'])), ...longer(['\nx\nx\n'])];
  for (const before of texts) {
    for (const after of texts.filter((text) => text !== before))
      expect([before, writeAndRead(source(before), source(after))]).toEqual([before, source(after)]);
  }
});

test('a mutant can edit a second file, and create a third', () => {
  const before = new Map(Object.entries({ 'a.ts': 'a\n', 'b.ts': 'b\n' }));
  const after = new Map(Object.entries({ 'a.ts': 'A\n', 'b.ts': 'B\n', 'c.ts': 'c\n\nd\n' }));
  expect(writeAndRead(before, after)).toEqual(after);
});

test('an edit takes code as its context, even if a comment is nearer', () => {
  const edits = makeEdits(source('// one\nx\ny\nz\nx\ny\n'), source('// one\nX\ny\nz\nx\ny\n'));
  expect(edits).toEqual([{ path: 'a.ts', lines: ['-x', '+X', ' y', ' z'] }]);
});

test('a file with CRLF line ends means the same', () => {
  const text =
    '@ a.ts\n\n## bug  killed by lab1/real-grpc\nWhy.\n@\n-x\n\n y\n\n## bug-two  killed by t seed 3\n@\n-y\n';
  const mutants = read(text);
  expect(mutants).toMatchObject([
    { name: 'bug-two', kill: { test: 't', seed: 3 } },
    { name: 'bug', description: 'Why.', kill: { seed: null }, edits: [{ lines: ['-x', ' ', ' y'] }] },
  ]);
  expect(read(text.replaceAll('\n', '\r\n'))).toEqual(mutants);
});

test.each([
  ['## bug\n@\n-y\n', 'a.mutants:1: the first line must name the source'],
  ['@ a.ts\n# bug\n', 'a.mutants:2: expected a mutant'],
  ['@ a.ts\n## bug killed\n@\n-y\n', 'a.mutants:2: expected "## NAME"'],
  ['@ a.ts\n## bug\n-y\n', 'a.mutants:2: bug has no edit'],
  ['@ a.ts\n## bug\n@@ -1 +1 @@\n-y\n', 'a.mutants:3: expected "@" or "@ PATH"'],
  ['@ a.ts\n## bug\n@\n-y\nx\n', 'a.mutants:5: a line of an edit must begin with'],
  ['@ a.ts\n## bug\n@\n y\n', 'a.mutants:3: the edit changes nothing'],
  ['@ a.ts\n## bug\n@\n-y\n## bug\n@\n-y\n', 'a.mutants:6: two mutants are named bug'],
  ['@ a.ts\n## bug\n@\n-x\n', 'a.mutants:3: the edit matches a.ts at lines 1, 3. Add context'],
  ['@ a.ts\n## bug\n@\n-z\n', 'a.mutants:3: a.ts does not have the line "z". Copy the current lines'],
  ['@ a.ts\n## bug\n@\n+z\n', 'a.mutants:3: the edit has no place in a.ts'],
  ['@ a.ts\n## bug\n@\n-y\n@\n-y\n', 'a.mutants:5: another edit also removes line 2'],
  ['@ b.ts\n## bug\n@\n-y\n', 'a.mutants:3: b.ts does not exist'],
])('%j is refused with "%s"', (text, message) => {
  expect(() => applyEdits(read(text)[0]!.edits, source('x\ny\nx\n'))).toThrow(message);
});
