/** Decides from its text whether a module can keep state. In doubt it can. `README.md` has the rule. */
import type { AnyNode } from 'acorn';
import type { Variable } from 'eslint-scope';

import { originalLine } from '#harness/workers/loader/javascript';
import { childrenOf } from '#harness/workers/loader/syntax-tree';

import { Constants } from './constants';
import { ModuleSyntax, nameOf } from './module-syntax';
import { type Table, type Use, onlyReads } from './tables';

/** The code that keeps a module from being shared. */
export interface Obstacle {
  readonly line?: number | undefined;
  /** Continues "because of": `` `count` `` or `this statement`. */
  readonly what: string;
}

export interface ModuleState {
  readonly obstacle?: Obstacle | undefined;
  /** Code that could notice that another module of the solution is frozen. */
  readonly reflection?: Obstacle | undefined;
  readonly imports: readonly string[];
  /** The names that it declares at its top level. */
  readonly names: readonly string[];
  readonly exportedTables: readonly (Obstacle & { readonly name: string; readonly table: Table })[];
  /** How it uses the exports of the solution's other modules. `null` stands for any name. */
  readonly importUses: readonly (readonly [name: string | null, use: Use])[];
}

/** The global names whose values differ between instances. `Math` differs only in `random`. */
const OF_INSTANCE = new Set(['arguments', 'Date', 'exports', 'globalThis', 'Math', 'module', 'require']);

/** Other members, such as `valueOf`, would lead to the real `Math.random`. */
const ARITHMETIC = new Set(Object.getOwnPropertyNames(Math).filter((name) => name !== 'random'));

/** The names that change an object without an assignment, lead to its prototype, or tell whether it is frozen. */
const REFLECTION = [
  /^(?:Reflect|definePropert\w+)$/,
  /^(?:prototype|__\w+__|[gs]etPrototypeOf)$/,
  /^(?:getOwnPropertyDescriptors?|isFrozen|isSealed|isExtensible)$/,
];

const NAME_LENGTH_MAX = 60;

const PASSED: Use = { path: [], end: 'passed' };

/** @param code an ECMAScript module with its source map */
export function moduleState(code: string, isGiven: boolean): ModuleState {
  const syntax = new ModuleSyntax(code);
  const constants = new Constants(syntax);
  const { body } = syntax.program;
  const own = syntax.variables.filter(({ defs }) => defs[0]!.type !== 'ImportBinding');
  const describe = (node: AnyNode): Obstacle => ({
    line: originalLine(code, node.loc!.start.line, node.loc!.start.column),
    what: nameOf(node) === null ? 'this statement' : `\`${nameOf(node)!.slice(0, NAME_LENGTH_MAX)}\``,
  });

  const reflection = isGiven ? undefined : findReflection(syntax);
  const [obstacle = reflection] = [
    ...body.flatMap((statement) => findState(statement, isGiven ? undefined : constants)),
    ...own.filter((variable) => mayChange(variable, syntax, constants)).map(declaredName),
    ...[...syntax.globals].filter((node) => isOfInstance(node, syntax)),
    ...[...syntax.parents.keys()].filter(({ type }) => type === 'ImportExpression' || type === 'MetaProperty'),
  ];
  return {
    obstacle: obstacle && describe(obstacle),
    reflection: reflection && describe(reflection),
    imports: body.flatMap((node) => ('source' in node && node.source ? String(node.source.value) : [])),
    names: own.map(({ name }) => name),
    exportedTables: own.flatMap((variable) => {
      const table = constants.tables.get(variable.name);
      if (table === undefined || !isExported(variable, syntax)) return [];
      return { ...describe(declaredName(variable)), name: variable.name, table };
    }),
    importUses: isGiven ? [] : findImportUses(syntax),
  };
}

/**
 * The names or statements whose values can have state.
 * @param constants missing for given code, which is written to work when any of its constants is frozen
 */
function findState(node: AnyNode, constants: Constants | undefined): readonly AnyNode[] {
  switch (node.type) {
    case 'EmptyStatement':
    case 'FunctionDeclaration':
    case 'ImportDeclaration':
      return [];
    case 'ExportNamedDeclaration':
      return node.declaration ? findState(node.declaration, constants) : [];
    case 'ExpressionStatement':
      return constants === undefined && isFreezing(node.expression) ? [] : [node];
    case 'IfStatement':
      return constants?.onlyPrints(node) === true ? [] : [node];
    case 'ClassDeclaration':
      return (constants?.declare(node.id!.name, node) ?? !node.body.body.some(isStaticData)) ? [] : [node.id!];
    case 'VariableDeclaration':
      return node.declarations.flatMap(({ id, init }) => {
        if (id.type !== 'Identifier' || !init || node.kind.endsWith('using')) return [id];
        return (constants?.declare(id.name, init) ?? (node.kind === 'const' && !isEmptyCollection(init))) ? [] : [id];
      });
    default:
      return [node];
  }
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

function mayChange(variable: Variable, syntax: ModuleSyntax, { tables }: Constants): boolean {
  const { name, defs } = variable;
  if (isReserved(name) || defs.length > 1) return true;
  const table = tables.get(name);
  return occurrences(variable).some((node) => {
    const use = syntax.useOf(node);
    if (table === undefined) return use.end === 'written';
    return !onlyReads(use, table) && !isStartOfEnum(node, variable, syntax);
  });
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

/** The compiler and the loader begin their own names with `_`. */
function isReserved(name: string): boolean {
  return OF_INSTANCE.has(name) || name.startsWith('_');
}

function isOfInstance(global: AnyNode, syntax: ModuleSyntax): boolean {
  const name = nameOf(global)!;
  return name === 'Math' ? !ARITHMETIC.has(syntax.useOf(global).path[0] ?? '') : isReserved(name);
}

function findReflection(syntax: ModuleSyntax): AnyNode | undefined {
  for (const [node, parent] of syntax.parents) {
    const name = nameOf(node) ?? '';
    // These reach the exports of another module without an import that we can see.
    if (node.type === 'ImportExpression' || (node.type === 'ExportAllDeclaration' && node.exported)) return node;
    if (syntax.globals.has(node) && /^(?:_|arguments$|require$)/.test(name)) return node;
    // The prototypes of the built-in classes are frozen in any case.
    if (name === 'prototype' && syntax.globalName(parent!) !== '') continue;
    if (REFLECTION.some((pattern) => pattern.test(name))) return node;
  }
  const namespaces = importedFromSolution(syntax).filter((variable) => importedName(variable) === null);
  return namespaces.flatMap(occurrences).find((node) => {
    const { path, end } = syntax.useOf(node);
    return path.length === 0 || end === 'written';
  });
}

function findImportUses(syntax: ModuleSyntax): ModuleState['importUses'] {
  const uses = importedFromSolution(syntax).flatMap((variable) => {
    const name = importedName(variable);
    return occurrences(variable).map((node) => {
      const isPassedOn = name === null || syntax.parents.get(node)!.type === 'ExportSpecifier';
      return [name, isPassedOn ? PASSED : syntax.useOf(node)] as const;
    });
  });
  const passed = [...syntax.parents].flatMap(([node, parent]): (string | null)[] => {
    if (node.type === 'ExportAllDeclaration' || (node.type === 'ThisExpression' && mayBeExports(node, syntax)))
      return [null];
    return node.type === 'ExportSpecifier' && 'source' in parent! && parent.source ? [nameOf(node.local)] : [];
  });
  return [...uses, ...passed.map((name) => [name, PASSED] as const)];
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
