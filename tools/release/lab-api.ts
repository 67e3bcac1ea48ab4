/**
 * The types of `typekv/lab` and `typekv/kit/node`, as a release stores them in `lab-api.json`.
 *
 * An owner is a declaration that these modules export, or that an export refers to. Its names are its signatures as
 * text: one for each member, overload, or alternative of a union. So an addition keeps all names, and any other change
 * loses one.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import ts from 'typescript';

import { PROJECT_ROOT } from '#grader/root';

import { compile } from './exported-names';
import type { Names } from './names';

export const LAB_API_FILE = 'lab-api.json';

/** The record of this checkout. It is committed, so that a review shows each change of the API. */
export const CURRENT_LAB_API = join(PROJECT_ROOT, 'tests/releases', LAB_API_FILE);

const MODULES = { 'typekv/lab': 'grader/lab/index.ts', 'typekv/kit/node': 'kit/node.ts' };

/** Tests and solutions write values of these types, so a new member must be optional. */
const WRITTEN_BY_USERS = ['Expectation', 'FaultPeriod', 'Model', 'TestOptions', 'TypedMessage'];

const PRINTER = ts.createPrinter({ removeComments: true });

/** Writes the record of the checkout in `root`. */
export function recordLabApi(root: string, file: string): void {
  writeFileSync(file, `${JSON.stringify(labApi(root), undefined, 2)}\n`);
}

/** @param modules the file of each module, by its name */
export function labApi(root: string, modules: Readonly<Record<string, string>> = MODULES): Names {
  const files = Object.values(modules).map((file) => join(root, file));
  const program = compile(root, files);
  const checker = program.getTypeChecker();
  const declarationsOf = (symbol: ts.Symbol | undefined): ts.Declaration[] =>
    (symbol && symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol)?.declarations ?? [];
  const api: Record<string, string[]> = {};
  const reached = new Set<ts.Declaration>();
  for (const [i, name] of Object.keys(modules).entries()) {
    const exports = checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(files[i]!)!)!);
    api[name] = exports.map((symbol) => symbol.name).sort();
    for (const declaration of exports.flatMap(declarationsOf)) reached.add(declaration);
  }
  const follow = (node: ts.Node): void => {
    if (ts.isIdentifier(node)) for (const each of declarationsOf(checker.getSymbolAtLocation(node))) reached.add(each);
    else if (!ts.isBlock(node)) ts.forEachChild(node, follow);
  };
  // The loop also visits the declarations that it adds.
  for (const declaration of reached) {
    const signatures = declaration.getSourceFile().isDeclarationFile ? [] : signaturesOf(declaration, checker);
    if (signatures.length === 0) continue;
    (api[ts.getNameOfDeclaration(declaration)!.getText()] ??= []).push(...signatures);
    follow(declaration);
  }
  return Object.fromEntries(Object.entries(api).sort(([left], [right]) => (left < right ? -1 : 1)));
}

/** Empty for other kinds of declarations. The classes of `kit` are recorded by `exported-names.ts`. */
function signaturesOf(node: ts.Declaration, checker: ts.TypeChecker): string[] {
  const print = (part: ts.Node): string =>
    PRINTER.printNode(ts.EmitHint.Unspecified, part, node.getSourceFile()).replace(/\s+/g, ' ');
  const list = (parts: readonly ts.Node[] = []): string => parts.map(print).join(', ');
  const generics = (parts?: readonly ts.Node[]): string => (parts === undefined ? '' : `<${list(parts)}>`);
  if (ts.isInterfaceDeclaration(node)) {
    const required = node.members.filter((member) => member.questionToken === undefined);
    const names = required.map((member) => member.name?.getText() ?? '').sort();
    return [
      `interface${generics(node.typeParameters)}`,
      ...(node.heritageClauses ?? []).flatMap(({ types }) => types.map((base) => `extends ${print(base)}`)),
      ...node.members.map(print),
      ...(WRITTEN_BY_USERS.includes(node.name.text) ? [`requires only {${names.join(', ')}}`] : []),
    ];
  }
  if (ts.isTypeAliasDeclaration(node)) {
    const alternatives = ts.isUnionTypeNode(node.type) ? node.type.types : [node.type];
    return [`type${generics(node.typeParameters)}`, ...alternatives.map(print)];
  }
  if (ts.isFunctionDeclaration(node) && !checker.isImplementationOfOverload(node))
    return [`function${generics(node.typeParameters)}(${list(node.parameters)}): ${node.type && print(node.type)}`];
  if (!ts.isVariableDeclaration(node)) return [];
  const type = checker.getTypeAtLocation(node);
  const items = checker.isTupleType(type) ? checker.getTypeArguments(type as ts.TypeReference) : [type];
  return items.map((item) => checker.typeToString(item, undefined, ts.TypeFormatFlags.NoTruncation));
}
