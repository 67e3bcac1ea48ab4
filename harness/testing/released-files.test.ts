/**
 * Goal: an archive gives back the files that were recorded. Method: read the recorded releases, and add and restore
 * small releases in a temporary folder.
 */
import { chmodSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { createSync } from 'tar';

import { makeTemporaryFolder } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';

import { folderForTest, writeBelow } from './fixtures';
import { RELEASED_FILES, ReleasedFiles } from './released-files';

test('the archive of every release opens, and has files', () => {
  const releases = RELEASED_FILES.releases();
  expect(releases.slice(0, 3)).toEqual(['first', 'second', '0.1.0']);
  expect(releases.filter((release) => RELEASED_FILES.of(release).list().length === 0)).toEqual([]);
});

describe('a new release', () => {
  type Texts = Record<string, string>;
  const OLD = { 'lab1/a.ts': 'a', 'lab1/b.ts': 'b' };
  const NEW = { 'course/.state/b.ts': 'new b', 'lab1/a.ts': 'a', 'lab1/b.ts': 'new b', 'lab10/c.ts': 'c' };
  let home: string;
  let files: ReleasedFiles;

  function add(release: string, texts: Texts): void {
    const source = makeTemporaryFolder('source-', home);
    writeBelow(source, texts);
    files.add(release, source);
  }

  function restore(release: string, folder?: string): Texts {
    const target = files.of(release).restore(makeTemporaryFolder('target-', home), folder);
    const paths = treeFiles(target, '.', { isSkipped: () => false });
    return Object.fromEntries(paths.map((path) => [path, readFileSync(join(target, path), 'utf8')]));
  }

  beforeEach(() => {
    home = folderForTest();
    files = new ReleasedFiles(makeTemporaryFolder('releases-', home));
    add('1.0.0', OLD);
    add('2.0.0', NEW);
  });

  test('keeps binary, empty and executable files, and those with odd names', () => {
    const source = makeTemporaryFolder('source-', home);
    const contents = {
      '@Zoë 1': Buffer.from([0, 13, 10, 255]),
      empty: Buffer.alloc(0),
      ['long'.repeat(30)]: Buffer.from('long'),
      run: Buffer.from('#!/bin/sh'),
    };
    for (const [name, bytes] of Object.entries(contents)) writeFileSync(join(source, name), bytes);
    chmodSync(join(source, 'run'), 0o700);
    files.add('3.0.0', source);
    const describeFiles = (folder: string): unknown[] =>
      treeFiles(folder).map((name) => [
        name,
        readFileSync(join(folder, name)),
        statSync(join(folder, name)).mode & 0o100,
      ]);
    expect(describeFiles(files.of('3.0.0').restore(join(home, 'target')))).toEqual(describeFiles(source));
  });

  test('has the same archive as another with the same files, whatever their times and permissions', () => {
    const source = files.of('1.0.0').restore(join(home, 'source'));
    utimesSync(join(source, 'lab1/a.ts'), 1, 1);
    chmodSync(join(source, 'lab1/b.ts'), 0o600);
    files.add('3.0.0', source);
    expect(readFileSync(files.of('3.0.0').file)).toEqual(readFileSync(files.of('1.0.0').file));
  });

  test('can be packed by hand, with entries for its folders', () => {
    const cwd = files.of('1.0.0').restore(join(home, 'source'));
    createSync({ file: files.of('3.0.0').file, cwd, gzip: true }, ['.']);
    expect(files.of('3.0.0').list()).toEqual(Object.keys(OLD));
  });

  test('is refused if its archive is cut short', () => {
    writeFileSync(files.of('3.0.0').file, readFileSync(files.of('2.0.0').file).subarray(0, -20));
    expect(() => files.of('3.0.0').list()).toThrow('unexpected end of file');
  });

  test('is listed after the earlier ones, even if a number of its version has more digits', () => {
    for (const release of ['0.10.0', 'second', '0.9.0', '0.1.0', '10.0.0', 'first', '0.9.10', '0.9.2'])
      add(release, OLD);
    expect(files.releases().join(' ')).toBe('first second 0.1.0 0.9.0 0.9.2 0.9.10 0.10.0 1.0.0 2.0.0 10.0.0');
  });

  test('is restored with all its files, or with those of one folder', () => {
    expect([restore('1.0.0'), restore('2.0.0')]).toEqual([OLD, NEW]);
    expect(restore('2.0.0', 'lab1')).toEqual({ 'a.ts': 'a', 'b.ts': 'new b' });
    expect(() => restore('1.0.0', 'course')).toThrow('1.0.0.tar.gz/course/');
  });

  test('keeps its files and folders when it is recorded again, and gets those that it lacks', () => {
    add('2.0.0', { 'course/other.ts': 'other', 'lab1/a.ts': 'changed', 'export.jsonl': '{}' });
    expect(restore('2.0.0')).toEqual({ ...NEW, 'export.jsonl': '{}' });
  });
});
