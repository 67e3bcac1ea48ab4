import { existsSync, readFileSync } from 'node:fs';

import type { MemberExpression, Node, CallExpression } from 'acorn';

import { findLoop, nodesAround, parseCode } from '#grader/run/explain/find-loop';
import { parseStackFrame } from '#harness/trace/stack-frame';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { originalPlaces, toJavaScript } from '#harness/workers/loader/javascript';
import { decodeText } from '#kit/decode-text';
import { childrenOf } from '#harness/workers/loader/syntax-tree';

/** Facts from the source code about the call that a stack frame points to. */
export interface CallInSource {
  readonly file: string;
  /** Whether the call's result is unused. If it is a promise, it is never awaited. */
  readonly isDropped: boolean;
  /** The line, from 1, at which the loop around the call begins; `undefined` if there is none. */
  readonly loopLine: number | undefined;
}

/**
 * Finds the call that a frame of a stack names in the code of a solution.
 *
 * @returns `undefined` if the frame names no call of the file
 */
export function callInSource(frame: string): CallInSource | undefined {
  const { file, line, column } = parseStackFrame(frame) ?? {};
  if (file === undefined || column === undefined || !/\.ts$/i.test(file) || !existsSync(file)) return undefined;
  const code = toJavaScript(file, decodeText(readFileSync(file)));
  const original = originalPlaces(code);
  const place = callsIn(parseCode(code))
    .map(placeOf)
    .find((candidate) => {
      const found = original(candidate);
      return found !== undefined && found.line === line && found.column === column - 1;
    });
  if (place === undefined) return undefined;
  const loop = findLoop(code, place);
  return { file, isDropped: isDropped(nodesAround(code, place)), loopLine: loop && original(loop)?.line };
}

function callsIn(node: Node): readonly CallExpression[] {
  const inner = childrenOf(node).flatMap(callsIn);
  return node.type === 'CallExpression' ? [node as CallExpression, ...inner] : inner;
}

/**
 * Returns the source position that a stack frame reports for a call. For `storage.write(…)`, this is the position of
 * `write`.
 */
function placeOf({ callee }: CallExpression): CodePlace {
  return (callee.type === 'MemberExpression' ? (callee as MemberExpression).property : callee).loc!.start;
}

/**
 * Whether the result of a call is unused.
 * @param around the syntax nodes that enclose the called function's name, the outermost first
 */
function isDropped(around: readonly Node[]): boolean {
  const call = around.findLastIndex(({ type }) => type === 'CallExpression');
  const user = around.slice(0, call).findLast(({ type }) => type !== 'UnaryExpression' && type !== 'ChainExpression');
  return user?.type === 'ExpressionStatement';
}
