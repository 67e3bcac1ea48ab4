import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';

import { readMutant } from './mutant-file';

const folder = folderForFile();
beforeAll(() => writeFileSync(join(folder, 'a.ts'), 'if (a)\n    send(1);\nsend(2);\n'));

function apply(text: string): string[] {
  writeFileSync(join(folder, 'bug.yml'), text);
  return [...readMutant(join(folder, 'bug.yml'), folder).values()];
}

test('the edits of a mutant apply in order, whatever the indentation', () => {
  const edits = '- file: a.ts\n  remove: if (a) send(1);\n- file: a.ts\n  find: send\n  replace: $&drop\n';
  expect(apply(edits)).toEqual(['\n$&drop(2);\n']);
});

test.each([
  ['file: a.ts\nremove: send', /bug.yml:2: remove: .*a.ts contains this text 2 times/],
  ['file: a.ts\nremove: gone', /bug.yml:2: remove: .*a.ts does not contain this text/],
  ['file: b.ts\nremove: send', /bug.yml:1: file: .* has no file b.ts/],
  ['file: a.ts\nfind: send(2)', /bug.yml:1: the mutant: it needs either remove, or find and replace/],
  ['file: a.ts\nremove: send(2)\nreplace: x', /bug.yml:3: replace: write either remove/],
])('a mutant that does not fit is refused with its line: %j', (text, message) => {
  expect(() => apply(text)).toThrow(message);
});
