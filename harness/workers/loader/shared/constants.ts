/** The top-level values that a shared module of a solution may have. Computing them runs none of its functions. */
import type { AnyNode, CallExpression, Class, ClassBody, NewExpression } from 'acorn';

import { childrenOf } from '#harness/workers/loader/syntax-tree';

import { type ModuleSyntax, nameOf, pickedNames } from './module-syntax';
import type { Table } from './tables';

const CONVERSIONS = /^(?:BigInt|Boolean|Math\.\w+|Number|parseInt|String)$/;

export class Constants {
  /** The tables that have been declared so far. */
  readonly tables = new Map<string, Table>();
  private readonly hasDelete: boolean;

  constructor(private readonly syntax: ModuleSyntax) {
    this.hasDelete = [...syntax.parents.keys()].some((node) => 'operator' in node && node.operator === 'delete');
  }

  /** @returns whether the value is allowed */
  declare(name: string, value: AnyNode): boolean {
    const table = this.tableOf(value);
    if (table !== undefined) this.tables.set(name, table);
    return table !== undefined || this.isSimple(value);
  }

  /** Whether a statement is a line such as `if (DEBUG) console.log('loaded')`. */
  onlyPrints(node: AnyNode): boolean {
    if (node.type === 'IfStatement')
      return this.isSimple(node.test) && !node.alternate && this.onlyPrints(node.consequent);
    if (node.type === 'BlockStatement' || node.type === 'ExpressionStatement')
      return childrenOf(node).every((child) => this.onlyPrints(child));
    if (node.type !== 'CallExpression') return false;
    return this.syntax.globalName(node.callee).startsWith('console.') && this.areSimple(node.arguments);
  }

  /** `const { a } = b` is as safe as `const a = b.a`. A default or a rest could create an object. */
  onlyPicks(pattern: AnyNode, value: AnyNode): boolean {
    return pickedNames(pattern) !== undefined && this.isSimple(value);
  }

  /** The base class or the member that a shared class may not have. */
  findStaticState({ superClass, body }: Class): AnyNode | undefined {
    if (superClass && superClass.type !== 'Identifier') return superClass;
    return body.body.find((member) => !this.hasNoStaticState(member, superClass));
  }

  /** Whether an expression creates no object except for functions and classes. */
  private isSimple(node: AnyNode): boolean {
    switch (node.type) {
      case 'Literal':
        return node.regex === undefined;
      case 'ArrowFunctionExpression':
      case 'FunctionDeclaration':
      case 'FunctionExpression':
      case 'Identifier':
      case 'TemplateElement':
        return true;
      case 'ClassDeclaration':
      case 'ClassExpression':
        return this.findStaticState(node) === undefined;
      case 'CallExpression':
        return CONVERSIONS.test(this.syntax.globalName(node.callee)) && this.areSimple(node.arguments);
      case 'BinaryExpression':
      case 'ChainExpression':
      case 'ConditionalExpression':
      case 'LogicalExpression':
      case 'MemberExpression':
      case 'TemplateLiteral':
      case 'UnaryExpression':
        return this.areSimple(childrenOf(node));
      default:
        return false;
    }
  }

  private areSimple(nodes: readonly AnyNode[]): boolean {
    return nodes.every((node) => this.isSimple(node));
  }

  private hasNoStaticState(member: ClassBody['body'][number], superClass: Class['superClass']): boolean {
    if (member.type === 'StaticBlock') return false;
    // A base class can return any object from its constructor. Even a frozen one then gets the private members.
    if (member.key.type === 'PrivateIdentifier') return !member.static && !superClass;
    if (!member.static) return this.isSimple(member.key);

    // No guard can notice that a member is deleted.
    if (this.hasDelete) return false;
    // A getter or a conversion could run while a constant is computed.
    if (member.computed || ['toString', 'valueOf'].includes(nameOf(member.key)!)) return false;
    if (member.type === 'MethodDefinition') return member.kind === 'method';
    return Boolean(member.value) && this.isSimple(member.value!);
  }

  private tableOf(node: AnyNode): Table | undefined {
    switch (node.type) {
      case 'ArrayExpression':
        return this.listOf('array', node.elements);
      case 'ObjectExpression': {
        const members = node.properties.map((property): Member => {
          if (property.type !== 'Property' || property.kind !== 'init' || !this.isSimple(property.key))
            return [null, property];
          return [property.computed ? null : nameOf(property.key), property.value];
        });
        return this.tableWith('record', members);
      }
      case 'NewExpression':
        return this.collectionOf(node);
      case 'CallExpression':
        if (this.isEnum(node)) return { kind: 'record', nested: [] };
        if (this.syntax.globalName(node.callee) !== 'Object.freeze' || node.arguments.length !== 1) return undefined;
        return this.tableOf(node.arguments[0]!);
      default:
        return undefined;
    }
  }

  private collectionOf({ callee, arguments: [list, ...others] }: NewExpression): Table | undefined {
    const kind = this.syntax.globalName(callee);
    if (list === undefined || others.length > 0) return undefined;
    if (kind === 'Set' && this.isKnownList(list)) return { kind, nested: [] };
    if (list.type !== 'ArrayExpression') return undefined;
    if (kind === 'Set') return this.listOf(kind, list.elements);
    if (kind !== 'Map' || list.elements.some((entry) => entry?.type !== 'ArrayExpression')) return undefined;
    const keysAndValues = childrenOf(list).flatMap(childrenOf);
    return this.listOf(kind, keysAndValues);
  }

  private listOf(kind: Table['kind'], elements: readonly (AnyNode | null)[]): Table | undefined {
    const members = elements.flatMap((element): Member[] => {
      const isCopy = element?.type === 'SpreadElement' && this.isKnownList(element.argument);
      return element === null || isCopy ? [] : [[null, element]];
    });
    return this.tableWith(kind, members);
  }

  /** The iterator of anything else could create objects. */
  private isKnownList(node: AnyNode): boolean {
    const kind = node.type === 'Identifier' && this.tables.get(node.name)?.kind;
    return kind === 'array' || kind === 'Set';
  }

  private tableWith(kind: Table['kind'], members: readonly Member[]): Table | undefined {
    const nested: [string | null, Table][] = [];
    for (const [name, value] of members) {
      if (this.isSimple(value)) continue;
      const table = this.tableOf(value);
      if (table === undefined) return undefined;
      nested.push([name, table]);
    }
    return { kind, nested };
  }

  /** The compiler writes an enum as `function (E) { E[E["a"] = 0] = "a"; E["b"] = "b"; return E; }(E || {})`. */
  private isEnum({ callee, arguments: [start, ...others] }: CallExpression): boolean {
    if (callee.type !== 'FunctionExpression' || callee.async || callee.generator || callee.params.length !== 1)
      return false;
    const isOwn = (node: AnyNode | null | undefined): boolean =>
      node?.type === 'Identifier' && node.name === nameOf(callee.params[0]!);
    const isMember = (node: AnyNode): boolean => {
      if (node.type === 'UnaryExpression') return isMember(node.argument);
      if (node.type !== 'AssignmentExpression') return node.type === 'Literal' && node.regex === undefined;
      const { left, right } = node;
      return left.type === 'MemberExpression' && isOwn(left.object) && isMember(left.property) && isMember(right);
    };
    const isStep = (step: AnyNode): boolean =>
      step.type === 'ExpressionStatement'
        ? isMember(step.expression)
        : step.type === 'ReturnStatement' && isOwn(step.argument);

    const declarator = this.syntax.parents.get(this.syntax.parents.get(callee)!)!;
    if (declarator.type !== 'VariableDeclarator' || !isOwn(declarator.id) || others.length > 0) return false;
    const empty = start?.type === 'LogicalExpression' && isOwn(start.left) ? start.right : start;
    return empty?.type === 'ObjectExpression' && empty.properties.length === 0 && callee.body.body.every(isStep);
  }
}

type Member = readonly [name: string | null, value: AnyNode];
