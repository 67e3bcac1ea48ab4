/** Makes the table of a JSON format from its type: one row per field, including the fields of nested objects. */
import { join } from 'node:path';

import * as ts from 'typescript';

import { PROJECT_ROOT } from '#grader/root';

import { type Field, fieldOf, tableOfFields } from '../field-table';
import { findDeclaration, withValues } from '../type-values';

type Declaration = ts.InterfaceDeclaration | ts.TypeAliasDeclaration;

/** @param file relative to the project's root */
export function jsonTable(file: string, name: string): string {
  return tableOfFields(name, jsonFields(file, name));
}

/** A nested field has the name of its parent in front: `failure.seed`, or `tests[].id` in a list. */
export function jsonFields(file: string, name: string): readonly Field[] {
  const declaration = findDeclaration(join(PROJECT_ROOT, file), name);
  return declaration === undefined ? [] : nestedFields(declaration, '');
}

function nestedFields(declaration: Declaration, prefix: string): Field[] {
  if (!ts.isInterfaceDeclaration(declaration)) return [];
  const source = declaration.getSourceFile();
  const bases = declaration.heritageClauses?.flatMap(({ types }) => types) ?? [];
  const inherited = bases.flatMap((base) => inheritedFields(base, prefix));
  const own = declaration.members.flatMap((member) => {
    const { name, type, comment } = fieldOf(member, source);
    const field = {
      name: `${prefix}${name}${member.questionToken === undefined ? '' : '?'}`,
      type: plainType(type, source),
      comment,
    };
    const children = (type.match(TYPE_NAME) ?? []).flatMap((each) => findDeclaration(source.fileName, each) ?? []);
    return [field, ...children.flatMap((child) => nestedFields(child, `${name}${type.includes('[]') ? '[]' : ''}.`))];
  });
  return [...inherited.filter(({ name }) => !own.some((field) => field.name === name)), ...own];
}

/** @param base the name of an interface, or `Omit<Name, 'field' | …>` */
function inheritedFields(base: ts.ExpressionWithTypeArguments, prefix: string): Field[] {
  const [type, keys] = base.expression.getText() === 'Omit' ? base.typeArguments! : [base];
  const omitted =
    keys
      ?.getText()
      .match(/\w+/g)
      ?.map((key) => `${prefix}${key}`) ?? [];
  const fields = nestedFields(findDeclaration(base.getSourceFile().fileName, type!.getText())!, prefix);
  return fields.filter(({ name }) => !omitted.includes(name.replace(/\?$/, '')));
}

const TYPE_NAME = /\b[A-Z]\w+/g;

/** A type for a reader who does not know our types: each alias is replaced with its definition. */
function plainType(type: string, source: ts.SourceFile): string {
  const plain = type.replace(/^Readonly<(.*)>$/, '$1').replaceAll('readonly ', '');
  return plain.replace(TYPE_NAME, (name) => {
    const declaration = findDeclaration(source.fileName, name);
    if (declaration === undefined) return name;
    if (ts.isInterfaceDeclaration(declaration)) return 'object';
    // A row of a table has one line, also if the definition has several.
    const definition = declaration.type.getText().replace(/\s+/g, ' ').replace(/^\| /, '');
    const file = declaration.getSourceFile();
    return plainType(withValues(definition, file), file);
  });
}
