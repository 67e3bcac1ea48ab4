/** Imports mutants and rebases them onto edits of a small reference, in a temporary git repository. */
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { applyEdits, makeEdits } from '#grader/mutants/edits';
import { readFiles } from '#grader/mutants/files';
import { awayFromRepositories, git } from '#grader/mutants/git';
import type { Mutant } from '#grader/mutants/mutants';
import { readMutantsFolder, saveMutant } from '#grader/mutants/mutants-file';
import { writeFiles } from '#server/system/files';

import { importMutant } from './import-mutant';
import { NotResolved, type ReferenceEdit } from './rebase';
import { type RebaseReport, rebaseMutants, rebaseResolved } from './rebase-mutants';
import { ReferenceHistory, UnknownRevision } from './reference-history';
import { MutantTypeCheck } from './type-check-mutant';

const FILE = 'reference/lab1/count.ts';
const REFERENCE = `/** Decisions of a group. */

/** How many members decide. */
export function quorum(members: readonly number[]): number {
  const half = Math.floor(members.length / 2);
  return half + 1;
}

/** The largest number. */
export function largest(members: readonly number[]): number {
  return Math.max(...members);
}
`;
const IMPORTER = `import { quorum } from './count';

export const THREE: number = quorum([1, 2, 3]);
`;
const DESCRIPTION = 'Half of the members are taken for a majority:\ntwo leaders in one term.';

const MUTATED = REFERENCE.replace('  return half + 1;', '  const odd = members[0]! % 2;\n  return half + odd;');
const MUTANTS = `@ ${FILE}

## half  killed by lab1/delete seed 2
${DESCRIPTION}
@
-  return half + 1;
+  const odd = members[0]! % 2;
+  return half + odd;
`;

const CONFIG = {
  compilerOptions: { strict: true, target: 'es2022', lib: ['es5'], module: 'node16', types: [], noEmit: true },
  include: ['reference'],
};

/** The folder of the temporary repository. */
let root: string;

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), 'typekv-rebase-test-')));
  const files = {
    [FILE]: REFERENCE,
    'reference/lab1/use.ts': IMPORTER,
    'grader/parts/lab1/mutants/count.mutants': MUTANTS,
    'tsconfig.reference.json': JSON.stringify(CONFIG),
  };
  writeFiles(root, new Map(Object.entries(files)));
  for (const words of [
    ['init', '--quiet'],
    ['add', '.'],
    ['-c', 'user.name=T', '-c', 'user.email=t@localhost', 'commit', '--quiet', '-m', 'A reference'],
  ]) {
    expect(git(root, awayFromRepositories(), ...words)).toMatchObject({ status: 0 });
  }
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function edit(text: string, path = FILE): void {
  writeFileSync(join(root, path), text);
}

function states(renames: Readonly<Record<string, string>> = {}): ReferenceEdit {
  return { root, history: new ReferenceHistory(root, 'HEAD'), renames: new Map(Object.entries(renames)) };
}

function rebase(renames?: Readonly<Record<string, string>>): RebaseReport {
  return [...rebaseMutants([mutantNow()], states(renames), new MutantTypeCheck(root))][0]!;
}

function mutantNow(): Mutant {
  return readMutantsFolder(join(root, 'grader/parts/lab1/mutants'))[0]!;
}

function textNow(): string {
  return readFileSync(mutantNow().file, 'utf8');
}

/** The mutated file, made by the mutant as it is now. */
function mutatedNow(path = FILE): string {
  return applyEdits(mutantNow().edits, readFiles(root, [path])).get(path)!;
}

const BEGINNING = '/** This was added. */\nexport const MORE = 1;\n\n';
/** An edited reference that conflicts with the mutant: both change the same line. */
const CONFLICTING = REFERENCE.replace('half + 1', '1 + half');
const UNRESOLVED = '.cache/rebase/lab1/half/reference/lab1/count.ts';

test('a mutant that fits the reference is not rewritten', () => {
  expect(rebase()).toMatchObject({ isCarried: false, problems: [], toEdit: [] });
  edit(BEGINNING + REFERENCE.replace('How many members decide.', 'The number of members that decide.'));
  expect(rebase()).toMatchObject({ isCarried: false, problems: [] });
  expect(textNow()).toBe(MUTANTS);
});

test('a mutant whose line gets a twin is given more context, and keeps its description and its kill', () => {
  edit(`${REFERENCE}\nexport function next(half: number): number {\n  return half + 1;\n}\n`);
  expect(rebase()).toMatchObject({ isCarried: true, problems: [], toEdit: [] });
  expect(textNow()).toBe(MUTANTS.replace('@\n', '@\n   const half = Math.floor(members.length / 2);\n'));
  // Rebasing again from the same revision changes nothing.
  expect(rebase()).toMatchObject({ isCarried: false, problems: [] });
});

test('a renamed identifier is renamed in the lines that the mutant adds', () => {
  edit(REFERENCE.replaceAll('members', 'voters').replaceAll('half', 'lower'));
  edit(IMPORTER, 'reference/lab1/use.ts');
  expect(rebase({ members: 'voters', half: 'lower' })).toMatchObject({ isCarried: true, problems: [] });
  expect(mutatedNow()).toBe(MUTATED.replaceAll('members', 'voters').replaceAll('half', 'lower'));
});

test('two names that were swapped are swapped in the mutant', () => {
  const swapped = (text: string): string =>
    text.replaceAll('half', '?').replaceAll('members', 'half').replaceAll('?', 'members');
  edit(swapped(REFERENCE));
  expect(rebase({ members: 'half', half: 'members' })).toMatchObject({ isCarried: true, problems: [] });
  expect(mutatedNow()).toBe(swapped(MUTATED));
});

test('a conflict leaves the mutant as it was, and becomes a mutant by --resolved once the file is edited', () => {
  edit(BEGINNING + CONFLICTING);
  expect(rebase()).toMatchObject({
    isCarried: false,
    problems: [`${FILE}: the reference changed the lines that the mutant changes.`],
    toEdit: [UNRESOLVED],
  });
  expect(textNow()).toBe(MUTANTS);
  expect(readFileSync(join(root, UNRESOLVED), 'utf8')).toMatch(/^<{7} the reference now$/m);
  const resolve = (): RebaseReport => rebaseResolved(mutantNow(), states(), new MutantTypeCheck(root));
  expect(resolve).toThrow(new NotResolved(`${UNRESOLVED} still has conflict markers. Edit it first.`));
  edit(BEGINNING + CONFLICTING.replace('1 + half', 'half'), UNRESOLVED);
  expect(resolve()).toMatchObject({ isCarried: true, problems: [] });
  expect(mutatedNow()).toBe(BEGINNING + CONFLICTING.replace('1 + half', 'half'));
  expect(mutantNow().description).toBe(DESCRIPTION);
  // A resolved mutant is not rebased from its old version again, and its conflict files are removed.
  expect(rebase()).toMatchObject({ isCarried: false, problems: [] });
  expect(resolve).toThrow('has no edited files. Run without --resolved first.');
});

test('a merge result that somebody edited is not lost when the mutants are rebased again', () => {
  edit(CONFLICTING);
  rebase();
  edit('// half done\n', UNRESOLVED);
  rebase();
  expect(readFileSync(join(root, `${UNRESOLVED}~`), 'utf8')).toBe('// half done\n');
});

test('a mutation that the reference now contains is reported, and the mutant stays', () => {
  edit(BEGINNING + MUTATED);
  expect(rebase()).toMatchObject({
    isCarried: false,
    problems: [`${FILE}: the reference now contains the mutation.`],
    toEdit: [UNRESOLVED],
  });
  expect(textNow()).toBe(MUTANTS);
});

test('a mutation of which the reference now contains a part is carried and reported', () => {
  const twoHunks = MUTATED.replace('Math.max', 'Math.min');
  saveMutant({ ...mutantNow(), edits: makeEdits(new Map([[FILE, REFERENCE]]), new Map([[FILE, twoHunks]])) });
  expect(mutatedNow()).toBe(twoHunks);
  edit(REFERENCE.replace('Math.max', 'Math.min'));
  expect(rebase()).toMatchObject({
    isCarried: true,
    problems: [expect.stringContaining('The mutant changed 5 lines and now changes 3')],
  });
});

test('a file that was moved and edited is followed, also before git knows of it', () => {
  mkdirSync(join(root, 'reference/lab1/raft'));
  const moved = 'reference/lab1/raft/quorum.ts';
  renameSync(join(root, FILE), join(root, moved));
  edit(BEGINNING + REFERENCE, moved);
  edit(IMPORTER.replace('./count', './raft/quorum'), 'reference/lab1/use.ts');
  expect(rebase()).toMatchObject({ isCarried: true, problems: [] });
  expect(textNow()).toBe(MUTANTS.replace(FILE, moved));
  expect(readdirSync(join(root, 'grader/parts/lab1/mutants'))).toEqual(['raft.quorum.mutants']);
  expect(mutatedNow(moved)).toBe(BEGINNING + MUTATED);
});

test('a file that was removed is reported', () => {
  rmSync(join(root, FILE));
  edit('export const THREE = 3;\n', 'reference/lab1/use.ts');
  expect(rebase()).toMatchObject({ isCarried: false, problems: [`${FILE} was removed from the reference.`] });
});

test('a mutant that no longer type-checks is reported with its errors', () => {
  edit(BEGINNING + REFERENCE.replace('quorum(members: readonly number[])', 'quorum(members: readonly string[])'));
  edit(
    "import { quorum } from './count';\n\nexport const TWO: number = quorum(['a', 'b']);\n",
    'reference/lab1/use.ts',
  );
  expect(rebase()).toMatchObject({
    isCarried: false,
    problems: [expect.stringMatching(/^reference\/lab1\/count\.ts:9: The left-hand side of an arithmetic operation/)],
  });
  // The file with the type error can be edited and resolved like a conflict.
  edit(mutatedNow().replace('members[0]!', 'members.length'), UNRESOLVED);
  expect(rebaseResolved(mutantNow(), states(), new MutantTypeCheck(root))).toMatchObject({
    isCarried: true,
    problems: [],
    toEdit: [],
  });
});

test('the files that import the mutated one are type-checked too', () => {
  edit(REFERENCE, FILE);
  const check = new MutantTypeCheck(root);
  expect(check.errorsOfReference()).toEqual([]);
  const text = REFERENCE.replace('): number {\n  const half', '): string {\n  const half').replace(
    'return half + 1',
    'return String(half + 1)',
  );
  expect(check.errorsOfMutant(new Map([[FILE, text]]))).toEqual([
    "reference/lab1/use.ts:3: Type 'string' is not assignable to type 'number'.",
  ]);
  // The next mutant starts from the unmodified reference again.
  expect(check.errorsOfMutant(new Map([[FILE, MUTATED]]))).toEqual([]);
});

test('a mutant that somebody corrected by hand is not overwritten', () => {
  edit(CONFLICTING);
  const corrected = MUTANTS.replace('half + 1', '1 + half');
  writeFileSync(mutantNow().file, corrected);
  expect(rebase()).toMatchObject({ isCarried: false, problems: [] });
  expect(textNow()).toBe(corrected);
});

test('an import of the working tree omits staged work, and replaces only the edits of an existing mutant', () => {
  edit(CONFLICTING);
  git(root, awayFromRepositories(), 'add', FILE);
  edit(MUTATED);
  importMutant({ root, name: 'lab1/half' });
  expect(textNow()).toBe(MUTANTS.replace('half + 1', '1 + half'));
});

test('an imported file gives the description too, and is refused if its diff does not fit', () => {
  edit(REFERENCE.replace('Math.max', 'Math.min'));
  const patchFile = join(root, 'bug.diff');
  writeFileSync(patchFile, `The smallest.\n\n${git(root, awayFromRepositories(), 'diff').stdout}`);
  expect(() => importMutant({ root, name: 'min', patchFile })).toThrow('undo it first');
  edit(REFERENCE);
  importMutant({ root, name: 'min', patchFile });
  expect(textNow()).toBe(
    `${MUTANTS}\n## min\nThe smallest.\n@\n-  return Math.max(...members);\n+  return Math.min(...members);\n`,
  );
});

test('an import refuses a change or a diff in Windows-1252', () => {
  const patchFile = join(root, 'old.diff');
  for (const file of [join(root, FILE), patchFile]) writeFileSync(file, `// Größe\n${MUTATED}`, 'latin1');
  expect(() => importMutant({ root, name: 'old' })).toThrow(`${FILE}: line 1 has bytes that are not UTF-8`);
  expect(() => importMutant({ root, name: 'old', patchFile })).toThrow('old.diff: line 1 has bytes that are not UTF-8');
});

test('an import refuses an empty diff, a bad name and a removed file', () => {
  expect(() => importMutant({ root, name: 'none' })).toThrow('The diff is empty.');
  edit(MUTATED);
  expect(() => importMutant({ root, name: 'lab2a/half' })).toThrow('cannot name a mutant of lab1');
  rmSync(join(root, FILE));
  expect(() => importMutant({ root, name: 'gone' })).toThrow(`${FILE} was removed.`);
});

test('an import refuses a new file that git diff would omit, and includes it once git knows it', () => {
  const helper = 'reference/lab1/helper.ts';
  edit(MUTATED);
  writeFileSync(join(root, helper), 'export const one = 1;\n');
  expect(() => importMutant({ root, name: 'new' })).toThrow(`${helper} is new.`);
  git(root, awayFromRepositories(), 'add', '-N', helper);
  expect(importMutant({ root, name: 'new' }).edits.map(({ path }) => path)).toContain(helper);
});

test('an unknown revision is a mistake of the caller', () => {
  expect(() => new ReferenceHistory(root, 'nonesuch')).toThrow(UnknownRevision);
});
