/** Finds a file or a function of the assignment that the student has deleted, and writes its stub again. */
import { existsSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import * as ts from 'typescript';

import type { Stubs } from '#cli/pack/stub-texts';
import { IMPORTS, type Piece, identifiersIn, piecesOf } from '#cli/project/merge/pieces';
import { bytesToSave } from '#cli/project/own-text';
import { readUserText } from '#grader/user-text';
import type { PartFolders } from '#grader/worker/task';
import type { Cause } from '#harness/verdict/cause';
import { findFile } from '#harness/workers/loader/find-file';
import { sourceText } from '#harness/workers/loader/helper-files';
import { showPath } from '#harness/workers/loader/show-path';
import { decodeText } from '#kit/decode-text';
import { rewriteFile } from '#server/system/files';
import { makeFolder } from '#server/system/make-folder';

import { isMissedName } from './missed-name';

export interface DeletedStub {
  /** Says what is missing: `labs/lab1/raw-api.ts has no rawScan.` */
  readonly message: string;
  /** Only adds text, also if the student has saved the file since. @throws UsageError if that is not possible */
  restore(): void;
}

/**
 * Code counts as deleted only if the failing test has missed it: a solution may lack files that nothing imports.
 * @param folders the student's folders that the failing test loads
 */
export function findDeletedStub(stubs: Stubs, folders: PartFolders, cause: Cause | undefined): DeletedStub | undefined {
  if (!isMissedName(cause)) return undefined;
  const files = [...stubs].flatMap(([path, stub]) => {
    const [, part = '', ...name] = path.split('/');
    return Object.hasOwn(folders, part)
      ? { path, file: join(folders[part]!, ...name), folder: folders[part]!, stub }
      : [];
  });
  const absent = files.filter(({ folder, file }) => findFile(folder, file) === undefined);
  const missed = absent.find(
    ({ path }) => cause.kind === 'missing file' && path === `labs/${cause.folder}/${cause.name}`,
  );
  if (missed !== undefined) {
    const deleted = absent.filter(({ folder }) => folder === missed.folder);
    const others = deleted.length === 1 ? 'is' : `and ${deleted.length - 1} more are`;
    return {
      message: `${showPath(missed.file)} ${others} missing. If git has your work, get it from there.`,
      restore: () => deleted.forEach(({ file, stub }) => createFile(file, stub)),
    };
  }
  for (const { file, stub } of files.filter((each) => existsSync(each.file))) {
    const name = piecesOf(stub)?.find((piece) => isMissed(piece, cause))?.name;
    if (name === undefined || withStub(sourceText(file), stub, name) === undefined) continue;
    return { message: `${showPath(file)} has no ${name}.`, restore: () => addStub(file, stub, name) };
  }
  return undefined;
}

function isMissed({ name }: Piece, cause: Cause): boolean {
  if (cause.kind === 'missing file') return false;
  return (cause.kind === 'missing function' ? name.split('.').at(-1) : name) === cause.name;
}

function createFile(file: string, text: string): void {
  makeFolder(dirname(file));
  if (!existsSync(file)) writeFileSync(file, text, { flag: 'wx' });
}

function addStub(file: string, stub: string, name: string): void {
  const text = withStub(readUserText(file, showPath(file), decodeText), stub, name);
  if (text !== undefined) rewriteFile(file, bytesToSave(file, text, showPath(file)));
}

/**
 * Adds the stub of a function, a method or a class to a student's file, with the imports that it needs.
 * @returns `undefined` if the file has this declaration, or has a syntax error
 */
function withStub(own: string, stub: string, name: string): string | undefined {
  const pieces = piecesOf(own);
  if (pieces === undefined || pieces.some((piece) => piece.name === name)) return undefined;
  const end = `the end of ${name.includes('.') ? name.split('.')[0]! : 'the file'}`;
  const endAt = pieces.findIndex((piece) => piece.name === end);
  if (endAt < 0) return undefined;
  const added = piecesOf(stub)!
    .filter((piece) => piece.name === name || piece.name.startsWith(`${name}.`) || piece.name === `the end of ${name}`)
    .map(({ comment, code }) => comment + code)
    .join('');
  const text = insertAfter(own, pieces.slice(0, endAt), added);
  const imports = missingImports(stub, identifiersIn(added), identifiersIn(own)).join('\n');
  if (imports === '') return text;
  if (pieces[0]!.name === IMPORTS) return insertAfter(text, pieces.slice(0, 1), `\n${imports}`);
  return `${imports}\n${text}`;
}

/** Inserts code after the first pieces of a text, and after the comments in their last line. */
function insertAfter(text: string, first: readonly Piece[], added: string): string {
  const end = first.reduce((sum, { comment, code }) => sum + comment.length + code.length, 0);
  const at = ts.getTrailingCommentRanges(text, end)?.at(-1)?.end ?? end;
  return text.slice(0, at) + added + text.slice(at);
}

/** An import for each name of the stub's imports that is `needed`, and that the student's file does not have. */
function missingImports(stub: string, needed: ReadonlySet<string>, own: ReadonlySet<string>): readonly string[] {
  const file = ts.createSourceFile('stub.ts', stub, ts.ScriptTarget.ES2022, true);
  return file.statements.filter(ts.isImportDeclaration).flatMap(({ importClause, moduleSpecifier }) => {
    const names = importClause?.namedBindings;
    const keyword = importClause?.phaseModifier === ts.SyntaxKind.TypeKeyword ? 'import type' : 'import';
    return (names !== undefined && ts.isNamedImports(names) ? names.elements : [])
      .filter(({ name }) => needed.has(name.text) && !own.has(name.text))
      .map((element) => `${keyword} { ${element.getText()} } from ${moduleSpecifier.getText()};`);
  });
}
