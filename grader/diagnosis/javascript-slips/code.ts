import ts from 'typescript';

import type { Advice } from './slip';
import { type MethodCall, isConstant, methodCall, unwrap } from './syntax';

/** Examines one node. A rule returns `undefined` unless the node is certainly a slip. */
export type Rule = (node: ts.Node, code: Code) => Advice | undefined;

/** What a value is at run time. `other` includes `any`, and unions of several kinds: no rule speaks about those. */
export type Kind = 'array' | 'bigint' | 'bytes' | 'map' | 'number' | 'object' | 'other' | 'promise' | 'set' | 'string';

const KINDS_BY_NAME: ReadonlyMap<string, Kind> = new Map([
  ['Uint8Array', 'bytes'],
  ['Promise', 'promise'],
  ['PromiseLike', 'promise'],
  ['Map', 'map'],
  ['ReadonlyMap', 'map'],
  ['Set', 'set'],
  ['ReadonlySet', 'set'],
]);

/** Answers the rules' questions about the types and names of a program. */
export class Code {
  readonly checker: ts.TypeChecker;

  /** @param files the files of the solution */
  constructor(
    private readonly program: ts.Program,
    readonly files: readonly ts.SourceFile[],
  ) {
    this.checker = program.getTypeChecker();
  }

  type(node: ts.Node): ts.Type {
    return this.checker.getTypeAtLocation(node);
  }

  /** The kind of an expression's value, if it is not `undefined` or `null`. */
  kind(node: ts.Node): Kind {
    return this.typeKind(this.type(node));
  }

  typeKind(type: ts.Type | undefined): Kind {
    if (type === undefined) return 'other';
    const present = (this.checker.getBaseConstraintOfType(type) ?? type).getNonNullableType();
    const [first, ...others] = (present.isUnion() ? present.types : [present]).map((one) => this.memberKind(one));
    return others.every((kind) => kind === first) ? first! : 'other';
  }

  private memberKind(type: ts.Type): Kind {
    if (type.flags & ts.TypeFlags.BigIntLike) return 'bigint';
    if (type.flags & ts.TypeFlags.NumberLike) return 'number';
    if (type.flags & ts.TypeFlags.StringLike) return 'string';
    if (!(type.flags & ts.TypeFlags.Object)) return 'other';
    if (this.checker.isArrayType(type) || this.checker.isTupleType(type)) return 'array';
    const symbol = type.getSymbol();
    if (!this.isBuiltIn(symbol?.declarations?.[0])) return 'object';
    return KINDS_BY_NAME.get(symbol!.name) ?? 'other';
  }

  /** The type of the elements of an array or a set, or of the keys of a map. */
  elementType(type: ts.Type | undefined): ts.Type | undefined {
    const kind = this.typeKind(type);
    const present = type?.getNonNullableType();
    if (kind === 'array') return present!.getNumberIndexType();
    const isCollection = (kind === 'set' || kind === 'map') && (present!.flags & ts.TypeFlags.Object) !== 0;
    return isCollection ? this.checker.getTypeArguments(present as ts.TypeReference)[0] : undefined;
  }

  /** The parts of a call, if it calls one of the named methods of an array, a map or a set. */
  collectionCall(node: ts.Node, names: readonly string[]): MethodCall | undefined {
    const call = methodCall(node);
    return call !== undefined && names.includes(call.name) && this.isCollection(call.receiver) ? call : undefined;
  }

  isCollection(node: ts.Node): boolean {
    return ['array', 'map', 'set'].includes(this.kind(node));
  }

  /** Whether a declaration belongs to JavaScript itself. */
  private isBuiltIn(declaration: ts.Node | undefined): boolean {
    return declaration !== undefined && this.program.isSourceFileDefaultLibrary(declaration.getSourceFile());
  }

  /** The declaration of a variable or a property. Imports are followed. */
  declaration(node: ts.Expression): ts.Declaration | undefined {
    const name = unwrap(node);
    const symbol =
      ts.isShorthandPropertyAssignment(name.parent) && name.parent.name === name
        ? this.checker.getShorthandAssignmentValueSymbol(name.parent)
        : this.checker.getSymbolAtLocation(name);
    const isImport = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    return (isImport ? this.checker.getAliasedSymbol(symbol) : symbol)?.valueDeclaration;
  }

  /** The initializer if `node` names a constant, otherwise `node` itself. */
  definition(node: ts.Expression): ts.Expression {
    const name = unwrap(node);
    const declaration = ts.isIdentifier(name) ? this.declaration(name) : undefined;
    return declaration !== undefined && isConstant(declaration) ? unwrap(declaration.initializer ?? name) : name;
  }
}
