/** Reads and edits JSON with comments and trailing commas, as in the files of VS Code. An edit keeps all other text. */
import * as ts from 'typescript';

/** The fields of objects and the indexes of lists that lead to a value. */
export type JsonPath = readonly (string | number)[];

type Container = ts.ObjectLiteralExpression | ts.ArrayLiteralExpression;

/** Returns `undefined` if the text has a syntax error. */
export function parseJson(text: string): unknown {
  const parsed: { config?: unknown; error?: unknown } = ts.parseConfigFileTextToJson('file.json', text);
  return parsed.error === undefined && treeOf(text) !== undefined ? parsed.config : undefined;
}

/**
 * Sets one value of a text. A new value is added at the end of its object or list.
 * @param value `undefined` removes the value
 */
export function withValue(text: string, path: JsonPath, value: unknown): string {
  const container = path.slice(0, -1).reduce((node, key) => valueOf(memberOf(node, key)!), treeOf(text)!);
  const key = path.at(-1)!;
  const member = memberOf(container, key);
  const [step = '  '] = /^[ \t]+(?=["/])/m.exec(text) ?? [];
  const format = (indent: string): string => JSON.stringify(value, null, step).replaceAll('\n', `\n${indent}`);
  if (member === undefined) {
    const indent = indentOf(container) + step;
    const name = typeof key === 'string' ? `${JSON.stringify(key)}: ` : '';
    return withLastMember(text, container, indent + name + format(indent));
  }
  if (value === undefined) return withoutMember(text, container, member);
  return text.slice(0, valueOf(member).getStart()) + format(indentOf(member)) + text.slice(member.end);
}

/** The new member begins a line, so that a comment after the former last member stays with that one. */
function withLastMember(text: string, container: ts.Node, lines: string): string {
  const members = membersOf(container);
  const end = text.slice(0, container.end - 1).trimEnd().length;
  const rest = `\n${lines}\n${indentOf(container)}${text.slice(container.end - 1)}`;
  if (members.length === 0 || members.hasTrailingComma) return text.slice(0, end) + rest;
  return `${text.slice(0, members.end)},${text.slice(members.end, end)}${rest}`;
}

function withoutMember(text: string, container: ts.Node, member: ts.Node): string {
  // The children of a container are its two brackets and, between them, the list of its members and commas.
  const tokens = container.getChildAt(1).getChildren();
  const index = tokens.indexOf(member);
  const comma = tokens[index + 1] ?? tokens[index - 1];
  // A blank keeps the positions of the other text.
  const blanked = comma === undefined ? text : `${text.slice(0, comma.end - 1)} ${text.slice(comma.end)}`;
  const [before, after] = [blanked.slice(0, member.getStart()), blanked.slice(member.end)];
  return /^ *\n/.test(after) ? before.trimEnd() + after.replace(/^ +/, '') : before + after;
}

function treeOf(text: string): ts.Node | undefined {
  return ts.createSourceFile('file.json', text, ts.ScriptTarget.JSON, true).statements[0]?.getChildAt(0);
}

function membersOf(node: ts.Node): ts.NodeArray<ts.Node> {
  const container = node as Container;
  return ts.isObjectLiteralExpression(container) ? container.properties : container.elements;
}

/** If a field appears twice, the last one counts. */
function memberOf(container: ts.Node, key: string | number): ts.Node | undefined {
  const members = membersOf(container);
  if (typeof key === 'number') return members[key];
  return members.findLast((member) => ((member as ts.PropertyAssignment).name as ts.StringLiteral).text === key);
}

function valueOf(member: ts.Node): ts.Node {
  return ts.isPropertyAssignment(member) ? member.initializer : member;
}

/** The indentation of the line in which a node begins. */
function indentOf(node: ts.Node): string {
  const { text } = node.getSourceFile();
  return /^[ \t]*/.exec(text.slice(text.lastIndexOf('\n', node.getStart()) + 1))![0];
}
