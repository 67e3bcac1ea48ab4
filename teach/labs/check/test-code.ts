/** Reads a lab's tests with the type checker. A run would miss a check that only wrong code reaches. */
import { resolve } from 'node:path';

import { diffChars } from 'diff';
import ts from 'typescript';

import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { Code } from '#grader/diagnosis/javascript-slips/code';
import { PROMISE_RULES } from '#grader/diagnosis/javascript-slips/promises';
import { descendants } from '#grader/diagnosis/javascript-slips/syntax';
import { firstLine } from '#grader/exam/source';
import { INSTEAD_OF_CLOCK, INSTEAD_OF_TIMER } from '#grader/lab/real-time';
import { sectionsOf } from '#grader/next/outline';
import { findSection } from '#grader/next/page-section';
import { anchorOfName } from '#grader/next/slug';
import { isBelow } from '#server/system/paths';
import { PAGE_FILE, shown } from '#teach/labs/lab-folder';

import type { Detail } from './report';

/** The functions of the API whose first argument is a property. */
const CHECKS = ['check', 'eventually', 'checkLinearizable'];

const FILE_OF_API = /\/grader\/lab\/[\w.-]+$/;
const FILE_OF_ASSERT = /\/@types\/node\/assert\b/;

const FILE_OF_PLATFORM = /\/(?:@types\/node\/|lib\.[\w.]+\.d\.ts$)/;

/** What differs between two runs of a seed, and its replacement. A member has the name of its interface before it. */
const UNREPEATABLE: ReadonlyMap<string, string> = new Map([
  ['Math.random', 'world.random'],
  ...['Date', 'DateConstructor.now', 'Performance.now', 'Process.hrtime', 'Process.uptime'].map(
    (name) => [name, INSTEAD_OF_CLOCK] as const,
  ),
  ...['setTimeout', 'setInterval', 'setImmediate', 'Scheduler.wait', 'Scheduler.yield'].map(
    (name) => [name, INSTEAD_OF_TIMER] as const,
  ),
]);

const COMPARISON = /^(?:[!=]==?|[<>]=?)$/;

/** The search for a promise in a checked value ends after this many types. */
const TYPES_MAX = 200;

export function at(node: ts.Node, message: string, file = node.getSourceFile().fileName): Detail {
  return { text: `${shown(file)}:${firstLine(node)}: ${message}` };
}

export class TestCode {
  /** The files in the lab's folder, and the others that its tests use. */
  readonly files: readonly ts.SourceFile[];
  private readonly code: Code;
  /** For each call of `test` that belongs to the lab: all code that it can run. */
  private readonly tests: ReadonlyMap<ts.Node, readonly ts.Node[]>;
  private readonly used: readonly ts.Node[];

  /**
   * @param listed the files that the course file lists, for any part
   * @param isOwn whether the instructor has written a file for tests
   */
  constructor(
    program: ts.Program,
    lab: OwnLabSource,
    listed: readonly string[],
    private readonly isOwn: (file: string) => boolean,
  ) {
    this.code = new Code(program, []);
    const isInLab = ({ fileName }: ts.SourceFile): boolean => isOwn(fileName) && isBelow(lab.folder, resolve(fileName));
    const roots = program.getSourceFiles().filter((file) => isInLab(file) || listed.includes(resolve(file.fileName)));
    const partOf = (test: ts.CallExpression): string | undefined =>
      this.textsOf(optionOf(test.arguments[1], 'part'))?.[0] ?? (isInLab(test.getSourceFile()) ? lab.name : undefined);
    const tests = roots.flatMap((file) => this.testsIn(file)).filter((test) => partOf(test) === lab.name);
    this.tests = new Map(tests.map((test) => [test, this.reachedFrom(test)]));
    this.used = [...new Set([...this.tests.values()].flat())];
    this.files = [...new Set([...roots.filter(isInLab), ...this.used.map((node) => node.getSourceFile())])];
  }

  testsIn(file: ts.SourceFile): ts.CallExpression[] {
    return descendants(file).filter((node) => this.isCallOf(['test'], node));
  }

  mistakes(): Detail[] {
    const idle = [...this.tests].filter(([, reached]) => !reached.some((node) => this.isCheck(node)));
    const ofNodes = this.used.flatMap((node) => {
      const message = this.promiseMistake(node) ?? this.unrepeatableUse(node);
      return message === undefined ? [] : at(node, message);
    });
    const advice = 'Call check, world.eventually or world.checkLinearizable.';
    return [...ofNodes, ...idle.map(([test]) => at(test, `this test checks nothing. ${advice}`))];
  }

  /** The properties that are no heading of the page, and those whose text is known only in a run. */
  checkProperties(page: string): { wrong: Detail[]; unknown: Detail[] } {
    const checks = this.used.filter((node) => this.isCallOf(CHECKS, node));
    const properties = new Set(checks.flatMap(({ arguments: [first] }) => (first ? this.originsOf(first) : [])));
    const wrong = [...properties].flatMap((node) =>
      (this.textsOf(node) ?? [])
        .filter((text) => findSection(page, anchorOfName(text)) === undefined)
        .map((text) => at(node, `'${text}' is not a heading of ${PAGE_FILE}. ${suggestHeading(text, page)}`)),
    );
    const unknown = [...properties].filter((node) => this.textsOf(node) === undefined);
    return { wrong, unknown: unknown.map((node) => at(node, node.getText())) };
  }

  private promiseMistake(node: ts.Node): string | undefined {
    const key = ['found', 'expected'].find((each) => this.hasPromise(this.checkedType(node, each)));
    if (key !== undefined) return `${key} has a promise instead of its result. Write \`await\` before the call.`;
    if (this.comparesPromise(node))
      return 'This compares a promise instead of its result. Write `await` before the call.';
    return PROMISE_RULES.map((rule) => rule(node, this.code)).find((advice) => advice !== undefined)?.message;
  }

  /** If a node is a call of `check` or `eventually`: the type of the value that it takes for `key`. */
  private checkedType(node: ts.Node, key: string): ts.Type | undefined {
    const { checker } = this.code;
    const expectation = this.isCallOf(['check', 'eventually'], node) ? node.arguments[1] : undefined;
    const field = expectation && this.code.type(expectation).getProperty(key);
    const type = field && checker.getTypeOfSymbol(field);
    // `eventually` awaits the result of its function.
    const [signature] = type?.getCallSignatures() ?? [];
    return signature === undefined ? type : checker.getAwaitedType(signature.getReturnType());
  }

  /** Whether a value of this type can be a promise, or a collection or a plain object that holds one. */
  private hasPromise(whole: ts.Type | undefined): boolean {
    const { code } = this;
    const types = new Set(whole === undefined ? [] : [whole]);
    // The loop also visits the types that it adds. A generic type can contain ever new types.
    for (const type of types) {
      if (code.typeKind(type) === 'promise') return true;
      if (types.size < TYPES_MAX) for (const inner of this.typesIn(type)) types.add(inner);
    }
    return false;
  }

  private typesIn(type: ts.Type): readonly ts.Type[] {
    const { checker } = this.code;
    if (type.isUnion()) return type.types;
    if ((type.flags & ts.TypeFlags.Object) === 0 || type.isClass()) return [];
    const isCollection = ['array', 'set', 'map'].includes(this.code.typeKind(type));
    if (isCollection) return checker.getTypeArguments(type as ts.TypeReference);
    const values = checker.getIndexInfosOfType(type).map((info) => info.type);
    return [...values, ...type.getProperties().map((field) => checker.getTypeOfSymbol(field))];
  }

  /** A promise may be compared with another one, and a variable may not have its promise yet. */
  private comparesPromise(node: ts.Node): boolean {
    if (!ts.isBinaryExpression(node) || !COMPARISON.test(node.operatorToken.getText())) return false;
    const others = [node.left, node.right].filter((side) => this.code.kind(side) !== 'promise');
    return others.length === 1 && !['undefined', 'null'].includes(others[0]!.getText());
  }

  private unrepeatableUse(node: ts.Node): string | undefined {
    const declaration = this.declarationOf(node);
    if (declaration === undefined || !FILE_OF_PLATFORM.test(declaration.getSourceFile().fileName)) return undefined;
    const owner = ts.isInterfaceDeclaration(declaration.parent) ? `${declaration.parent.name.text}.` : '';
    const name = owner + (ts.getNameOfDeclaration(declaration)?.getText() ?? '');
    const instead = UNREPEATABLE.get(name);
    const use = ts.isPropertyAccessExpression(node.parent) && node.parent.name === node ? node.parent : node;
    if (instead === undefined || ts.isTypeQueryNode(use.parent)) return undefined;
    if (name === 'Date' && !readsClock(use)) return undefined;
    return `${(name === 'Date' ? use.parent : use).getText()} differs between two runs of a seed. Use ${instead}.`;
  }

  private isCheck(node: ts.Node): boolean {
    return this.isCallOf(CHECKS, node) || FILE_OF_ASSERT.test(this.calleeOf(node)?.getSourceFile().fileName ?? '');
  }

  private isCallOf(names: readonly string[], node: ts.Node): node is ts.CallExpression {
    const declaration = this.calleeOf(node);
    if (declaration === undefined || !FILE_OF_API.test(declaration.getSourceFile().fileName)) return false;
    return names.includes(ts.getNameOfDeclaration(declaration)?.getText() ?? '');
  }

  private calleeOf(node: ts.Node): ts.Declaration | undefined {
    return ts.isCallExpression(node) ? this.code.checker.getResolvedSignature(node)?.declaration : undefined;
  }

  /** The nodes of `root`, and of the instructor's declarations that they name, directly or through others. */
  private reachedFrom(root: ts.Node): ts.Node[] {
    // The loop also visits the nodes that it adds.
    const reached = new Set(descendants(root));
    for (const node of reached) {
      const declaration = this.declarationOf(node);
      if (declaration === undefined || reached.has(declaration)) continue;
      if (!this.isOwn(declaration.getSourceFile().fileName) || ts.isSourceFile(declaration)) continue;
      for (const inner of [...descendants(declaration), ...suppliersOf(declaration)]) reached.add(inner);
    }
    return [...reached];
  }

  private declarationOf(node: ts.Node): ts.Declaration | undefined {
    if (!ts.isIdentifier(node)) return undefined;
    const { checker } = this.code;
    const symbol = ts.isShorthandPropertyAssignment(node.parent)
      ? checker.getShorthandAssignmentValueSymbol(node.parent)
      : checker.getSymbolAtLocation(node);
    const isImported = symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    return (isImported ? checker.getAliasedSymbol(symbol) : symbol)?.valueDeclaration;
  }

  /** Follows a value back through constants and the parameters of helpers, until its type lists its texts. */
  private originsOf(value: ts.Expression, seen: readonly ts.Node[] = []): ts.Expression[] {
    const declaration = this.declarationOf(value);
    if (declaration === undefined || this.textsOf(value) !== undefined) return [value];
    if (seen.includes(declaration)) return [];
    const given = ts.isParameter(declaration) ? this.argumentsFor(declaration) : [valueOf(declaration) ?? []].flat();
    return given.length === 0 ? [value] : given.flatMap((each) => this.originsOf(each, [...seen, declaration]));
  }

  private argumentsFor(parameter: ts.ParameterDeclaration): ts.Expression[] {
    const position = parameter.parent.parameters.indexOf(parameter);
    return this.used
      .filter((node): node is ts.CallExpression => this.calleeOf(node) === parameter.parent)
      .flatMap((call) => call.arguments[position] ?? parameter.initializer ?? []);
  }

  /** The texts that a value can be; `undefined` if its type does not list them. */
  private textsOf(value: ts.Node | undefined): string[] | undefined {
    const type = value && this.code.type(value);
    const members = type?.isUnion() === true ? type.types : type && [type];
    return members?.every((each) => each.isStringLiteral()) ? members.map((each) => each.value) : undefined;
  }
}

/** The code that gives a variable its value, if that is outside of its declaration: a loop's list, or an object. */
function suppliersOf(declaration: ts.Declaration): ts.Node[] {
  const variable = ts.isBindingElement(declaration) ? ts.walkUpBindingElementsAndPatterns(declaration) : declaration;
  if (!ts.isVariableDeclaration(variable)) return [];
  const loop = variable.parent.parent;
  return descendants(ts.isForOfStatement(loop) ? loop.expression : variable);
}

/** The expression that a constant stands for, also in `const [a, b] = [1, 2]`. */
function valueOf(declaration: ts.Node): ts.Expression | undefined {
  if (ts.isVariableDeclaration(declaration))
    return (ts.getCombinedNodeFlags(declaration) & ts.NodeFlags.Const) === 0 ? undefined : declaration.initializer;
  if (!ts.isBindingElement(declaration)) return undefined;
  const { parent: pattern, name, propertyName = name } = declaration;
  const whole = valueOf(pattern.parent);
  if (ts.isObjectBindingPattern(pattern)) return optionOf(whole, propertyName.getText());
  return whole && ts.isArrayLiteralExpression(whole)
    ? whole.elements[pattern.elements.indexOf(declaration)]
    : undefined;
}

function optionOf(options: ts.Expression | undefined, key: string): ts.Expression | undefined {
  if (options === undefined || !ts.isObjectLiteralExpression(options)) return undefined;
  const option = options.properties.find(({ name }) => name?.getText() === key);
  if (option !== undefined && ts.isShorthandPropertyAssignment(option)) return option.name;
  return option !== undefined && ts.isPropertyAssignment(option) ? option.initializer : undefined;
}

/** Whether a use of `Date` is `new Date()` or `Date()`. */
function readsClock(date: ts.Node): boolean {
  const { parent } = date;
  if (ts.isNewExpression(parent)) return (parent.arguments?.length ?? 0) === 0;
  return ts.isCallExpression(parent) && parent.expression === date;
}

function suggestHeading(property: string, page: string): string {
  const distance = (heading: string): number =>
    diffChars(property, heading, { ignoreCase: true })
      .filter(({ added, removed }) => added || removed)
      .reduce((sum, { count }) => sum + count, 0) /
    (property.length + heading.length);
  const headings = sectionsOf(page).map(({ text }) => text);
  const [nearest] = headings.sort((left, right) => distance(left) - distance(right));
  return `Add it, or use the nearest one, '${nearest}'.`;
}
