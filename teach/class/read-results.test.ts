import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { readClassResults } from './read-results';
import { sampleClass } from './testing/sample-class';

test('only the class.json of a class is accepted, and the message names the option and the file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-results-'));
  const file = join(folder, 'class.json');
  writeFileSync(file, JSON.stringify(sampleClass));
  expect(readClassResults('--since', file)).toEqual(sampleClass);
  for (const text of [
    '{}',
    'null',
    '[]',
    '{',
    '{"schema":1,"parts":[]}',
    '{"schema":1,"tests":[],"submissions":[null]}',
  ]) {
    writeFileSync(file, text);
    expect(() => readClassResults('--since', file)).toThrow(
      `--since ${file}: this is not the class.json of an earlier run.`,
    );
  }
  rmSync(folder, { recursive: true });
  expect(() => readClassResults('--since', file)).toThrow(`--since ${file}: there is no such file.`);
});
