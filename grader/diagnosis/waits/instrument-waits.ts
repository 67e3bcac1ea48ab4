/** Finds the places at which a compiled file of the solution waits or creates a promise, and adds hooks to them. */
import type { AnyNode, Function as FunctionNode } from 'acorn';

import { isFunction } from '#grader/diagnosis/contracts/solution-calls';
import { mapParents } from '#harness/workers/loader/syntax-tree';

/** The name under which instrumented code finds its `WaitHooks`. Each instance of a module has its own. */
export const WAIT_HOOKS = '__waits';

/** `line` and `column` are a place in the compiled code. */
export interface WaitHooks {
  /** Is called before the operand of an `await` is evaluated. It returns the first argument of `awaited`. */
  begin(): number;
  /** Gets the operand, and returns it. An asynchronous function also waits for the value that it returns. */
  awaited(begun: number, operand: unknown, line: number, column: number): unknown;
  /**
   * Returns the class that replaces `Promise` in `new Promise` and in `Promise.withResolvers`.
   * @param keepsResolvers false if the code shows that nothing can call `resolve` or `reject` later
   */
  promiseClass(original: unknown, keepsResolvers: boolean, line: number, column: number): unknown;
}

/** The texts to put around a node. */
export type Wrapper = readonly [before: string, after: string];

/** The wrappers of the nodes of a program. */
export function findWaitWrappers(program: AnyNode): ReadonlyMap<AnyNode, Wrapper> {
  const parents = mapParents(program);
  const wrappers = new Map<AnyNode, Wrapper>();
  for (const [node, parent] of parents) {
    if (parent === undefined) continue;
    const { line, column } = (isFunction(parent) ? node : parent).loc!.start;
    const keeps = keepsResolvers(node, parents);
    if (keeps !== undefined) wrappers.set(node, [` (${WAIT_HOOKS}.promiseClass(`, `,${keeps},${line},${column}))`]);
    else if (isAwaited(node, parents))
      wrappers.set(node, [` ${WAIT_HOOKS}.awaited(${WAIT_HOOKS}.begin(),(`, `),${line},${column})`]);
  }
  return wrappers;
}

type Parents = ReadonlyMap<AnyNode, AnyNode | undefined>;

function isAwaited(node: AnyNode, parents: Parents): boolean {
  const parent = parents.get(node)!;
  if (parent.type === 'AwaitExpression') return true;
  const isShortBody = parent.type === 'ArrowFunctionExpression' && parent.expression && parent.body === node;
  return (isShortBody || parent.type === 'ReturnStatement') && functionAround(node, parents)?.async === true;
}

function functionAround(node: AnyNode, parents: Parents): FunctionNode | undefined {
  const parent = parents.get(node);
  return parent === undefined || isFunction(parent) ? parent : functionAround(parent, parents);
}

/** See `WaitHooks.promiseClass`. `undefined` unless the node is the name `Promise`, and creates a promise. */
function keepsResolvers(node: AnyNode, parents: Parents): boolean | undefined {
  if (!isName(node, 'Promise')) return undefined;
  const parent = parents.get(node)!;
  if (parent.type === 'NewExpression' && parent.callee === node) return executorKeepsResolvers(parent.arguments[0]);
  if (!isMember(parent, 'withResolvers')) return undefined;
  const call = parents.get(parent)!;
  if (call.type !== 'CallExpression' || call.callee !== parent) return undefined;
  const user = parents.get(call)!;
  if (user.type !== 'VariableDeclarator' || user.id.type !== 'ObjectPattern') return !isMember(user, 'promise');
  return !user.id.properties.every((each) => each.type === 'Property' && !each.computed && isName(each.key, 'promise'));
}

/** An executor that only calls its parameters itself has had its last chance when it returns. */
function executorKeepsResolvers(executor: AnyNode | undefined): boolean {
  if (executor === undefined || !isFunction(executor)) return true;
  const names = executor.params.flatMap((parameter) => (parameter.type === 'Identifier' ? [parameter.name] : []));
  if (names.length < executor.params.length) return true;
  const parents = mapParents(executor.body);
  const isCalledAtOnce = (use: AnyNode): boolean => {
    const parent = parents.get(use);
    const isCalled = parent?.type === 'CallExpression' && parent.callee === use;
    return isCalled && !executor.async && functionAround(use, parents) === undefined;
  };
  const uses = [...parents.keys()].filter((node) => [...names, 'arguments'].some((name) => isName(node, name)));
  return !uses.every(isCalledAtOnce);
}

function isName(node: AnyNode, name: string): boolean {
  return node.type === 'Identifier' && node.name === name;
}

function isMember(node: AnyNode, name: string): boolean {
  return node.type === 'MemberExpression' && !node.computed && isName(node.property, name);
}
