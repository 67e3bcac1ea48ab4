/** Goal: no mutant is lost in silence when files of the zoo move. Method: move them in a copy of the zoo. */
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { findMutants } from './mutants';

const home = mkdtempSync(join(tmpdir(), 'typekv-zoo-'));
afterAll(() => rmSync(home, { recursive: true }));

/** @returns the folder of a zoo in which one path has moved */
function zooAfterMove(from: string, to: string): string {
  const zoo = join(mkdtempSync(join(home, 'copy-')), 'zoo');
  cpSync(__dirname, zoo, { recursive: true });
  mkdirSync(dirname(join(zoo, to)), { recursive: true });
  renameSync(join(zoo, from), join(zoo, to));
  return zoo;
}

test("a zoo that has lost a part's folder is refused", () => {
  expect(() => findMutants(zooAfterMove('lab6b', '../lab6b'))).toThrow('grader/mutants/lab6b/ has no mutant');
});

test.each(['commit.mutants', 'lab4/commit.mutants', 'lab4b/more/commit.mutants'])(
  'mutants in %s, where no part reads them, are refused',
  (path) => {
    expect(() => findMutants(zooAfterMove('lab4b/commit.mutants', path))).toThrow(`grader/mutants/${path} is not read`);
  },
);
