/**
 * Finds the **copies** of a function: the places where it stores a value in a record or list, or passes it to the kit
 * or to an earlier part.
 */
import { dirname } from 'node:path';

import ts from 'typescript';

import { descendants } from '#grader/diagnosis/javascript-slips/syntax';

/** The types that the families tell apart. A `tag` is an enum or a boolean: it has a zero value, but no size. */
export type Shape = 'bytes' | 'number' | 'bigint' | 'text' | 'tag' | 'list' | 'record' | 'other';

export interface Copy {
  /** Names the copy within its function: `ttlMs`, or `putEntry.entry.data` for a field of an argument. */
  readonly label: string;
  readonly type: ts.Type;
  /** The expression that is copied. */
  readonly value: ts.Expression;
  /** Set if the copy is this field of `value`, or of each item of `value`. */
  readonly field?: string;
  /** False for an argument that only says what to look up or to do. */
  readonly isStored: boolean;
}

/** These functions of the kit return a record, but do not build it from their arguments. */
const LOOKUPS = /^(?:decode\w+|peerOnStore|rangeOf|decomposeTimestamp)$/;

/** The fields that only labs 5 to 7 use. */
const LATER_FIELDS = /^(?:origin|role)$/;

export function shapeOf(checker: ts.TypeChecker, nullable: ts.Type): Shape {
  const type = nullable.getNonNullableType();
  if (type.flags & (ts.TypeFlags.EnumLike | ts.TypeFlags.BooleanLike)) return 'tag';
  if (type.flags & ts.TypeFlags.Number) return 'number';
  if (type.flags & ts.TypeFlags.BigInt) return 'bigint';
  if (type.flags & ts.TypeFlags.String) return 'text';
  if (type.symbol?.name === 'Uint8Array') return 'bytes';
  if (checker.isArrayType(type)) return 'list';
  return isData(checker, type) ? 'record' : 'other';
}

/** Whether a type has only fields. An object with methods, such as an engine, is never copied field by field. */
function isData(checker: ts.TypeChecker, type: ts.Type): boolean {
  if (type.isUnion()) return type.types.every((each) => isData(checker, each));
  const isCallable = (each: ts.Type): boolean => each.getCallSignatures().length > 0;
  const members = type.getProperties().map((member) => checker.getTypeOfSymbol(member));
  return (type.flags & ts.TypeFlags.Object) !== 0 && !isCallable(type) && !members.some(isCallable);
}

export function copiesIn(checker: ts.TypeChecker, root: ts.Node): Copy[] {
  const finder = new CopyFinder(checker);
  return descendants(root).flatMap((node) => finder.copiesAt(node));
}

class CopyFinder {
  constructor(private readonly checker: ts.TypeChecker) {}

  copiesAt(node: ts.Node): Copy[] {
    if (ts.isShorthandPropertyAssignment(node)) return this.ofProperty(node.name.text, node.name);
    if (ts.isPropertyAssignment(node)) return this.ofProperty(node.name.getText(), node.initializer);
    if (ts.isSpreadAssignment(node)) return this.ofSpread(node);
    if (ts.isCallExpression(node)) return this.ofCall(node);
    if (!ts.isBinaryExpression(node) || !ts.isPropertyAccessExpression(node.left)) return [];
    const isAssignment = ['=', '+='].includes(node.operatorToken.getText());
    return isAssignment ? this.whole(node.left.name.text, node.right, true, node.left) : [];
  }

  private ofProperty(name: string, value: ts.Expression): Copy[] {
    // A record that only this file declares is no data, but a way to pass several arguments.
    if (!this.leavesFile(value.parent.parent as ts.ObjectLiteralExpression)) return [];
    return [
      ...this.whole(name, value, true),
      ...(name.toLowerCase().endsWith('entries') ? this.fields(name, value) : []),
    ];
  }

  private leavesFile(literal: ts.ObjectLiteralExpression): boolean {
    const declaration = this.checker.getContextualType(literal)?.getNonNullableType().symbol?.declarations?.[0];
    return (
      declaration === undefined ||
      !ts.isInterfaceDeclaration(declaration) ||
      declaration.getSourceFile() !== literal.getSourceFile()
    );
  }

  private ofSpread(spread: ts.SpreadAssignment): Copy[] {
    const { properties } = spread.parent;
    const overridden = properties.slice(properties.indexOf(spread) + 1).map(({ name }) => name?.getText());
    return this.fields(lastName(spread.expression), spread.expression).filter(
      ({ field }) => !overridden.includes(field),
    );
  }

  private ofCall(call: ts.CallExpression): Copy[] {
    const name = lastName(call.expression);
    if (ts.isPropertyAccessExpression(call.expression) && ['push', 'splice'].includes(name))
      return this.ofItems(lastName(call.expression.expression), call.arguments.slice(name === 'splice' ? 2 : 0));
    const signature = this.checker.getResolvedSignature(call);
    const declaration = signature?.declaration;
    if (signature === undefined || declaration === undefined) return [];
    // A function of the same folder has copies of its own.
    const { fileName, isDeclarationFile } = declaration.getSourceFile();
    if (isDeclarationFile || dirname(fileName) === dirname(call.getSourceFile().fileName)) return [];
    const result = shapeOf(this.checker, signature.getReturnType());
    if (name.startsWith('decode')) {
      const used = ts.isPropertyAccessExpression(call.parent) ? call.parent.name.text : undefined;
      return this.fields(name, call).filter(({ field }) => used === undefined || field === used);
    }
    if (result === 'tag' || result === 'text' || LOOKUPS.test(name)) return [];
    const isStored = ts.isFunctionDeclaration(declaration) && ['record', 'bytes', 'list'].includes(result);
    const storesFields = name === 'put' || (isStored && /^(?:put|encode)/.test(name));
    return call.arguments.flatMap((argument, i) => {
      const parameter = signature.parameters[i];
      if (parameter === undefined || this.shape(argument) === 'text') return [];
      // A list that the callee may change is there to be filled.
      if (!isStored && this.checker.getTypeOfSymbol(parameter).symbol?.name === 'Array') return [];
      // The compiler calls a destructured parameter `__0`.
      const label = parameter.name.startsWith('__') ? name : `${name}.${parameter.name}`;
      return [...this.whole(label, argument, isStored), ...(storesFields ? this.fields(label, argument) : [])];
    });
  }

  /** The copies of the items that are added to a list. A record that a call has just built is left to that call. */
  private ofItems(list: string, items: readonly ts.Expression[]): Copy[] {
    return items.flatMap((item) => {
      const value = ts.isSpreadElement(item) ? item.expression : item;
      if (this.shape(value) === 'record')
        return ts.isIdentifier(value) && this.isWireOrEngine(value) ? this.fields(list, value) : [];
      return ts.isCallExpression(value) && value !== item
        ? []
        : [...this.whole(list, value, true), ...this.fields(list, value)];
    });
  }

  private isWireOrEngine(value: ts.Expression): boolean {
    const declaration = this.checker.getTypeAtLocation(value).symbol?.declarations?.[0];
    return /\/kit\/(?:wire\/|engine\.ts)/.test(declaration?.getSourceFile().fileName ?? '');
  }

  private whole(label: string, value: ts.Expression, isStored: boolean, typed: ts.Node = value): Copy[] {
    return isWrittenOut(value) ? [] : [{ label, type: this.checker.getTypeAtLocation(typed), value, isStored }];
  }

  /** The fields of a record, or of the records in a list. */
  private fields(label: string, value: ts.Expression): Copy[] {
    const whole = this.checker.getTypeAtLocation(value).getNonNullableType();
    const record = this.shape(value) === 'list' ? whole.getNumberIndexType()! : whole;
    if (isWrittenOut(value) || shapeOf(this.checker, record) !== 'record') return [];
    return record
      .getProperties()
      .filter(
        ({ name, declarations }) =>
          !LATER_FIELDS.test(name) && declarations?.[0]?.getSourceFile() !== value.getSourceFile(),
      )
      .map((field) => ({
        label: `${label}.${field.name}`,
        type: this.checker.getTypeOfSymbol(field),
        value,
        field: field.name,
        isStored: true,
      }));
  }

  private shape(value: ts.Expression): Shape {
    return shapeOf(this.checker, this.checker.getTypeAtLocation(value));
  }
}

/** Whether an expression is a constant, or a literal whose members are copies of their own. */
function isWrittenOut(value: ts.Expression): boolean {
  if (ts.isArrayLiteralExpression(value)) return !value.elements.some(ts.isSpreadElement);
  if (ts.isLiteralExpression(value) || ts.isObjectLiteralExpression(value)) return true;
  return /^(?:true|false|undefined|[A-Z][\w.]*|new Uint8Array\(0\))$/.test(value.getText());
}

/** `raftState` for `peer.raftState`, and `propose` for `raft.propose(data)`. */
export function lastName(node: ts.Expression): string {
  if (ts.isPropertyAccessExpression(node)) return node.name.text;
  if (ts.isCallExpression(node) || ts.isNonNullExpression(node)) return lastName(node.expression);
  return ts.isIdentifier(node) ? node.text : 'value';
}
