import { type AnyNode, type BinaryExpression, parse } from 'acorn';

import type { SourceLine } from '#harness/simulation/code-source';
import type { SourceLines } from '#harness/workers/loader/source-lines';
import { type Insertion, childrenOf, withInsertions } from '#harness/workers/loader/syntax-tree';

/** The name under which instrumented code finds its `ProbeCalls`. */
export const PROBES = '__probes';

/**
 * What a probe observes, and what its switch changes:
 *
 * - `reached`: a statement runs. It has no switch.
 * - `effect`: a statement runs that is only there for its effect. The switch skips it.
 * - `true`, `false`: a condition has this value. The switch inverts it.
 * - `equal`: both sides of `<`, `<=`, `>` or `>=` are equal. The switch inverts the result.
 * - `more`, `less`: a sum or difference is computed. The switch makes it larger or smaller by one.
 */
export type ProbeKind = 'reached' | 'effect' | 'true' | 'false' | 'equal' | 'more' | 'less';

export interface Probe extends SourceLine {
  readonly kind: ProbeKind;
}

const ORDERS: ReadonlySet<string> = new Set(['<', '<=', '>', '>=']);
const EQUALITIES: ReadonlySet<string> = new Set(['===', '!==', '==', '!=']);
const CONTROL_FLOW = /^(?:Return|Throw|Break|Continue|For|ForOf|ForIn|While|DoWhile|Switch|Try)Statement$/;

/** Matches the names of the functions that the compiler adds for imports, exports, decorators and `using`. */
const OF_COMPILER = /^_(?:_|export|interop_|getRequireWildcardCache)/;

/**
 * Inserts probes into the named functions of a compiled file. Every line keeps its number.
 *
 * @param code the result of `toJavaScript`
 * @param probes receives the new probes. The id of a probe is its index.
 */
export function instrument(code: string, lines: SourceLines, probes: Probe[]): string {
  const instrumenter = new Instrumenter(code, lines, probes);
  const program = parse(code, { ecmaVersion: 'latest', locations: true });
  for (const node of program.body) {
    const declared = node.type === 'VariableDeclaration' ? node.declarations[0]! : node;
    const isOfCompiler = 'id' in declared && declared.id?.type === 'Identifier' && OF_COMPILER.test(declared.id.name);
    if (node.type.endsWith('Declaration') && !isOfCompiler) instrumenter.visit(node, program, false);
  }
  return withInsertions(code, instrumenter.insertions);
}

class Instrumenter {
  readonly insertions: Insertion[] = [];

  constructor(
    private readonly code: string,
    private readonly lines: SourceLines,
    private readonly probes: Probe[],
  ) {}

  /** @param isCondition whether only the truth of the node's value matters */
  visit(node: AnyNode, parent: AnyNode, isCondition: boolean): void {
    const wrappers = this.wrappers(node, parent, isCondition);
    for (const [text] of wrappers) this.insertions.push({ at: node.start, text: ` ${text}` });
    const test = 'test' in node && node.type !== 'SwitchCase' ? node.test : undefined;
    for (const child of childrenOf(node)) this.visit(child, node, child === test || (isCondition && isAndOr(node)));
    for (const [, text] of wrappers.reverse()) this.insertions.push({ at: node.end, text });
  }

  /** The texts to insert before and after a node, the outermost pair first. */
  private wrappers(node: AnyNode, parent: AnyNode, isCondition: boolean): [string, string][] {
    const source = this.lines.at(node.loc!.start);
    if (source === undefined || source.by === '') return [];
    const add = (...kinds: ProbeKind[]): number =>
      this.probes.push(...kinds.map((kind) => ({ ...source, kind }))) - kinds.length;
    const statement = (kind: ProbeKind): string => `${PROBES}.statement(${add(kind)})`;
    if (node.type === 'ExpressionStatement') return [[`{if(${statement('effect')})`, '}']];
    if (CONTROL_FLOW.test(node.type) && parent.type !== 'LabeledStatement') return [[`{${statement('reached')};`, '}']];
    if (node.type === 'VariableDeclaration' && parent.type === 'BlockStatement')
      return [[`${statement('reached')};`, '']];
    const wrappers: [string, string][] = [];
    if (parent.type === 'ArrowFunctionExpression' && parent.expression && parent.body === node)
      wrappers.push([`(${statement('reached')},`, ')']);
    if (node.type === 'BinaryExpression' && ORDERS.has(node.operator)) {
      this.quoteOperator(node);
      wrappers.push([`${PROBES}.order(${add('true', 'false', 'equal')},`, ')']);
    } else if (isCondition ? !isAndOr(node) : isBoolean(node)) {
      wrappers.push([`${PROBES}.condition(${add('true', 'false')},(`, '))']);
    } else if (node.type === 'BinaryExpression' && (node.operator === '+' || node.operator === '-')) {
      wrappers.push([`${PROBES}.sum(${add('more', 'less')},`, ')']);
    }
    return wrappers;
  }

  /** Turns `a < b` into the arguments `a, "<", b`. */
  private quoteOperator({ left, operator, right }: BinaryExpression): void {
    const between = this.code.slice(left.end, right.start);
    const withoutComments = between.replace(/\/\/.*|\/\*[^]*?\*\//g, (comment) => ' '.repeat(comment.length));
    const at = left.end + withoutComments.indexOf(operator);
    this.insertions.push({ at, text: ',"' }, { at: at + operator.length, text: '",' });
  }
}

function isAndOr(node: AnyNode): boolean {
  return node.type === 'LogicalExpression' && node.operator !== '??';
}

function isBoolean(node: AnyNode): boolean {
  if (node.type === 'Literal') return typeof node.value === 'boolean';
  if (node.type === 'UnaryExpression') return node.operator === '!';
  return node.type === 'BinaryExpression' && EQUALITIES.has(node.operator);
}
