import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { ReleasedFiles } from '#harness/testing/released-files';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';

import { kindsWithNewFormat } from './stored-formats';

const OLD = {
  'data/store-1/FORMAT': '2',
  'data/store-1/000003.log': 'old bytes',
  'export.jsonl': '{"typekv":1}\n{"key":"a"}\n',
  'course/class.json': '{ "schema": 1, "version": "1.0.0" }',
};

const home = makeTemporaryFolder('typekv-test-');
afterAll(() => discardFiles(home));

function filesOf(release: string, texts: Readonly<Record<string, string>>): ReleasedFiles {
  const files = new ReleasedFiles(makeTemporaryFolder('releases-', home));
  const source = makeTemporaryFolder('source-', home);
  for (const [path, text] of Object.entries(texts)) {
    const file = join(source, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  files.add(release, source);
  return files;
}

test.each([
  [{ 'data/store-1/000003.log': 'new bytes', 'course/class.json': '{ "schema": 1, "version": "2.0.0" }' }, []],
  [{ 'data/store-1/FORMAT': '3' }, ['cluster']],
  [{ 'export.jsonl': '{"typekv":1}\n{"key":"a","crc":1}\n' }, ['cluster']],
  [{ 'course/class.json': '{ "schema": 2, "version": "2.0.0" }' }, ['course']],
  [{ 'course/class.json': '{ "schema": 1 }', 'replays/a.json': '{ "seed": 1 }' }, ['course', 'replays']],
])('a release that writes %j has a new format for %j', (changed, kinds) => {
  const recorded = filesOf('2.0.0', { ...OLD, ...changed }).of('2.0.0');
  expect(kindsWithNewFormat(recorded, filesOf('1.0.0', OLD))).toEqual(kinds);
});
