/** Decides from its text whether a module can keep state. In doubt it can. `README.md` has the rule. */
import type { AnyNode } from 'acorn';
import type { Variable } from 'eslint-scope';

import { originalPlaces } from '#harness/workers/loader/javascript';
import { childrenOf, mapParents } from '#harness/workers/loader/syntax-tree';

import { findRenamed, findRewritten, reservedName } from './compiler-names';
import { Constants } from './constants';
import { type Cause, ModuleSyntax, nameOf, pickedNames, quote } from './module-syntax';
import { type Table, type Use, onlyReads } from './tables';

/** The code that keeps a module from being shared. */
export interface Obstacle {
  readonly line?: number | undefined;
  /** Continues "because of": `a cycle of imports`. */
  readonly what: string;
}

export interface ModuleState {
  readonly obstacle?: Obstacle | undefined;
  /** Code that could notice that another module of the solution is frozen. */
  readonly reflection?: Obstacle | undefined;
  readonly imports: readonly string[];
  /** The names that it declares at its top level. */
  readonly names: readonly string[];
  readonly exportedTables: readonly { readonly name: string; readonly table: Table }[];
  /** How it uses the exports of the solution's other modules. `null` stands for any name. */
  readonly importUses: readonly (readonly [name: string | null, use: Use, place: Obstacle])[];
}

type ImportUse = readonly [name: string | null, use: Use, cause: Cause];

/** The global names whose values differ between instances. `Math` differs only in `random`. */
const OF_INSTANCE = new Set(['arguments', 'Date', 'exports', 'globalThis', 'Math', 'module', 'require']);

/** Other members, such as `valueOf`, would lead to the real `Math.random`. */
const ARITHMETIC = new Set(Object.getOwnPropertyNames(Math).filter((name) => name !== 'random'));

/** The names that change an object without an assignment, lead to its prototype, or tell whether it is frozen. */
const REFLECTION = [
  /^(?:Reflect|definePropert\w+)$/,
  /^(?:prototype|__proto__|__\w+[GS]etter__|[gs]etPrototypeOf)$/,
  /^(?:getOwnPropertyDescriptors?|isFrozen|isSealed|isExtensible)$/,
];

const PASSED: Use = { path: [], end: 'passed' };

/**
 * @param code an ECMAScript module with its source map
 * @param commonJs the same module as it runs
 */
export function moduleState(code: string, commonJs: string, isGiven: boolean): ModuleState {
  const syntax = new ModuleSyntax(code);
  const constants = new Constants(syntax);
  const { body } = syntax.program;
  const own = syntax.variables.filter(({ defs }) => defs[0]!.type !== 'ImportBinding');
  let places: ReturnType<typeof originalPlaces> | undefined;
  const describe = ([node, what]: Cause): Obstacle => {
    places ??= originalPlaces(code);
    return { line: places(node.loc!.start)?.line, what };
  };

  const rewritten = findRewritten(syntax);
  const reflection = isGiven ? undefined : (rewritten[0] ?? findReflection(syntax));
  const [obstacle = reflection] = [
    ...rewritten,
    ...body.flatMap((statement) => findState(statement, isGiven ? undefined : constants)),
    ...findRenamed(own, commonJs),
    ...own.flatMap((variable) => findChanges(variable, syntax, constants)),
    ...[...syntax.parents.keys()].filter((node) => isOfInstance(node, syntax)).map(plainUse),
  ];
  return {
    obstacle: obstacle && describe(obstacle),
    reflection: reflection && describe(reflection),
    imports: body.flatMap((node) => ('source' in node && node.source ? String(node.source.value) : [])),
    names: own.map(({ name }) => name),
    exportedTables: own.flatMap((variable) => {
      const table = constants.tables.get(variable.name);
      if (table === undefined || !isExported(variable, syntax)) return [];
      return { name: variable.name, table };
    }),
    importUses: isGiven ? [] : findImportUses(syntax).map(([name, use, cause]) => [name, use, describe(cause)]),
  };
}

/**
 * The names or statements whose values can have state.
 * @param constants missing for given code, which is written to work when any of its constants is frozen
 */
function findState(node: AnyNode, constants: Constants | undefined): readonly Cause[] {
  switch (node.type) {
    case 'EmptyStatement':
    case 'FunctionDeclaration':
    case 'ImportDeclaration':
      return [];
    case 'ExportAllDeclaration':
    case 'ExportDefaultDeclaration':
      return [plainUse(node)];
    case 'ExportNamedDeclaration':
      return node.declaration ? findState(node.declaration, constants) : [];
    case 'ExpressionStatement':
      // A literal such as 'use strict' has no effect, because every module is strict.
      if (node.expression.type === 'Literal') return [];
      return constants === undefined && isFreezing(node.expression) ? [] : [looseStatement(node)];
    case 'IfStatement':
      return constants?.onlyPrints(node) === true ? [] : [looseStatement(node)];
    case 'ClassDeclaration': {
      const part = constants === undefined ? node.body.body.find(isStaticData) : constants.findStaticState(node);
      return part === undefined ? [] : [[part, `a part of the class ${quote(node.id!)} that TypeKV treats as state`]];
    }
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id, init }): Cause[] => {
        if (id.type !== 'Identifier')
          return constants?.onlyPicks(id, init!) === true ? [] : [[id, 'destructuring outside of any function']];
        const cause: Cause = [id, `the top-level ${quote(id)}, which TypeKV treats as state`];
        if (!init || node.kind.endsWith('using')) return [cause];
        const isAllowed = constants?.declare(id.name, init) ?? (node.kind === 'const' && !isEmptyCollection(init));
        return isAllowed ? [] : [cause];
      });
    default:
      return [looseStatement(node)];
  }
}

function looseStatement(node: AnyNode): Cause {
  // The compiler writes a namespace as a call, and only the names in that call have a line in the source.
  const name = [...mapParents(node).keys()].find(({ type }) => type === 'Identifier');
  return [name ?? node, 'a statement outside of any function'];
}

function isStaticData(member: AnyNode): boolean {
  return member.type === 'StaticBlock' || (member.type === 'PropertyDefinition' && member.static);
}

function isFreezing(node: AnyNode): boolean {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return false;
  return nameOf(node.callee.object) === 'Object' && nameOf(node.callee.property) === 'freeze';
}

/** An empty collection is there to be filled, and freezing does not stop that in a `Map` or a `Set`. */
function isEmptyCollection(node: AnyNode): boolean {
  if (node.type === 'NewExpression') return node.arguments.length === 0;
  return (node.type === 'ArrayExpression' || node.type === 'ObjectExpression') && childrenOf(node).length === 0;
}

function findChanges(variable: Variable, syntax: ModuleSyntax, { tables }: Constants): readonly Cause[] {
  const id = declaredName(variable);
  if (OF_INSTANCE.has(variable.name)) return [reservedName(id)];
  if (variable.defs.length > 1) return [[id, `${quote(id)}, which is declared twice`]];
  const table = tables.get(variable.name);
  return occurrences(variable).flatMap((node): Cause[] => {
    const use = syntax.useOf(node);
    if (table === undefined) return use.end === 'written' ? [[id, `${quote(id)}, which your code changes`]] : [];
    return onlyReads(use, table) || isStartOfEnum(node, variable, syntax) ? [] : [changingUse(node)];
  });
}

function plainUse(node: AnyNode): Cause {
  return [node, `this use of ${quote(node)}`];
}

function changingUse(node: AnyNode): Cause {
  return [node, `a use of ${quote(node)} that might change it or pass it on`];
}

/** Whether the node is the `E` of `var E = function (E) { … }(E || {})`, where it has no value yet. */
function isStartOfEnum(node: AnyNode, { defs }: Variable, { parents }: ModuleSyntax): boolean {
  const parent = parents.get(node)!;
  return parent.type === 'LogicalExpression' && parents.get(parents.get(parent)!) === defs[0]!.node;
}

function isExported(variable: Variable, { parents }: ModuleSyntax): boolean {
  const places = [variable.defs[0]!.parent as AnyNode, ...occurrences(variable)];
  return places.some((node) => parents.get(node)!.type.startsWith('Export'));
}

function declaredName({ identifiers }: Variable): AnyNode {
  return identifiers[0] as AnyNode;
}

/** The identifiers that refer to a variable, without its declaration. */
function occurrences({ references }: Variable): readonly AnyNode[] {
  return references.filter(({ init }) => init !== true).map(({ identifier }) => identifier as AnyNode);
}

function isOfInstance(node: AnyNode, syntax: ModuleSyntax): boolean {
  if (!syntax.globals.has(node)) return node.type === 'ImportExpression' || node.type === 'MetaProperty';
  const name = nameOf(node)!;
  if (name === 'Math') return !ARITHMETIC.has(syntax.useOf(node).path[0] ?? '');
  // The compiler and the loader begin their own names with `_`.
  return OF_INSTANCE.has(name) || name.startsWith('_');
}

function findReflection(syntax: ModuleSyntax): Cause | undefined {
  for (const [node, parent] of syntax.parents) {
    const name = nameOf(node) ?? '';
    // These reach the exports of another module without an import that we can see.
    if (node.type === 'ImportExpression' || (node.type === 'ExportAllDeclaration' && node.exported))
      return plainUse(node);
    if (syntax.globals.has(node) && /^(?:_|arguments$|require$)/.test(name)) return plainUse(node);
    // The prototypes of the built-in classes are frozen in any case.
    if (name === 'prototype' && syntax.globalName(parent!) !== '') continue;
    if (REFLECTION.some((pattern) => pattern.test(name)))
      return [node, `${quote(node)}, which might inspect or change a class or function`];
  }
  const namespaces = importedFromSolution(syntax).filter((variable) => importedName(variable) === null);
  const exposed = namespaces.flatMap(occurrences).find((node) => {
    const { path, end } = syntax.useOf(node);
    // A copy gets the members, as an import by name does, but never the frozen namespace itself.
    return path.length === 0 ? end !== 'copied' : end === 'written';
  });
  return exposed && changingUse(exposed);
}

function findImportUses(syntax: ModuleSyntax): readonly ImportUse[] {
  const uses = importedFromSolution(syntax).flatMap((variable) => {
    const name = importedName(variable);
    return occurrences(variable).flatMap((node): ImportUse[] => {
      const parent = syntax.parents.get(node)!;
      if (name !== null)
        return [[name, parent.type === 'ExportSpecifier' ? PASSED : syntax.useOf(node), changingUse(node)]];
      const picked = parent.type === 'VariableDeclarator' ? pickedNames(parent.id) : undefined;
      return picked?.map(passOne) ?? [passAll(node, `the namespace ${quote(node)}`)];
    });
  });
  const passed = [...syntax.parents].flatMap(([node, parent]): ImportUse[] => {
    if (node.type === 'ExportAllDeclaration') return [passAll(node, quote(node))];
    if (node.type === 'ThisExpression' && mayBeExports(node, syntax)) return [passAll(node, '`this`')];
    return node.type === 'ExportSpecifier' && 'source' in parent! && parent.source ? [passOne(node.local)] : [];
  });
  return [...uses, ...passed];
}

function passOne(name: AnyNode): ImportUse {
  return [nameOf(name), PASSED, changingUse(name)];
}

function passAll(node: AnyNode, what: string): ImportUse {
  return [null, PASSED, [node, `${what}, which TypeKV assumes can reach any exported object`]];
}

/** A test may call a function as a member of its module. Only a class's instances keep `this` to themselves. */
function mayBeExports(node: AnyNode, syntax: ModuleSyntax): boolean {
  if (node.type === 'MethodDefinition' || node.type === 'PropertyDefinition') return node.static;
  const parent = syntax.parents.get(node);
  return parent === undefined || mayBeExports(parent, syntax);
}

function importedFromSolution({ variables }: ModuleSyntax): readonly Variable[] {
  return variables.filter(
    ({ defs: [first] }) =>
      first?.type === 'ImportBinding' && !/^(?:#kit\/|node:)/.test(String(first.parent.source.value)),
  );
}

/** `null` for a namespace. */
function importedName({ defs }: Variable): string | null {
  const specifier = defs[0]!.node as AnyNode;
  if (specifier.type === 'ImportDefaultSpecifier') return 'default';
  return specifier.type === 'ImportSpecifier' ? nameOf(specifier.imported) : null;
}
