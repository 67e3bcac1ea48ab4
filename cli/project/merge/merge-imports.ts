import * as ts from 'typescript';

import { standardName } from '#harness/workers/loader/import-rules';

import { IMPORTS, identifiersIn } from './pieces';

/** One import statement. */
interface Import {
  /** The newlines and comments before the statement. */
  readonly before: string;
  readonly module: string;
  readonly isType: boolean;
  /**
   * The named imports, such as `NotImplemented` or `encode as encodeKey`. `undefined` if the statement has another
   * form, such as a default import.
   */
  readonly elements: readonly string[] | undefined;
  readonly text: string;
}

/** The imports of a file in three versions, each as one text. */
export interface ImportVersions {
  readonly base: string;
  readonly own: string;
  readonly given: string;
}

const COLUMNS_MAX = 140;

/**
 * Merges imports name by name. The student's imports stay, except names from TypeKV that have moved to another module.
 * Missing imports that the merged code needs are added.
 *
 * @param code the merged file without its imports
 */
export function mergeImports({ base, own, given }: ImportVersions, code: string): string {
  const used = identifiersIn(code);
  const [before, newer] = [importsOf(base), importsOf(given)];
  const isComplete = [...namesOf(before)].every(([name]) => namesOf(newer).has(name) || !used.has(name));
  if (own === base && isComplete) return given;
  const modules = { before: namesOf(before), newer: namesOf(newer) };
  const kept = importsOf(own).flatMap((each) => {
    if (each.elements === undefined) return [each];
    const elements = each.elements.filter((element) => {
      const name = localName(element);
      const [old, now] = [modules.before.get(name), modules.newer.get(name)];
      const hasMoved = old === standardName(each.module) && now !== undefined && now !== old;
      const isGone = old === standardName(each.module) && now === undefined && !used.has(name);
      return !hasMoved && !isGone;
    });
    return elements.length === 0 && each.elements.length > 0 ? [] : [withElements(each, elements)];
  });
  return print(newer.reduce<readonly Import[]>((imports, each) => addUsed(imports, each, used), kept));
}

/**
 * Takes an import statement of the newer TypeKV (`given`), and adds to `imports` those of its names that the merged
 * code uses but does not import yet.
 */
function addUsed(imports: readonly Import[], given: Import, used: ReadonlySet<string>): readonly Import[] {
  const names = namesOf(imports);
  const missing = (given.elements ?? [...namesOf([given]).keys()]).filter((element) => {
    const name = localName(element);
    return used.has(name) && !names.has(name);
  });
  if (missing.length === 0) return imports;
  const same = imports.findIndex(
    (each) => each.module === given.module && each.isType === given.isType && each.elements !== undefined,
  );
  if (same < 0 || given.elements === undefined)
    return [...imports, { ...(given.elements === undefined ? given : withElements(given, missing)), before: '\n' }];
  return imports.map((each, i) => (i === same ? withElements(each, [...each.elements!, ...missing]) : each));
}

/** The local name of an import: `encodeKey` for `encode as encodeKey`. */
function localName(element: string): string {
  return element.split(/\s+/).at(-1)!;
}

/** The module of each imported name. */
function namesOf(imports: readonly Import[]): ReadonlyMap<string, string> {
  return new Map(
    imports.flatMap(({ elements, text, module }) => {
      const names = elements?.map(localName) ?? [...identifiersIn(text)];
      return names.map((name) => [name, module] as const);
    }),
  );
}

function withElements(each: Import, elements: readonly string[]): Import {
  if (elements.join() === each.elements?.join()) return each;
  const [first, last] = [`import ${each.isType ? 'type ' : ''}{`, `} from '${each.module}';`];
  const line = `${first} ${elements.join(', ')} ${last}`;
  const text =
    line.length <= COLUMNS_MAX ? line : `${first}\n${elements.map((element) => `  ${element},\n`).join('')}${last}`;
  return { ...each, elements, text };
}

function print(imports: readonly Import[]): string {
  return imports.map(({ before, text }, i) => (i === 0 ? text : `${before}${text}`)).join('');
}

function importsOf(source: string): readonly Import[] {
  const file = ts.createSourceFile(`${IMPORTS}.ts`, source, ts.ScriptTarget.ES2022, true);
  return file.statements.filter(ts.isImportDeclaration).map((node) => {
    const bindings = node.importClause?.namedBindings;
    const isNamed = bindings !== undefined && ts.isNamedImports(bindings) && node.importClause?.name === undefined;
    const begin = node.getStart(file);
    return {
      before: source.slice(node.pos, begin),
      module: (node.moduleSpecifier as ts.StringLiteral).text,
      isType: node.importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword,
      elements: isNamed ? bindings.elements.map((element) => element.getText(file)) : undefined,
      text: source.slice(begin, node.end),
    };
  });
}
