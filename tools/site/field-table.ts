import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import * as ts from 'typescript';

import { PROJECT_ROOT } from '#grader/root';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { cell, codeCell, htmlTable } from '#teach/markdown/html-table';

import { withValues } from './type-values';

/** A field or method of an interface, with its documentation. */
export interface Field {
  readonly name: string;
  readonly type: string;
  readonly comment: string;
}

/**
 * The fields of an interface, in their order.
 * @param file relative to the project's root
 * @returns `undefined` if there is no such file or interface
 */
export function fieldsOf(file: string, name: string): readonly Field[] | undefined {
  const path = join(PROJECT_ROOT, file);
  if (!existsSync(path)) return undefined;
  const source = ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.ES2022, true);
  const found = source.statements.find((node) => ts.isInterfaceDeclaration(node) && node.name.text === name);
  return found && (found as ts.InterfaceDeclaration).members.map((member) => fieldOf(member, source));
}

export function fieldOf(member: ts.TypeElement, source: ts.SourceFile): Field {
  const comments = ts.getJSDocCommentsAndTags(member).filter(ts.isJSDoc);
  const comment = comments.map((doc) => ts.getTextOfJSDocComment(doc.comment) ?? '').join(' ');
  const type = ts.isPropertySignature(member) ? (member.type?.getText(source) ?? '') : '';
  const parameters = ts.isMethodSignature(member)
    ? `(${member.parameters.map((parameter) => parameter.name.getText(source)).join(', ')})`
    : '';
  return {
    name: `${member.name?.getText(source) ?? ''}${parameters}`,
    type: withValues(type, source),
    comment: comment.replace(/\s+/g, ' ').trim(),
  };
}

export function fieldTable(file: string, name: string): string {
  return tableOfFields(name, fieldsOf(file, name) ?? []);
}

export function tableOfFields(name: string, fields: readonly Field[]): string {
  const rows = fields.map(({ name: field, type, comment }) => [
    codeCell(field),
    type === '' ? cell('') : codeCell(type),
    cell(withCode(comment)),
  ]);
  return htmlTable({ label: `Fields of ${name}`, className: 'fields', columns: ['Field', 'Type', 'Meaning'], rows });
}

function withCode(comment: string): string {
  return escapeMarkup(comment).replace(/`([^`]*)`/g, '<code>$1</code>');
}
