import { type AnyNode, type Program, parse } from 'acorn';
import { type Variable, analyze } from 'eslint-scope';

import { mapParents } from '#harness/workers/loader/syntax-tree';

import type { Use } from './tables';

/** These read the members of their only argument, and do not keep it. */
const COPYING_FUNCTIONS = ['Array.from', 'JSON.stringify', 'Map', 'Object.entries', 'Object.values', 'Set'];

const NAME_LENGTH_MAX = 60;

const KEYWORDS: Readonly<Record<string, string>> = {
  ExportAllDeclaration: 'export *',
  ExportDefaultDeclaration: 'export default',
  ImportExpression: 'import()',
};

/** A node that keeps a module from being shared, with the words for `Obstacle.what`. */
export type Cause = readonly [node: AnyNode, what: string];

/** The syntax tree of an ECMAScript module, with the meaning of its names. */
export class ModuleSyntax {
  readonly program: Program;
  /** The top-level names, including the imported ones. */
  readonly variables: readonly Variable[];
  /** The identifiers that the module does not declare. */
  readonly globals: ReadonlySet<AnyNode>;
  /** Each node with its parent. */
  readonly parents: ReadonlyMap<AnyNode, AnyNode | undefined>;

  constructor(code: string) {
    this.program = parse(code, { ecmaVersion: 'latest', sourceType: 'module', locations: true, ranges: true });
    this.parents = mapParents(this.program);
    const { globalScope } = analyze(this.program as never, { ecmaVersion: 2022, sourceType: 'module' });
    this.variables = globalScope!.childScopes[0]!.variables;
    this.globals = new Set(globalScope!.through.map(({ identifier }) => identifier as AnyNode));
  }

  /** `Set` or `Object.keys`; empty unless the node is a global or a member of one. */
  globalName(node: AnyNode): string {
    if (this.globals.has(node)) return nameOf(node)!;
    if (node.type !== 'MemberExpression' || node.computed || !this.globals.has(node.object)) return '';
    return `${nameOf(node.object)}.${nameOf(node.property)}`;
  }

  useOf(node: AnyNode, path: Use['path'] = []): Use {
    const parent = this.parents.get(node)!;
    if (parent.type === 'ChainExpression') return this.useOf(parent, path);
    if (parent.type === 'MemberExpression' && parent.object === node)
      return this.useOf(parent, [...path, parent.computed ? null : nameOf(parent.property)]);
    return { path, end: this.isWritten(node, parent) ? 'written' : this.endOfRead(node, parent) };
  }

  private isWritten(node: AnyNode, parent: AnyNode): boolean {
    switch (parent.type) {
      case 'AssignmentExpression':
      case 'AssignmentPattern':
      case 'ForInStatement':
      case 'ForOfStatement':
        return parent.left === node;
      case 'ArrayPattern':
      case 'RestElement':
      case 'UpdateExpression':
        return true;
      case 'Property':
        return parent.value === node && this.parents.get(parent)!.type === 'ObjectPattern';
      default:
        return parent.type === 'UnaryExpression' && parent.operator === 'delete';
    }
  }

  private endOfRead(node: AnyNode, parent: AnyNode): Use['end'] {
    switch (parent.type) {
      case 'BinaryExpression':
        // `instanceof` and the conversions of the other operators can call a function with the operand.
        return parent.operator === 'in' && parent.right === node ? 'listed' : 'passed';
      case 'ExportSpecifier':
        // The uses of an export are found by its name.
        return nameOf(parent.exported) === nameOf(node) ? 'listed' : 'passed';
      case 'ForInStatement':
        return 'listed';
      case 'ForOfStatement':
      case 'SpreadElement':
        return 'copied';
      case 'VariableDeclarator':
        return parent.id.type === 'Identifier' ? 'passed' : 'copied';
      case 'TaggedTemplateExpression':
        return 'called';
      case 'CallExpression':
      case 'NewExpression': {
        if (parent.callee === node) return takesTwoAtMost(parent.arguments[0]) ? 'visited' : 'called';
        const name = parent.arguments.length === 1 ? this.globalName(parent.callee) : '';
        if (name === 'Object.keys') return 'listed';
        return COPYING_FUNCTIONS.includes(name) ? 'copied' : 'passed';
      }
      default:
        return 'passed';
    }
  }
}

function takesTwoAtMost(callback: AnyNode | undefined): boolean {
  if (callback?.type !== 'ArrowFunctionExpression') return false;
  return callback.params.length <= 2 && callback.params.every(({ type }) => type !== 'RestElement');
}

/** The text of an identifier, or of a literal that stands for one. */
export function nameOf(node: AnyNode): string | null {
  if (node.type === 'Literal') return String(node.value);
  return node.type === 'Identifier' ? node.name : null;
}

/** The name or the keywords of a node, for a message. */
export function quote(node: AnyNode): string {
  const text = node.type === 'MetaProperty' ? `${node.meta.name}.${node.property.name}` : nameOf(node);
  return `\`${text?.slice(0, NAME_LENGTH_MAX) ?? KEYWORDS[node.type]}\``;
}

/** The keys `a` and `b` of the pattern `{ a, b: c }`; `undefined` if a pattern does more than read members by name. */
export function pickedNames(pattern: AnyNode): readonly AnyNode[] | undefined {
  if (pattern.type !== 'ObjectPattern') return undefined;
  const keys = pattern.properties.flatMap((each) =>
    each.type === 'Property' && !each.computed && each.value.type === 'Identifier' ? [each.key] : [],
  );
  return keys.length === pattern.properties.length ? keys : undefined;
}
