/** Generates mutants from the reference. They are ordinary mutants of the zoo, except that no file holds them. */
import { basename, posix } from 'node:path';

import ts from 'typescript';

import type { LineChange } from '#grader/exam/exam';
import { applyChange, replaceNode } from '#grader/exam/mutations';
import { functionsIn } from '#grader/exam/source';
import { makeEdits } from '#grader/mutants/edits';
import type { Files } from '#grader/mutants/files';
import { referenceFiles } from '#grader/mutants/inject-mutant';
import { type Mutant, partWith } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS, type Part } from '#kit/parts';
import { withSlashes } from '#server/system/paths';
import { type FamilyChange, familyChanges, helpersOf, replacementOf } from '#teach/mutation-operators/families';

import { thresholdOf } from './tested-sizes';
import { thresholdChanges } from './thresholds';

/** In lab 7 students choose the design, so the reference says little about their mistakes. */
export const MUTATED_PARTS: readonly Part[] = PARTS.filter(({ entryPoints }) => entryPoints === undefined);

/** Its `part` is the name of a part, also if several parts share the folder. */
export interface GeneratedMutant extends Mutant {
  readonly function: string;
  readonly change: LineChange;
}

/** `log.ts` belongs to lab2aa, but students write only these of its functions there, and the others in lab2ab. */
const LOG_FUNCTIONS_OF_LAB2AA: readonly string[] = ['lastIndex', 'lastTerm', 'termAt', 'isUpToDate'];

/**
 * The mutants of some parts, in the order of the code. A name has the form `function-family-field`. If a function
 * copies several fields of the same name, the later ones get `-2`, `-3` and so on. The optional labs get
 * only the mutants with thresholds.
 */
export function generateMutants(
  parts: readonly Pick<Part, 'name' | 'folder'>[],
  files: Files = referenceFiles(),
): GeneratedMutant[] {
  const isInParts = (path: string): boolean => parts.some(({ folder }) => folder === partWith(path));
  const paths = [...files.keys()].filter((path) => isInParts(path) && !path.endsWith('.test.ts')).sort();
  const program = makeProgram(paths, files);
  const checker = program.getTypeChecker();
  const counts = new Map<string, number>();
  return paths.flatMap((path) =>
    functionsIn(program.getSourceFile(absolute(path))!).flatMap((inside) => {
      const { name: part, optional } = ownerOf(path, inside.name);
      if (!parts.some(({ name }) => name === part)) return [];
      const changes = [
        ...(optional === true ? [] : familyChanges(checker, inside.node)),
        ...thresholdChanges(checker, inside.node, (family, label) => thresholdOf(part, inside.name, family, label)),
      ];
      return changes.map((change): GeneratedMutant => {
        const plain = `${inside.name}-${change.family}-${change.label}`;
        const count = (counts.get(`${part}/${plain}`) ?? 0) + 1;
        counts.set(`${part}/${plain}`, count);
        const name = count === 1 ? plain : `${plain}-${count}`;
        return {
          id: `${part}/${name}`,
          part,
          name,
          description: '',
          file: '',
          function: inside.name,
          ...edit(path, change),
        };
      });
    }),
  );
}

function ownerOf(path: string, functionName: string): Part {
  if (path === 'reference/lab2a/log.ts' && !LOG_FUNCTIONS_OF_LAB2AA.includes(functionName))
    return PARTS.find(({ name }) => name === 'lab2ab')!;
  const owns = ({ folder, files }: Part): boolean =>
    folder === partWith(path) && (files?.includes(basename(path)) ?? true);
  return PARTS.find(owns)!;
}

function edit(path: string, ofFamily: FamilyChange): Pick<GeneratedMutant, 'change' | 'edits'> {
  const { text } = ofFamily.node.getSourceFile();
  const change = replaceNode({ text, file: path }, ofFamily.node, replacementOf(ofFamily));
  const mutated = applyChange(text, change) + helpersOf(ofFamily);
  return { change, edits: makeEdits(new Map([[path, text]]), new Map([[path, mutated]])) };
}

function makeProgram(paths: readonly string[], files: Files): ts.Program {
  const options: ts.CompilerOptions = {
    strict: true,
    noUncheckedIndexedAccess: true,
    module: ts.ModuleKind.Node16,
    customConditions: ['reference'],
    lib: ['lib.es2023.d.ts'],
    types: [],
  };
  const texts = new Map([...files].map(([path, text]) => [absolute(path), text]));
  const host = ts.createCompilerHost(options, true);
  host.readFile = (file) => texts.get(file) ?? ts.sys.readFile(file);
  return ts.createProgram(paths.map(absolute), options, host);
}

function absolute(path: string): string {
  return posix.join(withSlashes(PROJECT_ROOT), path);
}
