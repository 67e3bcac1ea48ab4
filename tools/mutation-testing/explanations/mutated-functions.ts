import { diffLines } from 'diff';
import ts from 'typescript';

/**
 * The names of the functions that an edit of a file changes. Each changed line of code counts for the innermost named
 * function around it. Comments and lines outside of functions do not count.
 */
export function mutatedFunctions(before: string, after: string): readonly string[] {
  const [removed, added] = [functionsByLine(before), functionsByLine(after)];
  const names = new Set<string | undefined>();
  let [oldLine, newLine] = [0, 0];
  for (const change of diffLines(before, after, { ignoreWhitespace: true })) {
    if (change.removed) for (let i = 0; i < change.count; i++) names.add(removed[oldLine + i]);
    if (change.added) for (let i = 0; i < change.count; i++) names.add(added[newLine + i]);
    if (!change.added) oldLine += change.count;
    if (!change.removed) newLine += change.count;
  }
  return [...names].filter((name) => name !== undefined);
}

const NO_CODE = /^\s*(?:\/\/|\/?\*|$)/;

function functionsByLine(text: string): readonly (string | undefined)[] {
  const source = ts.createSourceFile('file.ts', text, ts.ScriptTarget.Latest, true);
  const lineAt = (position: number): number => source.getLineAndCharacterOfPosition(position).line;
  const lines = text.split('\n');
  const names = lines.map((): string | undefined => undefined);
  const visit = (node: ts.Node): void => {
    const name = functionName(node);
    if (name !== undefined) names.fill(name, lineAt(node.getStart()), lineAt(node.end) + 1);
    ts.forEachChild(node, visit);
  };
  visit(source);
  return names.map((name, line) => (NO_CODE.test(lines[line]!) ? undefined : name));
}

function functionName(node: ts.Node): string | undefined {
  if (!ts.isFunctionLike(node) || !('body' in node)) return undefined;
  return ts.isConstructorDeclaration(node) ? 'constructor' : ts.getNameOfDeclaration(node)?.getText();
}

/**
 * Whether `name` is the function `entry` of a file, or one of its private helpers. A private helper is not exported, so
 * it has no contract of its own, and `entry` reaches it without calling an exported function.
 */
export function isReachedFrom(text: string, entry: string, name: string): boolean {
  const source = ts.createSourceFile('file.ts', text, ts.ScriptTarget.Latest, true);
  const declarations = new Map<string, ts.Node[]>();
  const exported = new Set<string>();
  const collect = (node: ts.Node): void => {
    const own = functionName(node) ?? (ts.isClassDeclaration(node) ? node.name?.text : undefined);
    if (own !== undefined) declarations.set(own, [...(declarations.get(own) ?? []), node]);
    if (own !== undefined && ts.getCombinedModifierFlags(node as ts.Declaration) & ts.ModifierFlags.Export)
      exported.add(own);
    ts.forEachChild(node, collect);
  };
  collect(source);
  const reached = new Set([entry]);
  const visit = (node: ts.Node): void => {
    if (ts.isMemberName(node) && declarations.has(node.text) && !exported.has(node.text)) reached.add(node.text);
    if (ts.isConstructorDeclaration(node)) reached.add('constructor');
    ts.forEachChild(node, visit);
  };
  for (const each of reached) declarations.get(each)?.forEach(visit);
  return reached.has(name);
}
