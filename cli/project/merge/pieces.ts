import * as ts from 'typescript';

/**
 * A declaration of a file, or the text between declarations. Concatenating the comment and code of all pieces gives the
 * file.
 */
export interface Piece {
  /** Identifies the piece: `rawGet`, `StandaloneStorage.write`, `imports`. */
  readonly name: string;
  /** Everything before the code: comments and empty lines. */
  readonly comment: string;
  readonly code: string;
  /** For a function or method: the code before its body. */
  readonly signature?: string;
}

/** The piece with all imports at the beginning of a file. */
export const IMPORTS = 'imports';

/** @returns `undefined` if the text is not valid TypeScript */
export function piecesOf(source: string): readonly Piece[] | undefined {
  const file = ts.createSourceFile('file.ts', source, ts.ScriptTarget.ES2022, true);
  // The field is not in the public types of the compiler.
  if ((file as unknown as { parseDiagnostics: readonly unknown[] }).parseDiagnostics.length > 0) return undefined;
  const firstOther = file.statements.findIndex((statement) => !ts.isImportDeclaration(statement));
  const imports = file.statements.slice(0, firstOther < 0 ? undefined : firstOther);
  const others = file.statements.slice(imports.length);
  const begin = imports[0]?.getStart(file) ?? 0;
  const end = imports.at(-1)?.end ?? 0;
  const pieces = [
    ...(imports.length === 0
      ? []
      : [{ name: IMPORTS, comment: source.slice(0, begin), code: source.slice(begin, end) }]),
    ...others.flatMap((statement) =>
      ts.isClassDeclaration(statement) || ts.isInterfaceDeclaration(statement)
        ? piecesOfMembers(statement, file)
        : [pieceOf(statement, '', file)],
    ),
    { name: 'the end of the file', comment: source.slice(file.statements.at(-1)?.end ?? 0), code: '' },
  ];
  return withUniqueNames(pieces);
}

/** Splits a class or an interface into pieces: its header, each member, and its closing brace. */
function piecesOfMembers(node: ts.ClassDeclaration | ts.InterfaceDeclaration, file: ts.SourceFile): readonly Piece[] {
  const name = node.name?.text ?? 'default';
  const text = file.text;
  const begin = node.getStart(file);
  const lastEnd = node.members.at(-1)?.end ?? node.members.pos;
  return [
    { name, comment: text.slice(node.pos, begin), code: text.slice(begin, node.members.pos) },
    ...node.members.map((member) => pieceOf(member, `${name}.`, file)),
    { name: `the end of ${name}`, comment: text.slice(lastEnd, node.end - 1), code: '}' },
  ];
}

function pieceOf(node: ts.Node, owner: string, file: ts.SourceFile): Piece {
  const begin = node.getStart(file);
  const piece = {
    name: `${owner}${nameOf(node, file)}`,
    comment: file.text.slice(node.pos, begin),
    code: file.text.slice(begin, node.end),
  };
  const body = ts.isFunctionLike(node) && 'body' in node ? node.body : undefined;
  return body === undefined ? piece : { ...piece, signature: file.text.slice(begin, body.getStart(file)) };
}

function nameOf(node: ts.Node, file: ts.SourceFile): string {
  if (ts.isConstructorDeclaration(node)) return 'constructor';
  if (ts.isVariableStatement(node)) return node.declarationList.declarations[0]!.name.getText(file);
  const { name } = node as { readonly name?: ts.Node };
  return name?.getText(file) ?? node.getText(file);
}

/** Makes the names unique: overloads, and the getter and setter of a field, share a name. */
function withUniqueNames(pieces: readonly Piece[]): readonly Piece[] {
  const counts = new Map<string, number>();
  return pieces.map((piece) => {
    const count = (counts.get(piece.name) ?? 0) + 1;
    counts.set(piece.name, count);
    return count === 1 ? piece : { ...piece, name: `${piece.name} (${count})` };
  });
}

/** The names that occur in a text. Comments do not count. */
export function identifiersIn(source: string): ReadonlySet<string> {
  const names = new Set<string>();
  const visit = (node: ts.Node): void => {
    if (ts.isIdentifier(node)) names.add(node.text);
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile('file.ts', source, ts.ScriptTarget.ES2022, true));
  return names;
}
