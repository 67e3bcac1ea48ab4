/** Goal: no mutant is lost in silence when files of the zoo move. Method: move them in a copy of the zoo. */
import { cpSync, mkdirSync, mkdtempSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { SUITE_FOLDERS } from '#grader/catalogue/course-part';
import { PROJECT_ROOT } from '#grader/root';
import { folderForFile } from '#harness/testing/fixtures';

import { findMutants, mutantsFolder } from './mutants';

const home = folderForFile();

/** @returns the root of a copy in which one path of `grader/parts/` has moved */
function zooAfterMove(from: string, to: string): string {
  const root = mkdtempSync(join(home, 'copy-'));
  const zoo = join(root, 'grader', 'parts');
  for (const part of SUITE_FOLDERS)
    cpSync(join(PROJECT_ROOT, mutantsFolder(part)), join(root, mutantsFolder(part)), { recursive: true });
  mkdirSync(dirname(join(zoo, to)), { recursive: true });
  renameSync(join(zoo, from), join(zoo, to));
  return root;
}

test("a zoo that has lost a part's folder is refused", () => {
  expect(() => findMutants(zooAfterMove('lab6b/mutants', '../../lab6b'))).toThrow(
    'grader/parts/lab6b/mutants/ has no mutant',
  );
});

test.each(['lab4b/commit.mutants', 'lab4/mutants/commit.mutants', 'lab4b/mutants/more/commit.mutants'])(
  'mutants in %s, where no part reads them, are refused',
  (path) => {
    expect(() => findMutants(zooAfterMove('lab4b/mutants/commit.mutants', path))).toThrow(
      `grader/parts/${path} is not read`,
    );
  },
);
