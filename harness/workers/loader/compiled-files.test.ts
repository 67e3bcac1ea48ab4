import { appendFileSync, cpSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { damagedCopies } from '#harness/testing/damaged-copies';
import { afterTest, folderForTest } from '#harness/testing/fixtures';

import { CompiledFiles } from './compiled-files';

test('a stored text is outdated after an edit of any file of the loader', () => {
  const loader = folderForTest();
  const name = `compiled-files-test-${process.pid}`;
  afterTest(() => rmSync(join(__dirname, '..', '..', '..', '.cache', 'solution-code', name), { force: true }));
  cpSync(__dirname, loader, { recursive: true });
  new CompiledFiles(loader).write(name, 'text');
  expect(new CompiledFiles(loader).read(name)).toBe('text');
  appendFileSync(join(loader, 'syntax-tree.ts'), '// edited');
  expect(new CompiledFiles(loader).read(name)).toBeUndefined();
});

test('a damaged text is not read', () => {
  const name = `damaged-files-test-${process.pid}`;
  const file = join(__dirname, '..', '..', '..', '.cache', 'solution-code', name);
  const files = new CompiledFiles();
  files.write(name, 'some text'.repeat(50));
  const read = damagedCopies(readFileSync(file)).flatMap((damaged) => {
    writeFileSync(file, damaged);
    return files.read(name) ?? [];
  });
  rmSync(file);
  expect(read).toEqual([]);
});

test("other users cannot read a stored text, which may be a student's solution", () => {
  const name = `private-files-test-${process.pid}`;
  const file = join(__dirname, '..', '..', '..', '.cache', 'solution-code', name);
  new CompiledFiles().write(name, 'text');
  const { mode } = statSync(file);
  rmSync(file);
  expect(mode & 0o777).toBe(process.platform === 'win32' ? 0o666 : 0o600);
});
