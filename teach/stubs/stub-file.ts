import { Node, type SourceFile, type Statement, ts } from 'ts-morph';
import { docComment, isBlankLineBetween, isGiven } from './doc-comment';
import { type UnstubbableReference, unstubbable } from './errors';
import { parse } from './parse';
import { pruneImports } from './prune-imports';
import { declaredNames, references } from './references';
import { stubCallable } from './stub-callable';
import { stubClass } from './stub-class';

/**
 * The stub of one file of the reference: exported and public declarations with their doc comments, and bodies that only
 * throw.
 *
 * Each statement is added to the stub by its own rule. A statement without a rule is left out, so an unexpected shape
 * is missing in the stub and never leaks.
 *
 * @param part `lab2a`, which the errors of the stub name
 * @throws UnstubbableReference if no stub can be made that leaks nothing and has types
 */
export function stubFile(part: string, text: string): string {
  const reference = parse(text, 'reference');
  refuseSyntaxErrors(reference);
  const body = stubBody(reference, part);
  const draft = parse(body, 'draft');
  refuseDropped(reference, draft);
  const heading = [body.includes('NotImplemented(') ? guide(part) : givenGuide(part), ...fileHeader(reference)].join(
    '\n',
  );
  const imports = pruneImports(reference, draft).join('\n');
  return `${[heading, imports, body].filter((piece) => piece !== '').join('\n\n')}\n`;
}

/** After a syntax error, the parser can take a part of a body for a declaration, and the stub would show it. */
function refuseSyntaxErrors(reference: SourceFile): void {
  const [first] = reference.getProject().getProgram().getSyntacticDiagnostics(reference);
  if (first === undefined) return;
  const reason = ts.flattenDiagnosticMessageText(first.compilerObject.messageText, ' ');
  throw unstubbable(first.getLineNumber(), `syntax error: ${reason.replace(/\.$/, '')}`);
}

function guide(part: string): string {
  return (
    `// Part ${part}: write the functions that throw NotImplemented, then run \`npx typekv grade ${part}\`. ` +
    `\`npx typekv docs ${part}\` opens the lesson.`
  );
}

function givenGuide(part: string): string {
  return `// Part ${part}: this file has no function to write. \`npx typekv docs ${part}\` opens the lesson.`;
}

/** The statements of the stub. A file with only private declarations must still be a module. */
function stubBody(reference: SourceFile, part: string): string {
  let body = '';
  let before: Statement | undefined;
  for (const statement of reference.getStatements()) {
    const stub = stubStatement(statement, part);
    if (stub === undefined) continue;
    const doc = docComment(statement);
    body += `${separator(before)}${doc === undefined ? '' : `${doc}\n`}${stub}`;
    before = statement;
  }
  return body || 'export {};';
}

/** A blank line separates two statements, but not overloads of one function. */
function separator(before: Statement | undefined): string {
  if (before === undefined) return '';
  return Node.isFunctionDeclaration(before) && before.isOverload() ? '\n' : '\n\n';
}

function stubStatement(statement: Statement, part: string): string | undefined {
  if (Node.isImportDeclaration(statement)) return undefined;
  if (isGiven(statement)) return statement.getText();
  if (Node.isExportDeclaration(statement) || Node.isExportAssignment(statement)) return reExport(statement);
  if (!Node.isExportable(statement) || !statement.isExported()) return undefined;
  if (statement.isDefaultExport()) throw badForm(statement);
  if (Node.isFunctionDeclaration(statement)) return stubCallable(statement, `${part}: ${statement.getName()}`);
  if (Node.isClassDeclaration(statement)) return stubClass(statement, part);
  if (Node.isModuleDeclaration(statement)) throw badForm(statement);
  const isType =
    Node.isInterfaceDeclaration(statement) ||
    Node.isTypeAliasDeclaration(statement) ||
    Node.isEnumDeclaration(statement);
  return isType ? statement.getText() : undefined;
}

/** The text of a re-export. `export {}` is dropped, because it is added again if the stub needs it. */
function reExport(statement: Statement): string | undefined {
  if (!Node.isExportDeclaration(statement)) throw badForm(statement);
  if (statement.hasModuleSpecifier()) return statement.getText();
  if (statement.getNamedExports().length > 0) throw badForm(statement);
  return undefined;
}

function badForm(statement: Statement): UnstubbableReference {
  const advice = 'export at the declaration (`export function …`, `export class …`)';
  return unstubbable(statement, advice);
}

/** Throws if a signature names a type that was left out of the stub. */
function refuseDropped(reference: SourceFile, draft: SourceFile): void {
  const kept = declaredNames(draft);
  const dropped = topLevelNames(reference).filter(([name]) => !kept.has(name));
  const used = references(draft);
  const missing = dropped.find(([name]) => used.has(name));
  if (missing !== undefined) {
    const [name, declaration] = missing;
    throw unstubbable(
      declaration,
      `the stub uses ${name}, which is private: export it, or tag it @given. To keep it private, use another type in ` +
        'what is exported: an exported interface with only the members that the tests need, unknown, or a plain Node',
    );
  }
}

function topLevelNames(file: SourceFile): [name: string, declaration: Node][] {
  return file.getStatements().flatMap((statement): [string, Node][] => {
    if (Node.isVariableStatement(statement))
      return statement.getDeclarations().map((declaration) => [declaration.getName(), declaration]);
    return Node.hasName(statement) ? [[statement.getName(), statement]] : [];
  });
}

/** The comments at the top of a file that are about the file, not about its first declaration. */
function fileHeader(file: SourceFile): string[] {
  const text = file.getFullText();
  const comments = ts.getLeadingCommentRanges(text, 0) ?? [];
  return comments.slice(0, headerLength(file, comments)).map((comment) => text.slice(comment.pos, comment.end));
}

function headerLength(file: SourceFile, comments: readonly ts.CommentRange[]): number {
  const first = file.getStatements()[0];
  if (first === undefined || Node.isImportDeclaration(first)) return comments.length;
  const nextStart = (index: number) => comments[index + 1]?.pos ?? first.getStart();
  const isAbout = (comment: ts.CommentRange, index: number) =>
    isBlankLineBetween(file.getFullText(), comment.end, nextStart(index));
  return comments.findLastIndex(isAbout) + 1;
}
