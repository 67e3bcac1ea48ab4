import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import pc from 'picocolors';

import { printFindings } from '#grader/output/print-results';
import { folderForFile } from '#harness/testing/fixtures';

import { encodingWarnings } from './encoding-warnings';

const home = folderForFile();

test('a grade names each source file and helper whose characters are lost, with the line', () => {
  mkdirSync(join(home, 'lab1'));
  writeFileSync(join(home, 'lab1', 'old.ts'), "import '../keys';\n// Größe", 'latin1');
  writeFileSync(join(home, 'keys.ts'), '// \x95\x5c', 'latin1');
  writeFileSync(join(home, 'lab1', 'wide.ts'), '\ufeff// Größe \ufffd', 'utf16le');
  writeFileSync(join(home, 'lab1', 'notes.txt'), 'Größe', 'latin1');
  const encodings = encodingWarnings({ lab1: join(home, 'lab1'), lab2a: join(home, 'lab2a') });
  const printed = printFindings({ typeErrors: [], encodings }, { colors: pc.createColors(false), columns: 500 });
  expect(printed.join('\n').match(/\w+\.\w+: line \d+/g)).toEqual(['old.ts: line 2', 'keys.ts: line 1']);
});
