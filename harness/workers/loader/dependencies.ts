import { type AnyNode, type Node, parse } from 'acorn';
import { analyze } from 'eslint-scope';

import type { CodePlace } from '#harness/workers/loader/code-place';
import { mapParents } from '#harness/workers/loader/syntax-tree';

/** One use of something that a module does not declare itself. */
export interface Dependency extends CodePlace {
  /** `change` is an assignment to a member of a global, as in `Array.prototype.last = …`. */
  readonly kind: 'global' | 'change' | 'import';
  /** The global, or the imported module. */
  readonly name: string;
  /** How a global is used: `Date.now`, `Date()`, `new Date()` without arguments, or only `Date`. */
  readonly use: string;
}

/**
 * The globals and imports that a compiled module uses, in their order. eslint-scope analyzes the scopes.
 *
 * @param code a CommonJS module
 * @throws SyntaxError with a field `loc`, for syntax that some supported engine lacks
 */
export function findDependencies(code: string): readonly Dependency[] {
  const program = parse(code, { ecmaVersion: 2024, locations: true, ranges: true, allowReturnOutsideFunction: true });
  const parents = mapParents(program);
  const scopes = analyze(program as never, { ecmaVersion: 2022, nodejsScope: true, impliedStrict: true });
  return scopes
    .globalScope!.through.map(({ identifier }) => describe(identifier as never, parents))
    .sort((left, right) => left.line - right.line || left.column - right.column);
}

function describe(node: Node & { name: string }, parents: ReadonlyMap<Node, AnyNode | undefined>): Dependency {
  const parent = parents.get(node)!;
  const [argument] = node.name === 'require' && parent.type === 'CallExpression' ? parent.arguments : [];
  if (argument?.type === 'Literal')
    return { ...argument.loc!.start, kind: 'import', name: String(argument.value), use: '' };
  const kind = isAssignedThrough(node, parents) ? 'change' : 'global';
  return { ...node.loc!.start, kind, name: node.name, use: describeUse(node, parent) };
}

function describeUse(node: Node & { name: string }, parent: AnyNode): string {
  if (parent.type === 'MemberExpression' && !parent.computed && parent.property.type === 'Identifier')
    return `${node.name}.${parent.property.name}`;
  if (parent.type === 'CallExpression' && parent.callee === node) return `${node.name}()`;
  return parent.type === 'NewExpression' && parent.arguments.length === 0 ? `new ${node.name}()` : node.name;
}

/** Whether `node` is the `a` of an assignment such as `a.b.c = …`. */
function isAssignedThrough(node: Node, parents: ReadonlyMap<Node, AnyNode | undefined>): boolean {
  const parent = parents.get(node)!;
  if (parent.type === 'MemberExpression' && parent.object === node) return isAssignedThrough(parent, parents);
  return parent.type === 'AssignmentExpression' && parent.left === node;
}
