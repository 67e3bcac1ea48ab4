/** Instruments compiled code, so that it reports each call of a function and each iteration of a loop. */
import type { AnyNode, BlockStatement } from 'acorn';

import { LOOPS, parseCode } from '#grader/run/explain/find-loop';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { type Insertion, childrenOf, withInsertions } from '#harness/workers/loader/syntax-tree';

/**
 * Counts one step, and returns the work so far. A loop passes the number of its iteration, and the work at its start.
 */
export type Step = (iteration?: number, workAtStart?: number) => number;

/** The name under which instrumented code finds its `Step`. */
export const STEP = 'typekvStep';

const LOOP_START = `{let typekvIteration=0,typekvStart=${STEP}();`;
/**
 * An iteration counts this many times if its loop has no counter, and calls something. Such a loop is most likely to be
 * endless, and the work of a built-in function cannot be counted.
 */
const OPEN_LOOP_WEIGHT = 10;

/** Inserts the calls of `STEP`. Line numbers are preserved. */
export function withSteps(code: string): string {
  return withInsertions(code, insertionsInto(code));
}

/** Maps a place in the result of `withSteps` to its place in `code`. */
export function placeWithoutSteps(code: string, { line, column }: CodePlace): CodePlace {
  const lineStart = code.split('\n', line - 1).join('\n').length + Math.min(line - 1, 1);
  for (const { at, text } of insertionsInto(code).toSorted((left, right) => left.at - right.at)) {
    const start = at - lineStart;
    if (start >= 0 && start < column) column = Math.max(start, column - text.length);
  }
  return { line, column };
}

function insertionsInto(code: string): readonly Insertion[] {
  const insertions: Insertion[] = [];
  const visit = (node: AnyNode, parent: AnyNode | undefined): void => {
    const wrappers = parent === undefined ? [] : wrappersOf(node, parent);
    for (const [before] of wrappers) insertions.push({ at: node.start, text: before });
    if (node.type === 'BlockStatement' && isFunction(parent!)) insertions.push(stepOfFunction(node));
    for (const child of childrenOf(node)) visit(child, node);
    for (const [, after] of wrappers.toReversed()) insertions.push({ at: node.end, text: after });
  };
  visit(parseCode(code) as AnyNode, undefined);
  return insertions;
}

/** The texts to put around a node, the outermost first. */
function wrappersOf(node: AnyNode, parent: AnyNode): (readonly [before: string, after: string])[] {
  const wrappers: [string, string][] = [];
  const isBody = 'body' in parent && parent.body === node;
  if (isBody && LOOPS.test(parent.type))
    wrappers.push([`{${STEP}(typekvIteration+=${weightOf(parent)},typekvStart);`, '}']);
  if (isBody && isFunction(parent) && node.type !== 'BlockStatement') wrappers.push([`(${STEP}(),`, ')']);
  // `continue` needs its label directly before the loop.
  if (isLoop(node) && parent.type !== 'LabeledStatement') wrappers.push([LOOP_START, '}']);
  return wrappers;
}

function weightOf(loop: AnyNode): number {
  const isOpen = loop.type.includes('While') || (loop.type === 'ForStatement' && !loop.update);
  return isOpen && hasCall(loop) ? OPEN_LOOP_WEIGHT : 1;
}

function hasCall(node: AnyNode): boolean {
  return /^(?:Call|New|Spread)/.test(node.type) || childrenOf(node).some(hasCall);
}

/** The step comes after `'use strict'`, which has an effect only at the start of a function. */
function stepOfFunction({ start, body }: BlockStatement): Insertion {
  const directive = body.findLast((statement) => 'directive' in statement);
  return { at: directive?.end ?? start + 1, text: `;${STEP}();` };
}

function isLoop(node: AnyNode): boolean {
  return node.type === 'LabeledStatement' ? isLoop(node.body) : LOOPS.test(node.type);
}

function isFunction({ type }: AnyNode): boolean {
  return type.includes('Function');
}
