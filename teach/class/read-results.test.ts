import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { readClassResults } from './read-results';
import { sampleClass } from './testing/sample-class';

test('only the class.json of a class is accepted, and the message names the file', () => {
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
    `${JSON.stringify(sampleClass).slice(0, -1)},"deep":${'['.repeat(100_000)}${']'.repeat(100_000)}}`,
    JSON.stringify({ ...sampleClass, account: true }),
    JSON.stringify({ ...sampleClass, submissions: [sampleClass.submissions[0], sampleClass.submissions[0]] }),
    JSON.stringify(sampleClass).replace('"submissions/ada"', '"../ada"'),
    JSON.stringify(sampleClass).replace('"earned":20', '"earned":"20"'),
    JSON.stringify(sampleClass).replace('"earned":20', '"earned":20,"score":5'),
  ]) {
    writeFileSync(file, text);
    expect(() => readClassResults('--since', file)).toThrow(`${file} is damaged`);
  }
  rmSync(folder, { recursive: true });
  expect(() => readClassResults('--since', file)).toThrow(`--since ${file}: there is no such file.`);
});
