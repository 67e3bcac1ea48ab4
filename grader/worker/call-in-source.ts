import { existsSync, readFileSync } from 'node:fs';

import type { AnyNode, Function as FunctionNode, MemberExpression, Node, CallExpression } from 'acorn';

import { findLoop, nodesAround, parseCode } from '#grader/run/explain/find-loop';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { originalPlaces, toJavaScript } from '#harness/workers/loader/javascript';
import { SourceLines } from '#harness/workers/loader/source-lines';
import { decodeText } from '#kit/decode-text';
import { childrenOf } from '#harness/workers/loader/syntax-tree';

/** Facts from the source code about the call that a stack frame points to. */
export interface CallInSource {
  /** Whether the call's result is unused. If it is a promise, it is never awaited. */
  readonly isDropped: boolean;
  /** Whether the function returns the call's result. */
  readonly isReturned: boolean;
}

/**
 * Finds the call that a frame of a stack names in the code of a solution.
 *
 * @returns `undefined` if the frame names no call of the file
 */
export function callInSource({ file, line, column }: PrintedFrame): CallInSource | undefined {
  const parsed = parsedFile(file);
  if (parsed === undefined || column === undefined) return undefined;
  const { tree, nodes, original } = parsed;
  const place = nodes
    .filter((node) => node.type === 'CallExpression')
    .map(placeOf)
    .find((candidate) => {
      const found = original(candidate);
      return found !== undefined && found.line === line && found.column === column - 1;
    });
  if (place === undefined) return undefined;
  const user = userOfResult(nodesAround(tree, place))?.type;
  return { isDropped: user === 'ExpressionStatement', isReturned: user === 'ReturnStatement' };
}

/** Facts from the source code about the function that a stack frame is in. */
export interface FunctionInSource {
  /** See `SourceLine.by`. The name in a stack can be that of the variable through which the function was called. */
  readonly name: string;
  /** Whether it has a name, is not inside another function, and the frame's line is its whole body. */
  readonly isOneLineHelper: boolean;
  /** Whether it is a generator with a `finally` block. That block runs only if the caller finishes the generator. */
  readonly cleansUpLater: boolean;
  /** The line, from 1, at which its loop around the frame's place begins; `undefined` if there is none. */
  readonly loopLine: number | undefined;
}

/** @returns `undefined` if the frame names no place in the code of the file */
export function functionInSource({ file, line, column }: PrintedFrame): FunctionInSource | undefined {
  const parsed = parsedFile(file);
  if (parsed === undefined || column === undefined) return undefined;
  const { tree, original, lines } = parsed;
  const isInLine = ({ loc }: Node): boolean => original(loc!.start)?.line === line;
  const place = nodeAt(parsed, line, column)?.loc!.start;
  if (place === undefined) return undefined;
  const functions = nodesAround(tree, place).filter(({ type }) => type.includes('Function')) as FunctionNode[];
  const { body, generator } = functions.at(-1) ?? {};
  const inside = body === undefined ? [] : nodesIn(body).slice(1);
  const name = lines.at(place)?.by ?? '';
  const loop = findLoop(tree, place);
  return {
    name,
    loopLine: loop && original(loop)?.line,
    isOneLineHelper: name !== '' && functions.length === 1 && inside.every(isInLine),
    cleansUpLater: generator === true && inside.some((node) => node.type === 'TryStatement' && node.finalizer),
  };
}

/** The place of a frame in the result of `toJavaScript`; `undefined` if the frame names no place in the code. */
export function offsetInCode({ file, line, column }: PrintedFrame): number | undefined {
  const parsed = parsedFile(file);
  return parsed === undefined || column === undefined ? undefined : nodeAt(parsed, line, column)?.start;
}

/** The last node that begins in this line of the source, at or before this column. Both count from 1. */
function nodeAt({ nodes, original }: ParsedFile, line: number, column: number): Node | undefined {
  return nodes.findLast(({ loc }) => {
    const place = original(loc!.start);
    return place?.line === line && place.column <= column - 1;
  });
}

/** A file of a solution, with the syntax tree of its compiled code. */
interface ParsedFile {
  readonly source: string;
  readonly tree: Node;
  readonly nodes: readonly AnyNode[];
  readonly original: ReturnType<typeof originalPlaces>;
  readonly lines: SourceLines;
}

/** The stacks of one failure have up to a hundred frames, but in only a few files. */
const parsedFiles = new Map<string, ParsedFile>();

/** The oldest files are evicted, because a worker of the zoo sees many solutions. */
const PARSED_FILES_MAX = 16;

/** A file is parsed again only if its text has changed. */
function parsedFile(file: string): ParsedFile | undefined {
  if (!/\.ts$/i.test(file) || !existsSync(file)) return undefined;
  const source = decodeText(readFileSync(file));
  const known = parsedFiles.get(file);
  if (known?.source === source) return known;
  const code = toJavaScript(file, source);
  const tree = parseCode(code);
  const lines = new SourceLines(file, code);
  const parsed = { source, tree, nodes: nodesIn(tree), original: originalPlaces(code), lines };
  parsedFiles.set(file, parsed);
  if (parsedFiles.size > PARSED_FILES_MAX) parsedFiles.delete(parsedFiles.keys().next().value!);
  return parsed;
}

/** A node and all nodes below it, in the order of the code. */
function nodesIn(node: Node): readonly AnyNode[] {
  return [node as AnyNode, ...childrenOf(node).flatMap(nodesIn)];
}

/**
 * Returns the source position that a stack frame reports for a call. For `storage.write(…)`, this is the position of
 * `write`.
 */
function placeOf({ callee }: CallExpression): CodePlace {
  return (callee.type === 'MemberExpression' ? (callee as MemberExpression).property : callee).loc!.start;
}

/**
 * The node that receives the result of a call.
 * @param around the syntax nodes that enclose the called function's name, the outermost first
 */
function userOfResult(around: readonly Node[]): Node | undefined {
  const call = around.findLastIndex(({ type }) => type === 'CallExpression');
  return around.slice(0, call).findLast(({ type }) => type !== 'UnaryExpression' && type !== 'ChainExpression');
}
