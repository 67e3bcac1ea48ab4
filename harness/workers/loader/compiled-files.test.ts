import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { damagedCopies } from '#harness/testing/damaged-copies';

import { CompiledFiles } from './compiled-files';

test('a stored text is outdated after an edit of any file of the loader', () => {
  const loader = mkdtempSync(join(tmpdir(), 'typekv-loader-'));
  const name = `compiled-files-test-${process.pid}`;
  try {
    cpSync(__dirname, loader, { recursive: true });
    new CompiledFiles(loader).write(name, 'text');
    expect(new CompiledFiles(loader).read(name)).toBe('text');
    appendFileSync(join(loader, 'syntax-tree.ts'), '// edited');
    expect(new CompiledFiles(loader).read(name)).toBeUndefined();
  } finally {
    rmSync(loader, { recursive: true });
    rmSync(join(__dirname, '..', '..', '..', '.cache', 'solution-code', name), { force: true });
  }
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
