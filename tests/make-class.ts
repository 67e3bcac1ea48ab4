/**
 * Makes the submissions of a class, to try `npx typekv class` as an instructor does:
 *
 * node -r ./harness/typescript/register.js tests/make-class.ts FOLDER 200
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { type Zippable, zipSync } from 'fflate';

import { injectMutant } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import { makeFolder } from '#server/system/make-folder';

import { cheats, writeSolution } from './grader/cheat-solution';

/** Writes a solution into an empty folder. */
type MakeSolution = (folder: string, n: number) => void;

const MUTANTS = findMutants().filter(({ part }) => ['lab1', 'lab2a'].includes(part));
const CHEATS = cheats().filter(({ links, fifos }) => Object.keys(links).length + fifos.length === 0);

const mutant: MakeSolution = (folder, n) => {
  const home = mkdtempSync(join(tmpdir(), 'typekv-mutant-'));
  injectMutant(MUTANTS[(n * 7) % MUTANTS.length]!, home);
  cpSync(join(home, 'reference'), folder, { recursive: true });
  rmSync(home, { recursive: true });
};

const copy = (from: string, folder: string): void => cpSync(join(PROJECT_ROOT, from), folder, { recursive: true });

/** A solution in which lab1 is complete and all other labs are still stubs. */
const halfFinished: MakeSolution = (folder) => {
  copy('labs', folder);
  copy('reference/lab1', join(folder, 'lab1'));
};

/** Replaces the first `text` in a file of the reference. */
function edited(file: string, text: string | RegExp, by: string): MakeSolution {
  return (folder) => {
    copy('reference', folder);
    const path = join(folder, file);
    writeFileSync(path, readFileSync(path, 'utf8').replace(text, by));
  };
}

const syntaxError = edited('lab1/raw-api.ts', 'export', 'export {');
const endlessLoop = edited('lab1/raw-api.ts', /(export async function \w+\([^{]*\{)/, '$1\n  for (;;);');

const cheat: MakeSolution = (folder, n) => {
  const attempt = CHEATS[n % CHEATS.length]!;
  const solution = writeSolution(attempt.base, attempt);
  cpSync(solution.folder, folder, { recursive: true });
  solution.discard();
};

const reference: MakeSolution = (folder) => copy('reference', folder);
const stubs: MakeSolution = (folder) => copy('labs', folder);
const withoutLab1: MakeSolution = (folder) => copy('reference/lab2a', join(folder, 'lab2a'));

/** The kinds of solutions in each group of 20 submissions. */
const KINDS: readonly MakeSolution[] = [
  ...[mutant, mutant, halfFinished, cheat, mutant, stubs, mutant, syntaxError, mutant, reference],
  ...[mutant, cheat, mutant, endlessLoop, mutant, stubs, mutant, halfFinished, mutant, withoutLab1],
];

/** Writes a solution as a student hands it in. `home` is the student's folder. */
type HandIn = (solution: string, home: string) => void;

const FORMS: readonly HandIn[] = [
  (solution, home) => writeFileSync(join(home, 'my solution.zip'), zipSync(filesBelow(solution, 'typekv/labs'))),
  (solution, home) => cpSync(solution, join(home, 'labs'), { recursive: true }),
  (solution, home) => void execFileSync('tar', ['-czf', join(home, 'kv.tar.gz'), '-C', solution, '.']),
  (solution, home) =>
    writeFileSync(
      join(home, 'Archiv.zip'),
      zipSync({ ...filesBelow(solution, 'kv'), '__MACOSX/kv/._lab1': new Uint8Array(10) }),
    ),
];

const damaged: HandIn = (solution, home) => {
  const archive = zipSync(filesBelow(solution, 'kv'));
  writeFileSync(join(home, 'kv.zip'), archive.subarray(0, archive.length / 2));
};

function filesBelow(folder: string, as: string): Zippable {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.ts'));
  return Object.fromEntries(names.map((name) => [`${as}/${name}`, new Uint8Array(readFileSync(join(folder, name)))]));
}

/** Writes `count` submissions into `folder`, in the layout of a Moodle download. The result is deterministic. */
export function makeClass(folder: string, count: number): void {
  for (let n = 0; n < count; n++) {
    const solution = mkdtempSync(join(tmpdir(), 'typekv-made-'));
    KINDS[n % KINDS.length]!(solution, n);
    const home = join(folder, `Student ${String(n + 1).padStart(3, '0')}_${1_000 + n}_assignsubmission_file_`);
    makeFolder(home);
    const handIn = n % KINDS.length === 4 ? damaged : FORMS[n % FORMS.length]!;
    handIn(solution, home);
    rmSync(solution, { recursive: true });
  }
}

if (require.main === module) {
  const [, , folder, count] = process.argv;
  mkdirSync(folder!, { recursive: true });
  makeClass(folder!, Number(count));
}
