/** Rewrites a compiled file of the solution, so that its calls can be checked. Every line keeps its number. */
import { type AnyNode, type Program, parse } from 'acorn';

import { type Wrapper, findWaitWrappers } from '#grader/diagnosis/waits/instrument-waits';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { type Insertion, childrenOf, withInsertions } from '#harness/workers/loader/syntax-tree';

import { isFunction } from './solution-calls';

/** The name under which instrumented code finds its `Hooks`. */
export const HOOKS = '__contracts';

export interface Hooks {
  /** Returns the function that replaces the top-level function `name`. */
  checked(name: string, original: unknown): unknown;
  /** Returns the object from which a member is read instead of `target`. The result is used for nothing else. */
  member(target: unknown, line: number, column: number): unknown;
  /** With `countsCalls`, each function calls this first. See `SolutionCall.offset`. */
  started(offset: number): void;
}

export interface InstrumentOptions {
  /** Whether to find the `SolutionCall` that breaks a clause. Default: false. */
  readonly countsCalls?: boolean;
  /** Whether the code also calls the `WaitHooks`. Default: false. */
  readonly recordsWaits?: boolean;
}

/** The call of `Hooks.started` in the text of the function at `offset`. */
export function startHook(offset: number): string {
  return `${HOOKS}.started(${offset})`;
}

/**
 * Objects of the given code are frozen, and it compares some of them by identity. So they cannot be patched or replaced
 * to see the calls of their methods. Instead, each member expression of the solution passes through `Hooks.member`.
 *
 * @param code the result of `toJavaScript`
 * @param names the functions that have a contract
 */
export function instrument(code: string, names: readonly string[], options: InstrumentOptions = {}): string {
  const { countsCalls, recordsWaits = false } = options;
  const program = parse(code, { ecmaVersion: 'latest', locations: true });
  const insertions: Insertion[] = [];
  const constants = new Map(names.flatMap((name) => initializerOf(program, name) ?? []));
  const ofWaits = recordsWaits ? findWaitWrappers(program) : undefined;
  const visit = (node: AnyNode, parent: AnyNode): void => {
    const own = constants.has(node) ? checkedHook(constants.get(node)!) : memberHook(node, parent);
    const wrappers = [own, ofWaits?.get(node)].filter((wrapper) => wrapper !== undefined);
    const isCounted = countsCalls === true && isFunction(parent) && parent.body === node;
    const isBlock = node.type === 'BlockStatement';
    if (isCounted && isBlock) insertions.push({ at: node.start + 1, text: `${startHook(parent.start)};` });
    if (isCounted && !isBlock) insertions.push({ at: node.start, text: `(${startHook(parent.start)},` });
    for (const [before] of wrappers) insertions.push({ at: node.start, text: before });
    for (const child of childrenOf(node)) visit(child, node);
    for (const [, after] of wrappers.toReversed()) insertions.push({ at: node.end, text: after });
    if (isCounted && !isBlock) insertions.push({ at: node.end, text: ')' });
  };
  for (const node of program.body) visit(node, program);
  // Function declarations are hoisted, so they can be replaced before the first statement.
  const declared = names.filter((name) =>
    program.body.some((node) => node.type === 'FunctionDeclaration' && node.id.name === name),
  );
  return (
    declared.map((name) => `${name}=${HOOKS}.checked('${name}',${name});`).join('') + withInsertions(code, insertions)
  );
}

/** Finds the value in `const name = value`. */
function initializerOf({ body }: Program, name: string): [[AnyNode, string]] | undefined {
  const declarators = body.flatMap((node) => (node.type === 'VariableDeclaration' ? node.declarations : []));
  const init = declarators.find(({ id }) => id.type === 'Identifier' && id.name === name)?.init;
  return init ? [[init, name]] : undefined;
}

function checkedHook(name: string): Wrapper {
  return [`${HOOKS}.checked('${name}',`, ')'];
}

/** The texts to put around `node`, if `parent` reads members of it. */
function memberHook(node: AnyNode, parent: AnyNode): Wrapper | undefined {
  const isMember = parent.type === 'MemberExpression' && parent.object === node;
  const isDestructured =
    parent.type === 'VariableDeclarator' && parent.init === node && parent.id.type === 'ObjectPattern';
  if (isMember && (node.type === 'Super' || parent.property.type === 'PrivateIdentifier')) return undefined;
  if (!isMember && !isDestructured) return undefined;
  const { line, column }: CodePlace = (isMember ? parent.property : parent).loc!.start;
  // The parentheses end an optional chain, so the chain is continued after them: `hook(a?.b)?.c`.
  const continued = isMember && !parent.optional && isOptional(node) ? (parent.computed ? '?.' : '?') : '';
  return [` (${HOOKS}.member((`, `),${line},${column}))${continued}`];
}

function isOptional(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || isOptional(node.object);
  return node.type === 'CallExpression' && (node.optional || isOptional(node.callee));
}
