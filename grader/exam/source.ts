/** The files of a part, and their functions. */
import { basename, dirname, relative } from 'node:path';

import ts from 'typescript';

import type { PartFolders } from '#grader/worker/task';
import { findHelpers, sourceText } from '#harness/workers/loader/helper-files';
import { showPath } from '#harness/workers/loader/show-path';
import { filesBelow } from '#harness/workers/loader/similar-names';
import { PARTS, type Part } from '#kit/parts';
import { isOwnTest } from '#server/system/list-files';
import { withSlashes } from '#server/system/paths';

export interface Source {
  /** The absolute path. */
  readonly path: string;
  /** See `Listing.file`. */
  readonly file: string;
  /** The path as `TrialResult.lines` has it. */
  readonly shownPath: string;
  /** Its lines end with `\n`. */
  readonly text: string;
}

/** A named function that is not inside another one. */
export interface SourceFunction {
  readonly name: string;
  readonly node: ts.Node;
  /** The numbers of its first and last line. */
  readonly first: number;
  readonly last: number;
}

/** The files of a part and its helpers. Of a folder that parts share, those of the other parts are left out. */
export function sourcesOf(part: Part, folders: PartFolders): readonly Source[] {
  const folder = folders[part.folder]!;
  const ofOthers = PARTS.flatMap((other) =>
    other.folder === part.folder && other.name !== part.name ? (other.files ?? []) : [],
  );
  const own = filesBelow(folder).filter(
    (path) => /(?<!\.d)\.ts$/i.test(path) && !isOwnTest(path) && !ofOthers.includes(basename(path).toLowerCase()),
  );
  return [...own.toSorted(), ...[...findHelpers([folder]).values()].sort()].map((path) => ({
    path,
    file: withSlashes(relative(dirname(folder), path)),
    shownPath: showPath(path),
    text: sourceText(path).replace(/\r\n?/g, '\n'),
  }));
}

export function parse(text: string): ts.SourceFile {
  return ts.createSourceFile('source.ts', text, ts.ScriptTarget.Latest, true);
}

export function functionsIn(root: ts.Node): SourceFunction[] {
  const name = functionName(root);
  if (name !== undefined) return [{ name, node: root, first: firstLine(root), last: lastLine(root) }];
  const found: SourceFunction[] = [];
  ts.forEachChild(root, (child) => void found.push(...functionsIn(child)));
  return found;
}

function functionName(node: ts.Node): string | undefined {
  if (ts.isConstructorDeclaration(node)) return 'constructor';
  if (ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node) || ts.isAccessor(node))
    return node.body && node.name?.getText();
  const isNamed = ts.isVariableDeclaration(node) || ts.isPropertyDeclaration(node) || ts.isPropertyAssignment(node);
  return isNamed && ts.isFunctionLike(node.initializer) ? node.name.getText() : undefined;
}

export function firstLine(node: ts.Node): number {
  return node.getSourceFile().getLineAndCharacterOfPosition(node.getStart()).line + 1;
}

export function lastLine(node: ts.Node): number {
  return node.getSourceFile().getLineAndCharacterOfPosition(node.end).line + 1;
}

/** The lines of a file without its comments. Every line keeps its number. */
export function linesWithoutComments(tree: ts.SourceFile): string[] {
  let [text, end] = ['', 0];
  const visit = (node: ts.Node): void => {
    if (ts.isJSDoc(node)) return;
    const children = node.getChildren();
    if (children.length > 0) return children.forEach(visit);
    if (node.getStart() >= node.end) return;
    // Between two tokens there are only spaces and comments.
    const between = tree.text.slice(end, node.getStart());
    text += between.replace(/\/\/.*|\/\*[^]*?\*\//g, (comment) => comment.replace(/[^\n]/g, '')) + node.getText();
    end = node.end;
  };
  visit(tree);
  return text.split('\n').map((line) => line.trimEnd());
}
