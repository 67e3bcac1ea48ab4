/**
 * Rewrites code so that V8's error messages have nothing of it to quote. A solution can catch such an error and encode
 * it, so no filter of the feedback would help. V8 quotes code in two ways:
 *
 * - It shows a function or class as a value with the first 111 and the last 2 characters of its source, without calling
 *   `toString`. We put spaces there.
 * - It prints the expression that could not be called, constructed, iterated or destructured. We put each such
 *   expression into a conditional, which it prints as "(intermediate value)".
 *
 * The code does the same as before, and as fast, because V8 compiles no test for a constant condition. Messages still
 * have names of functions and properties, which a solution can also learn from the objects that it holds.
 */
import { type AnyNode, parse } from 'acorn';

import { shiftMappings } from '#harness/workers/loader/assumed/shift-source-map';
import { childrenOf, type Insertion, withInsertions } from '#harness/workers/loader/syntax-tree';

/** V8 shortens the source of a function only if it has more than 128 characters. */
const PADDING = ' '.repeat(128);

/** @param inlineMap the source map that the code has, in Base64. It is adjusted, so that stacks keep their lines */
export function unquotable(code: string, inlineMap?: string): string {
  const insertions = insertionsAgainstQuotes(code);
  const rewritten = withInsertions(code, insertions);
  if (inlineMap === undefined) return rewritten;
  const map = JSON.parse(Buffer.from(inlineMap, 'base64').toString()) as { mappings: string };
  const shifted = JSON.stringify({ ...map, mappings: shiftMappings(map.mappings, code, insertions) });
  return rewritten.replace(inlineMap, Buffer.from(shifted).toString('base64'));
}

/** What to insert into the code, in the order for `withInsertions`. No text has a line break. */
function insertionsAgainstQuotes(code: string): readonly Insertion[] {
  const insertions: Insertion[] = [];
  const quoted = new Set<AnyNode>();
  const visit = (node: AnyNode, parent: AnyNode | undefined): void => {
    const isArrowBody = parent?.type === 'ArrowFunctionExpression' && parent.expression && parent.body === node;
    const [before, after] = quoted.has(node) ? ['(1?(', '):0)'] : ['(', ' )'];
    const isEnclosed = quoted.has(node) || isArrowBody;
    if (isEnclosed) insertions.push({ at: node.start, text: before });
    const paddingAt = placeOfPadding(node, parent, code);
    if (paddingAt !== undefined) insertions.push({ at: paddingAt, text: PADDING });
    for (const expression of quotedExpressions(node)) quoted.add(expression);
    for (const child of childrenOf(node)) visit(child, node);
    if (isEnclosed) insertions.push({ at: node.end, text: after });
  };
  visit(parse(code, { ecmaVersion: 'latest', sourceType: 'script' }), undefined);
  return insertions;
}

/** The offset after the first word or sign of a function or class. The source of a method begins with its name. */
function placeOfPadding(node: AnyNode, parent: AnyNode | undefined, code: string): number | undefined {
  if (!/Function|^Class(?:Declaration|Expression)/.test(node.type)) return undefined;
  const isMethod =
    parent?.type === 'MethodDefinition' || (parent?.type === 'Property' && (parent.method || parent.kind !== 'init'));
  if (isMethod && parent.value === node) return parent.computed ? parent.key.start : parent.key.end;
  const firstToken = /\(|[^\s(*={/]+/y;
  firstToken.lastIndex = node.start;
  return node.start + firstToken.exec(code)![0].length;
}

/** The expressions in a node that V8 prints if their value is of the wrong kind. */
function quotedExpressions(node: AnyNode): readonly AnyNode[] {
  switch (node.type) {
    case 'CallExpression':
    case 'NewExpression':
      return isGenerated(node.callee) ? [] : partsOfCallee(node.callee);
    case 'TaggedTemplateExpression':
      return partsOfCallee(node.tag);
    case 'ForOfStatement':
      return [node.right];
    case 'SpreadElement':
      return [node.argument];
    case 'YieldExpression':
      return node.delegate ? [node.argument!] : [];
    case 'VariableDeclarator':
      return node.init && isPattern(node.id) ? [node.init] : [];
    case 'AssignmentExpression':
    case 'AssignmentPattern':
      return isPattern(node.left) ? [node.right] : [];
    default:
      return [];
  }
}

/**
 * Whether a callee is `_log.append` or `(0, _log.append)`, as the compiler writes an imported name and as our hooks are
 * called. Its text is not the author's, and the grader reads it to tell a student which export is missing.
 */
function isGenerated(callee: AnyNode): boolean {
  if (callee.type === 'SequenceExpression')
    return callee.expressions.every((each) => each.type === 'Literal' || isGenerated(each));
  if (callee.type !== 'MemberExpression' || callee.computed) return false;
  return callee.object.type === 'Identifier' && callee.object.name.startsWith('_');
}

function isPattern({ type }: AnyNode): boolean {
  return type === 'ObjectPattern' || type === 'ArrayPattern';
}

/** A method must stay a member of its object to keep its `this`. And parentheses would end an optional chain. */
function partsOfCallee(callee: AnyNode): readonly AnyNode[] {
  if (callee.type === 'ChainExpression') return partsOfCallee(callee.expression);
  if (callee.type !== 'MemberExpression') return callee.type === 'Super' || isInOptionalChain(callee) ? [] : [callee];
  const { object, property, computed } = callee;
  const ofObject = object.type === 'Super' || isInOptionalChain(object) ? partsOfCallee(object) : [object];
  return computed ? [...ofObject, property] : ofObject;
}

function isInOptionalChain(node: AnyNode): boolean {
  if (node.type === 'MemberExpression') return node.optional || isInOptionalChain(node.object);
  return node.type === 'CallExpression' && (node.optional || isInOptionalChain(node.callee));
}
