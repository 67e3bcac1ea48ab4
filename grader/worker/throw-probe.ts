/** Adds a probe to the statement that threw, so that a debugger can stop at one of its many executions. */
import { type SourceMapSegment, decode, encode } from '@jridgewell/sourcemap-codec';
import { type AnyNode, type VariableDeclarator, getLineInfo, parse } from 'acorn';

import { type Insertion, childrenOf, withInsertions } from '#harness/workers/loader/syntax-tree';

/** The name under which the changed code expects its `ThrowProbe`. */
export const PROBE = '__probe';

/** Where a debugger stops. A run is deterministic, so it is the same moment in each repetition. */
export interface ThrowStop {
  /** The absolute path of the file. */
  readonly file: string;
  /** The place of the error in the result of `toJavaScript`. */
  readonly offset: number;
  /**
   * `error` is when an error leaves the statement. `start` is before the statement runs. It is for a statement that
   * passes a promise on, and so has ended when the promise rejects, and for a declaration that cannot be in a `try`.
   */
  readonly at: 'error' | 'start';
  /** Counts these moments in all stores, from 1. */
  readonly number: number;
}

export class ThrowProbe {
  starts = 0;
  readonly errors: unknown[] = [];
  /** Carries the variables of a declaration out of the `try` block. */
  values: readonly unknown[] = [];
  private isDue = false;

  constructor(private readonly stop?: ThrowStop) {}

  /** @returns whether the debugger stops now */
  start(): boolean {
    return ++this.starts === this.stop?.number && this.stop.at === 'start';
  }

  fail(error: unknown): void {
    this.isDue = this.errors.push(error) === this.stop?.number && this.stop.at === 'error';
  }

  /** @returns whether the debugger stops now */
  end(): boolean {
    const { isDue } = this;
    this.isDue = false;
    return isDue;
  }
}

const START = `if(${PROBE}.start())debugger;`;
const BEFORE = `try{${START}`;

/** The stop is in `finally`, because in `catch` an editor would show only the scope of the error. */
const AFTER = `}catch(error){${PROBE}.fail(error);throw error}finally{if(${PROBE}.end())debugger}`;

/**
 * Surrounds the innermost statement at `offset` with calls of a `ThrowProbe`. The code stays as it is if there is no
 * statement, as in the default value of a parameter.
 * @param code the result of `toJavaScript`
 */
export function withThrowProbe(code: string, offset: number): string {
  const around: AnyNode[] = [parse(code, { ecmaVersion: 'latest', preserveParens: true })];
  // The loop also visits the nodes that it adds.
  for (const node of around) {
    const child = childrenOf(node).find(({ start, end }) => start <= offset && offset < end);
    if (child !== undefined) around.push(child);
  }
  return withMappedInsertions(code, probeInsertions(around, offset), offset);
}

/** @param around the nodes around the place of the error, the outermost first */
function probeInsertions(around: readonly AnyNode[], offset: number): Insertion[] {
  const [node, parent] = [around.at(-1), around.at(-2)];
  if (node === undefined || parent === undefined) return [];
  const surround = (before: string, after: string): Insertion[] => [
    { at: node.start, text: before },
    { at: node.end, text: after },
  ];
  if (parent.type.includes('Function')) {
    const isExpressionBody = 'body' in parent && parent.body === node && node.type !== 'BlockStatement';
    return isExpressionBody ? surround(`{${BEFORE}return `, `${AFTER}}`) : [];
  }
  // A label must stay next to its loop, and the head of a loop cannot have a `try`.
  if (node.type.endsWith('Statement') && node.type !== 'BlockStatement' && parent.type !== 'LabeledStatement')
    return surround(BEFORE, AFTER);
  if (node.type !== 'VariableDeclaration' || parent.type.startsWith('For'))
    return probeInsertions(around.slice(0, -1), offset);
  if (node.kind === 'var') return surround(BEFORE, AFTER);
  const declarator = node.declarations.findLast(({ start }) => start <= offset) ?? node.declarations[0]!;
  return declaratorInsertions(declarator, node.kind);
}

/**
 * A `try` block would hide the variables that it declares. So it declares copies with other names, which no closure
 * can capture. `let a = f()` becomes `let {} = 0; try { let copy = f() } …; let [a] = values`.
 */
function declaratorInsertions({ id, init, start, end }: VariableDeclarator, kind: string): Insertion[] {
  // Code in a pattern may read its earlier variables, and a class or function is named after its variable.
  if (hasCode(id) || /Class|Function/.test(init?.type ?? '')) return [{ at: start, text: `{}=0;${START}${kind} ` }];
  const variables = declaredVariables(id);
  const names = variables.map(({ name }) => name);
  const copies = names.map((name) => name + PROBE);
  return [
    { at: start, text: `{}=0;${BEFORE}${kind} ` },
    ...variables.map(({ name, at, isShorthand }) => ({ at, text: isShorthand ? `:${name}${PROBE}` : PROBE })),
    { at: end, text: `;${PROBE}.values=[${copies.join()}]${AFTER}${kind} [${names.join()}]=${PROBE}.values` },
  ];
}

function hasCode(pattern: AnyNode): boolean {
  if (pattern.type === 'Property' && pattern.computed) return true;
  if (pattern.type === 'AssignmentPattern' && pattern.right.type !== 'Literal') return true;
  return childrenOf(pattern).some(hasCode);
}

/** @returns each name with the offset of its end, and whether it is also a key, as in `{ name }` */
function declaredVariables(
  pattern: AnyNode,
  isShorthand = false,
): { name: string; at: number; isShorthand: boolean }[] {
  if (pattern.type === 'Identifier') return [{ name: pattern.name, at: pattern.end, isShorthand }];
  if (pattern.type === 'Property') return declaredVariables(pattern.value, pattern.shorthand);
  return childrenOf(pattern).flatMap((child) => declaredVariables(child, isShorthand));
}

/**
 * Inserts texts without line breaks, and adapts the inline source map. The texts map to the source of `offset`, so the
 * debugger shows the line of the error even if the statement has several lines.
 */
function withMappedInsertions(code: string, insertions: readonly Insertion[], offset: number): string {
  const mapStart = code.lastIndexOf(',') + 1;
  const map = JSON.parse(Buffer.from(code.slice(mapStart), 'base64').toString()) as { mappings: string };
  const lines = decode(map.mappings);
  const error = getLineInfo(code, offset);
  const target = lines[error.line - 1]?.findLast(([column]) => column <= error.column);
  if (target === undefined) return code;
  const moved = ([, ...source]: SourceMapSegment, column: number) => [column, ...source] as SourceMapSegment;
  // The last text comes first, so that it does not move the places of the others.
  for (const { at, text } of insertions.toReversed()) {
    const { line, column } = getLineInfo(code, at);
    const segments = lines[line - 1] ?? [];
    lines[line - 1] = [
      ...segments.filter(([start]) => start < column),
      moved(target, column),
      ...segments.filter(([start]) => start >= column).map((segment) => moved(segment, segment[0] + text.length)),
    ];
  }
  const changed = JSON.stringify({ ...map, mappings: encode(Array.from(lines, (segments) => segments ?? [])) });
  return withInsertions(code.slice(0, mapStart), insertions) + Buffer.from(changed).toString('base64');
}
