import { type AnyNode, type Program, parse } from 'acorn';
import { analyze } from 'eslint-scope';

import { childrenOf } from '#harness/workers/loader/syntax-tree';

/** A module whose instances cannot be told apart, once the values of its top-level names are frozen. */
export interface StatelessModule {
  readonly imports: readonly string[];
  /** The names that it declares at its top level. */
  readonly names: readonly string[];
}

/** The global names whose values differ between instances. `Math` differs only in `random`. */
const OF_INSTANCE = new Set(['arguments', 'console', 'Date', 'exports', 'globalThis', 'Math', 'module', 'require']);

/** Other members, such as `valueOf`, would lead to the real `Math.random`. */
const ARITHMETIC = new Set<string | undefined>(Object.getOwnPropertyNames(Math).filter((name) => name !== 'random'));

/**
 * Decides from its text whether a module can keep state. In doubt it can.
 *
 * A solution's module has no state if it declares only functions and primitive constants. Given code may also declare
 * classes and constant objects, because it is written to work when these are frozen.
 *
 * @param code an ECMAScript module
 * @returns `null` if the module can keep state
 */
export function statelessModule(code: string, isGiven: boolean): StatelessModule | null {
  const program = parse(code, { ecmaVersion: 'latest', sourceType: 'module', ranges: true });
  const nodes = descendants(program);
  if (nodes.some(({ type }) => type === 'ImportExpression' || type === 'MetaProperty')) return null;
  if (!program.body.every((statement) => declaresConstants(statement, isGiven))) return null;

  const { globalScope } = analyze(program as never, { ecmaVersion: 2022, sourceType: 'module' });
  const members = memberNames(nodes);
  const isArithmetic = (node: { name: string }): boolean => node.name === 'Math' && ARITHMETIC.has(members.get(node));
  if (globalScope!.through.some(({ identifier }) => isReserved(identifier.name) && !isArithmetic(identifier)))
    return null;

  const own = globalScope!.childScopes[0]!.variables.filter(({ defs }) => defs[0]!.type !== 'ImportBinding');
  for (const { name, references } of own) {
    if (isReserved(name)) return null;
    if (references.some((reference) => reference.isWrite() && reference.init !== true)) return null;
    // A solution may keep state in a property of a function, which would make each of its runs fail at first.
    if (!isGiven && references.some(({ identifier }) => members.has(identifier))) return null;
  }
  return { imports: importsOf(program), names: own.map(({ name }) => name) };
}

/** The compiler and the loader begin their own names with `_`. */
function isReserved(name: string): boolean {
  return OF_INSTANCE.has(name) || name.startsWith('_');
}

function declaresConstants(node: AnyNode, isGiven: boolean): boolean {
  switch (node.type) {
    case 'EmptyStatement':
    case 'FunctionDeclaration':
    case 'ImportDeclaration':
      return true;
    case 'ExportNamedDeclaration':
      return !node.declaration || declaresConstants(node.declaration, isGiven);
    case 'ExpressionStatement':
      return isGiven && isFreezing(node.expression);
    case 'ClassDeclaration':
      return (
        isGiven &&
        node.body.body.every(
          (member) => member.type === 'MethodDefinition' || (member.type === 'PropertyDefinition' && !member.static),
        )
      );
    case 'VariableDeclaration':
      return (
        node.kind === 'const' &&
        node.declarations.every(
          ({ id, init }) => id.type === 'Identifier' && (isGiven ? !isEmptyCollection(init!) : createsNoObject(init!)),
        )
      );
    default:
      return false;
  }
}

function isFreezing(node: AnyNode): boolean {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return false;
  return nameOf(node.callee.object) === 'Object' && nameOf(node.callee.property) === 'freeze';
}

/** Whether an expression is a function, or computes its value from literals and names without a call. */
function createsNoObject(node: AnyNode): boolean {
  return node.type === 'ArrowFunctionExpression' || node.type === 'FunctionExpression' || isOfLiteralsAndNames(node);
}

function isOfLiteralsAndNames(node: AnyNode): boolean {
  switch (node.type) {
    case 'Literal':
      return node.regex === undefined;
    case 'Identifier':
    case 'TemplateElement':
      return true;
    case 'BinaryExpression':
    case 'MemberExpression':
    case 'TemplateLiteral':
    case 'UnaryExpression':
      return childrenOf(node).every(isOfLiteralsAndNames);
    default:
      return false;
  }
}

/** An empty collection is there to be filled, and freezing does not stop that in a `Map` or a `Set`. */
function isEmptyCollection(node: AnyNode): boolean {
  if (node.type === 'NewExpression') return node.arguments.length === 0;
  return (node.type === 'ArrayExpression' || node.type === 'ObjectExpression') && childrenOf(node).length === 0;
}

/** For each `object.name`, maps the node of the object to the name; to `undefined` for `object[name]`. */
function memberNames(nodes: readonly AnyNode[]): ReadonlyMap<object, string | undefined> {
  const names = new Map<object, string | undefined>();
  for (const node of nodes)
    if (node.type === 'MemberExpression') names.set(node.object, node.computed ? undefined : nameOf(node.property));
  return names;
}

function nameOf(node: AnyNode): string | undefined {
  return node.type === 'Identifier' ? node.name : undefined;
}

function importsOf({ body }: Program): readonly string[] {
  return body.flatMap((node) => ('source' in node && node.source ? String(node.source.value) : []));
}

function descendants(root: AnyNode): readonly AnyNode[] {
  const nodes = [root];
  for (const node of nodes) for (const child of childrenOf(node)) nodes.push(child);
  return nodes;
}
