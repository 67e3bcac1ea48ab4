/**
 * Goal: each released file is stored once, and none is lost. Method: inspect the recorded releases, and add and restore
 * small releases in a temporary folder.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';

import { RELEASED_FILES, ReleasedFiles } from './released-files';

describe('the recorded releases', () => {
  const stored = RELEASED_FILES.stored();

  test('no two stored files are identical', () => {
    const pathsByContent = new Map<string, string[]>();
    for (const path of stored) {
      const content = readFileSync(join(RELEASED_FILES.root, path), 'base64');
      pathsByContent.set(content, [...(pathsByContent.get(content) ?? []), path]);
    }
    expect(stored).toContain('first/data/cluster.json');
    expect([...pathsByContent.values()].filter((paths) => paths.length > 1)).toEqual([]);
  });

  test.each(RELEASED_FILES.releases())('each copy of release %s names a stored file, and hides none', (release) => {
    const copies = Object.entries(RELEASED_FILES.copies(release));
    expect(copies.filter(([, original]) => !stored.includes(original))).toEqual([]);
    expect(copies.filter(([path]) => stored.includes(`${release}/${path}`))).toEqual([]);
  });
});

describe('a new release', () => {
  type Texts = Record<string, string>;
  const OLD = { 'lab1/a.ts': 'a', 'lab1/b.ts': 'b' };
  const NEW = { 'course/.state/b.ts': 'new b', 'lab1/a.ts': 'a', 'lab1/b.ts': 'new b', 'lab10/c.ts': 'c' };
  let home: string;
  let files: ReleasedFiles;

  function add(release: string, texts: Texts): void {
    const source = makeTemporaryFolder('source-', home);
    for (const [path, text] of Object.entries(texts)) {
      mkdirSync(dirname(join(source, path)), { recursive: true });
      writeFileSync(join(source, path), text);
    }
    files.add(release, source);
  }

  function restore(release: string, folder?: string): Texts {
    const target = files.restore(release, makeTemporaryFolder('target-', home), folder);
    const paths = treeFiles(target, '.', { isSkipped: () => false });
    return Object.fromEntries(paths.map((path) => [path, readFileSync(join(target, path), 'utf8')]));
  }

  beforeEach(() => {
    home = makeTemporaryFolder('typekv-test-');
    files = new ReleasedFiles(makeTemporaryFolder('releases-', home));
    add('1.0.0', OLD);
    add('2.0.0', NEW);
  });
  afterEach(() => discardFiles(home));

  test('stores only new contents', () => {
    expect(files.stored()).toEqual([
      '1.0.0/lab1/a.ts',
      '1.0.0/lab1/b.ts',
      '2.0.0/course/.state/b.ts',
      '2.0.0/lab10/c.ts',
    ]);
  });

  test('is listed after the earlier ones, even if a number of its version has more digits', () => {
    for (const release of ['0.10.0', 'second', '0.9.0', '0.1.0', '10.0.0', 'first', '0.9.10', '0.9.2'])
      add(release, OLD);
    expect(files.releases().join(' ')).toBe('first second 0.1.0 0.9.0 0.9.2 0.9.10 0.10.0 1.0.0 2.0.0 10.0.0');
  });

  test('is restored with all its files, or with those of one folder', () => {
    expect([restore('1.0.0'), restore('2.0.0')]).toEqual([OLD, NEW]);
    expect(restore('2.0.0', 'lab1')).toEqual({ 'a.ts': 'a', 'b.ts': 'new b' });
    expect(() => restore('1.0.0', 'course')).toThrow('no released files in 1.0.0/course/');
  });

  test('keeps its files and folders when it is recorded again, and gets those that it lacks', () => {
    add('2.0.0', { 'course/other.ts': 'other', 'lab1/a.ts': 'changed', 'export.jsonl': '{}' });
    expect(restore('2.0.0')).toEqual({ ...NEW, 'export.jsonl': '{}' });
  });
});
