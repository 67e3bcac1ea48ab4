/** Looks up the names in a type, for the tables of fields. It only parses files, because the type checker is slow. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import * as ts from 'typescript';

import { PROJECT_ROOT } from '#grader/root';

/** Matches `(typeof LIST)[number]` and `keyof typeof TABLE`, each with the `[]` that may follow. */
const OF_CONSTANT = /(?:\(typeof (\w+)\)\[number\]|keyof typeof (\w+))(\[\])?/g;

/** Replaces a type that is derived from a constant with its values: `'tuning' | 'held-out'`. */
export function withValues(type: string, source: ts.SourceFile): string {
  return type.replace(OF_CONSTANT, (text, list?: string, table?: string, brackets?: string) => {
    const found = findNamed(source.fileName, (list ?? table)!, ts.isVariableDeclaration);
    let value = found?.initializer;
    while (value !== undefined && (ts.isAsExpression(value) || ts.isSatisfiesExpression(value)))
      value = value.expression;
    const values = value && valuesOf(value)?.join(' | ');
    if (values === undefined) return text;
    return brackets === undefined ? values : `(${values})[]`;
  });
}

/** The elements of a list, or the keys of a table. */
function valuesOf(value: ts.Expression): readonly string[] | undefined {
  if (ts.isArrayLiteralExpression(value)) return value.elements.map((element) => element.getText());
  return ts.isObjectLiteralExpression(value) ? value.properties.map(({ name }) => `'${name!.getText()}'`) : undefined;
}

/** Finds a type that a file declares or imports. */
export function findDeclaration(
  path: string,
  name: string,
): ts.InterfaceDeclaration | ts.TypeAliasDeclaration | undefined {
  return findNamed(path, name, (node) => ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node));
}

function findNamed<Found extends ts.NamedDeclaration>(
  path: string,
  name: string,
  isWanted: (node: ts.Node) => node is Found,
): Found | undefined {
  if (!existsSync(path)) return undefined;
  const { statements } = ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.ES2022, true);
  for (const node of statements) {
    const declared: readonly ts.Node[] = ts.isVariableStatement(node) ? node.declarationList.declarations : [node];
    const found = declared.filter(isWanted).find((each) => each.name?.getText() === name);
    if (found !== undefined) return found;
    if (!ts.isImportDeclaration(node) || node.importClause?.getText().match(/\w+/g)?.includes(name) !== true) continue;
    const { text } = node.moduleSpecifier as ts.StringLiteral;
    const module = text.startsWith('#') ? join(PROJECT_ROOT, text.slice(1)) : join(dirname(path), text);
    return findNamed(`${module}.ts`, name, isWanted);
  }
  return undefined;
}
