/** Reads what a module of the kit exports: signatures and doc comments, without bodies. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import * as ts from 'typescript';

import { PROJECT_ROOT } from '#grader/root';

/** An export, or a member of one. */
export interface Declaration {
  readonly name: string;
  /** The code without bodies and members, on one line: `function keyId(key: Uint8Array): string`. */
  readonly signature: string;
  /** The doc comment, without the comment's syntax. */
  readonly doc: string;
  /** The fields and methods of an interface or a class, the values of an enum, or the alternatives of a union. */
  readonly members: readonly Declaration[];
  /** Whether it must be imported with `type`. */
  readonly isType: boolean;
}

export interface KitModule {
  /** The doc comment of the file. */
  readonly doc: string;
  readonly exports: readonly Declaration[];
}

/** @param name the module's path in `kit/`, without `.ts`: `raft/state` */
export function readModule(name: string): KitModule {
  const file = parse(name);
  const [header] = ts.getLeadingCommentRanges(file.text, 0) ?? [];
  const isHeader = header !== undefined && /^\n(?:\n|import |export \{)/.test(file.text.slice(header.end));
  const from = isHeader ? header.end : 0;
  return {
    doc: isHeader ? docIn(file.text.slice(0, from)) : '',
    exports: file.statements.flatMap((statement) => {
      if (ts.isExportDeclaration(statement)) return messages(statement, name);
      return hasFlag(statement, ts.ModifierFlags.Export) ? [declarationOf(statement, from)] : [];
    }),
  };
}

function parse(name: string): ts.SourceFile {
  const path = join(PROJECT_ROOT, 'kit', `${name}.ts`);
  return ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.ES2022, true);
}

/** The messages and enums that a module of `kit/wire/` exports from the generated code. */
function messages({ moduleSpecifier, exportClause }: ts.ExportDeclaration, module: string): Declaration[] {
  const file = parse(posix.join(module, '..', (moduleSpecifier as ts.StringLiteral).text));
  const types = file.statements.filter((node) => ts.isInterfaceDeclaration(node) || ts.isEnumDeclaration(node));
  return (exportClause as ts.NamedExports).elements.map(({ name, propertyName = name }) => {
    const type = types.find((node) => node.name.text === propertyName.text)!;
    const { doc, members } = declarationOf(type);
    const signature = `${ts.isEnumDeclaration(type) ? 'enum' : 'message'} ${name.text}`;
    return withoutGeneratorNoise({ name: name.text, signature, doc, members, isType: false });
  });
}

/**
 * The generated code calls the protocol's `Error` `Error1`. Its comments repeat the values of enums, and spell fields
 * as the `.proto` file does: `lock_ttl` for `lockTtl`.
 */
function withoutGeneratorNoise(declaration: Declaration): Declaration {
  const { name, signature, doc, members } = declaration;
  return {
    ...declaration,
    signature: signature.replace(/ \| undefined$/, '').replace(/: Error1?$/, ': RegionError'),
    doc: doc.replace(`${name} - `, '').replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()),
    members: members.map(withoutGeneratorNoise),
  };
}

/** @param from the position before which a comment belongs to the file, not to the node */
function declarationOf(node: ts.Node, from = 0): Declaration {
  const named = ts.isVariableStatement(node) ? node.declarationList.declarations[0]! : (node as ts.NamedDeclaration);
  const members = membersOf(node);
  const end = members[0]?.pos ?? headEnd(node);
  const { text } = node.getSourceFile();
  return {
    name: named.name?.getText() ?? '',
    signature: oneLine(withNamedParameters(node, text.slice(node.getStart(), end))).replace(
      /^export | ?(?:[{;,]|= \|)$/g,
      '',
    ),
    doc: docIn(text.slice(Math.max(from, node.pos), node.getStart())),
    members: members.filter(isPublic).map((member) => memberOf(member, members)),
    isType: ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node),
  };
}

/** Names a destructured parameter after its type: `{ peers }: Region` becomes `region: Region`. */
function withNamedParameters(node: ts.Node, signature: string): string {
  const destructured = ts.isFunctionLike(node) ? node.parameters.filter(({ name }) => !ts.isIdentifier(name)) : [];
  return destructured.reduce((text, { name, type }) => {
    const lastWord = /^(?:Pick<)?\w*?([A-Z][a-z]+)(?:V2)?\b/.exec(type?.getText() ?? '')?.[1];
    return text.replace(name.getText(), lastWord?.toLowerCase() ?? 'object');
  }, signature);
}

function membersOf(node: ts.Node): readonly ts.Node[] {
  if (ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node) || ts.isEnumDeclaration(node)) return node.members;
  const isLongUnion =
    ts.isTypeAliasDeclaration(node) && ts.isUnionTypeNode(node.type) && node.type.getText()[0] === '|';
  return isLongUnion ? (node.type as ts.UnionTypeNode).types : [];
}

function memberOf(member: ts.Node, all: readonly ts.Node[]): Declaration {
  if (!ts.isUnionTypeNode(member.parent)) return declarationOf(member);
  // The comment of an alternative stands before its `|`, so it does not belong to the alternative's node.
  const before = member.getSourceFile().text.slice(all[all.indexOf(member) - 1]?.end ?? member.parent.pos, member.pos);
  return { name: '', signature: oneLine(member.getText()), doc: docIn(before), members: [], isType: true };
}

/** The longest value of a constant that is shown although the constant has a type. */
const VALUE_LENGTH_MAX = 20;

/** Where the signature of a declaration ends. */
function headEnd(node: ts.Node): number {
  if (ts.isFunctionLike(node)) return (node as ts.FunctionDeclaration).body?.pos ?? node.end;
  if (ts.isInterfaceDeclaration(node) || ts.isClassDeclaration(node)) return node.members.pos;
  if (!ts.isVariableStatement(node)) return node.end;
  const { type, initializer } = node.declarationList.declarations[0]!;
  return type !== undefined && initializer!.getWidth() > VALUE_LENGTH_MAX ? type.end : node.end;
}

function isPublic(member: ts.Node): boolean {
  const { name } = member as ts.NamedDeclaration;
  return !hasFlag(member, ts.ModifierFlags.NonPublicAccessibilityModifier) && !(name && ts.isPrivateIdentifier(name));
}

function hasFlag(node: ts.Node, flag: ts.ModifierFlags): boolean {
  return (ts.getCombinedModifierFlags(node as ts.Declaration) & flag) !== 0;
}

function oneLine(code: string): string {
  return code
    .replace(/\/\*[^]*?\*\/|\/\/.*/g, '')
    .replace(/\s+/g, ' ')
    .replace(/(?<=[([<]) |,? (?=[)\]])|[,;](?= \})|(?<=[:=] )\| |\b(?:private|override) /g, '')
    .trim();
}

/** The text of the last doc comment in `comments`. */
function docIn(comments: string): string {
  const text = [...comments.matchAll(/\/\*\*([^]*?)\*\//g)].at(-1)?.[1] ?? '';
  return text.replace(/\n *\* ?/g, '\n').trim();
}
