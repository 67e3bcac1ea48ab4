/**
 * The mechanical changes of a file. A **mutation** replaces a few characters of one line, or removes a statement. The
 * changes keep the types of all expressions, so that the compiler would not reveal them.
 */
import ts from 'typescript';

import type { LineChange } from './exam';
import { type Source, type SourceFunction, firstLine, functionsIn, lastLine, parse } from './source';

export interface Mutation {
  readonly source: Source;
  readonly function: SourceFunction;
  readonly kind: MutationKind;
  /** The code that is replaced, and the code that replaces it. */
  readonly from: string;
  readonly to: string;
  readonly change: LineChange;
  /** The lines of the innermost statement. If a probe in them is hit, the changed code may run. */
  readonly statement: { readonly first: number; readonly last: number };
}

/**
 * `guard` removes an `if` statement that leaves early, and `removal` any other statement. `condition` drops one half of
 * a condition or of a limit, and `always` makes a conditional statement run in every case.
 */
export type MutationKind =
  | 'boundary'
  | 'operator'
  | 'condition'
  | 'always'
  | 'operand'
  | 'value'
  | 'await'
  | 'guard'
  | 'removal';

export type Replacement = readonly [MutationKind, string];

const REMOVED_LINES_MAX = 5;

export function mutationsOf(source: Source): Mutation[] {
  return mutationsWith(source, () => []);
}

/** @param further gives the replacements of a node besides those of an exam */
export function mutationsWith(source: Source, further: (node: ts.Node) => readonly Replacement[]): Mutation[] {
  return functionsIn(parse(source.text)).flatMap((inside) => {
    const found: Mutation[] = [];
    const visit = (node: ts.Node): void => {
      // A change of a type has no effect, and one of an error's text teaches nothing.
      if (ts.isTypeNode(node) || ts.isTemplateExpression(node)) return;
      if (restrictsAction(node)) found.push(mutation(source, inside, node, ['always', 'true']));
      for (const replacement of [...replacementsOf(node, inside.node), ...further(node)])
        found.push(mutation(source, inside, node, replacement));
      ts.forEachChild(node, visit);
    };
    visit(inside.node);
    return found;
  });
}

export function isRemoval({ kind }: Mutation): boolean {
  return kind === 'guard' || kind === 'removal';
}

/** Whether a mutation removes or shifts a check, or removes a wait. The others change what the code does. */
export function weakensGuard({ kind, to }: Mutation): boolean {
  return kind === 'boundary' ? /[<>]=? /.test(to) : ['guard', 'condition', 'always', 'await'].includes(kind);
}

/** Identifies a mutation without a path of the machine. */
export function nameOf({ change: { file, line, after } }: Mutation): string {
  return `${file}:${line} ${after}`;
}

/** The text of a file after a change. */
export function applyChange(text: string, { line, after }: LineChange): string {
  const lines = after.split('\n');
  return text
    .split(/\r\n?|\n/)
    .toSpliced(line - 1, lines.length, ...lines)
    .join('\n');
}

/** The change that replaces a node. If `to` is empty, it removes the node's lines. */
export function replaceNode({ text, file }: Pick<Source, 'text' | 'file'>, node: ts.Node, to: string): LineChange {
  const [start, from] = [node.getStart(), node.getText()];
  const head = text.slice(text.lastIndexOf('\n', start) + 1, start);
  const tail = /.*/.exec(text.slice(node.end))![0];
  const after = to === '' ? from.replace(/[^\n]/g, '') : head + to + tail;
  return { file, line: firstLine(node), before: head + from + tail, after };
}

export function mutation(source: Source, inside: SourceFunction, node: ts.Node, [kind, to]: Replacement): Mutation {
  const statement = ts.findAncestor(node, ts.isStatement) ?? inside.node;
  return {
    source,
    function: inside,
    kind,
    from: node.getText(),
    to,
    change: replaceNode(source, node, to),
    statement: { first: firstLine(statement), last: lastLine(node) },
  };
}

function replacementsOf(node: ts.Node, inside: ts.Node): readonly Replacement[] {
  const removals: Replacement[] = isRemovable(node) ? [[isGuard(node) ? 'guard' : 'removal', '']] : [];
  if (firstLine(node) !== lastLine(node)) return removals;
  if (ts.isBinaryExpression(node)) return ofBinary(node);
  if (ts.isIdentifier(node)) return similarNames(node, inside).map((name) => ['operand', name]);
  // The key quotes `sync: true`, because `true` alone would say nothing.
  if (ts.isPropertyAssignment(node) || ts.isReturnStatement(node) || ts.isArrowFunction(node)) {
    const [, head, value, end] = /^(\w+: |return |\([^)]*\) => )(true|false)(;?)$/.exec(node.getText()) ?? [];
    if (value !== undefined) return [['value', `${head}${value !== 'true'}${end}`]];
  }
  if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken)
    return ts.isCallExpression(node.operand) ? [['operator', node.operand.getText()]] : [];
  if (ts.isAwaitExpression(node) && ts.isExpressionStatement(node.parent))
    return [['await', node.expression.getText()]];
  if (ts.isPropertyAccessExpression(node) && ts.isCallExpression(node.parent) && node.parent.expression === node) {
    const opposite = OPPOSITE_METHODS.get(node.name.text);
    return opposite === undefined ? [] : [['operator', node.getText().slice(0, -node.name.text.length) + opposite]];
  }
  if (ts.isCallExpression(node) && LIMITS.includes(node.expression.getText()) && node.arguments.length === 2)
    return node.arguments.filter(isOperand).map((argument) => ['condition', argument.getText()]);
  if (ts.isBreakStatement(node) && ts.isIfStatement(node.parent) && isInLoop(node)) return [['operator', 'continue;']];
  if (ts.isContinueStatement(node) && node.label === undefined) return [...removals, ['operator', 'break;']];
  return removals;
}

const LIMITS = ['Math.min', 'Math.max'];

const OPPOSITE_METHODS: ReadonlyMap<string, string> = new Map(
  Object.entries({ min: 'max', max: 'min', some: 'every', every: 'some', floor: 'ceil', ceil: 'floor' }),
);

const BOUNDARIES: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>' };
const OPPOSITES: Readonly<Record<string, string>> = {
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
  '===': '!==',
  '!==': '===',
  '==': '!=',
  '!=': '==',
  '&&': '||',
  '||': '&&',
  '-': '+',
  '+=': '-=',
  '-=': '+=',
};

/** The other names in the function that end in the same word, and so probably have the same type: `commitVersion`. */
function similarNames(node: ts.Identifier, inside: ts.Node): string[] {
  const wordOf = (name: string): string | undefined =>
    /(?:timestamp|version|index|term)$/.exec(name.toLowerCase())?.[0];
  const { parent, text } = node;
  const isValue = ts.isCallExpression(parent)
    ? parent.expression !== node
    : ts.isBinaryExpression(parent) && parent.right === node;
  if (!isValue || wordOf(text) === undefined) return [];
  const names = new Set<string>();
  const visit = (each: ts.Node): void => {
    const isDeclaration = ts.isParameter(each) || ts.isBindingElement(each) || ts.isVariableDeclaration(each);
    if (isDeclaration && each.end < node.getStart() && ts.isIdentifier(each.name)) names.add(each.name.text);
    ts.forEachChild(each, visit);
  };
  visit(inside);
  return [...names].filter((name) => name !== text && wordOf(name) === wordOf(text));
}

/** Whether an expression can stand anywhere without parentheses, and is not a constant. */
function isOperand(node: ts.Node): boolean {
  return ts.isIdentifier(node) || ts.isPropertyAccessExpression(node) || ts.isCallExpression(node);
}

function ofBinary(node: ts.BinaryExpression): Replacement[] {
  const { left, operatorToken, right } = node;
  const [first, operator, second] = [left.getText(), operatorToken.getText(), right.getText()];
  const found: Replacement[] = [];
  if (operator === '&&' || operator === '||') {
    if (!isCondition(node) && !/^!|[<>]|[=!]=/.test(first)) return [];
    if (!narrowsType(right)) found.push(['condition', first]);
    if (!narrowsType(left)) found.push(['condition', second]);
    // With three operands, another operator would also change how they are grouped.
    if (found.length < 2 || /&&|\|\|/.test(first + second)) return found;
  } else if (narrowsType(node)) return [];
  if (['+', '-'].includes(operator) && ['1', '1n'].includes(second)) found.push(['boundary', first]);
  if (operator === '=' && ['true', 'false'].includes(second)) found.push(['value', `${first} = ${second !== 'true'}`]);
  if (operator in BOUNDARIES) found.push(['boundary', `${first} ${BOUNDARIES[operator]} ${second}`]);
  const isComparator = operator === '-' && ts.isArrowFunction(node.parent);
  if (operator in OPPOSITES && !isComparator) found.push(['operator', `${first} ${OPPOSITES[operator]} ${second}`]);
  return found;
}

/** Whether only the truth of an expression matters. In `found && found.value`, the value does. */
function isCondition(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isConditionalExpression(parent)) return parent.condition === node;
  const isLogical = ts.isBinaryExpression(parent) && ['&&', '||'].includes(parent.operatorToken.getText());
  if (ts.isParenthesizedExpression(parent) || isLogical) return isCondition(parent);
  return ts.isIfStatement(parent) || ts.isIterationStatement(parent, false) || ts.isPrefixUnaryExpression(parent);
}

/** Whether the code after a condition probably needs it in order to compile: `lock !== undefined`. */
function narrowsType(condition: ts.Node): boolean {
  return /[=!]= (?:undefined|null)\b|\binstanceof\b|\btypeof\b/.test(condition.getText());
}

/** Whether a statement refuses or skips a case: it leaves early, and does at most one other thing. */
function isGuard(node: ts.Node): boolean {
  if (!ts.isIfStatement(node)) return false;
  const body = bodyOf(node);
  const calls = body.some((each) => each.getText().includes('('));
  return body.length <= 2 && leaves(body) && !(calls && isDispatch(node.expression));
}

/** Whether a condition selects the main action, as in `if (type === Type.Put) return put(…)`. */
function isDispatch(condition: ts.Node): boolean {
  return /^[\w.?!]+ ===? (?:[A-Z]\w*\.\w+|'[^']*')$/.test(condition.getText());
}

/** Whether an expression is the condition of an `if` statement that does something and then continues. */
function restrictsAction(node: ts.Node): boolean {
  const { parent } = node;
  if (!ts.isIfStatement(parent) || parent.expression !== node || parent.elseStatement !== undefined) return false;
  // `if (error) report(error)` has no meaning without its condition.
  if (ts.isIdentifier(node) || narrowsType(node) || isDispatch(node)) return false;
  return firstLine(node) === lastLine(node) && !leaves(bodyOf(parent));
}

function bodyOf({ thenStatement }: ts.IfStatement): readonly ts.Statement[] {
  return ts.isBlock(thenStatement) ? thenStatement.statements : [thenStatement];
}

function leaves(body: readonly ts.Statement[]): boolean {
  return body.some(
    (each) => ts.isReturnStatement(each) || ts.isThrowStatement(each) || ts.isBreakOrContinueStatement(each),
  );
}

/** Whether a statement has its lines to itself, and declares nothing. */
export function isRemovable(node: ts.Node): boolean {
  const isPlain =
    ts.isExpressionStatement(node) ||
    ts.isIterationStatement(node, false) ||
    (ts.isReturnStatement(node) && node.expression === undefined) ||
    // The code after a check for `undefined` does not compile without it.
    (ts.isIfStatement(node) &&
      node.elseStatement === undefined &&
      !/^\w+ === undefined$/.test(node.expression.getText()));
  if (!isPlain || !(ts.isBlock(node.parent) || ts.isCaseClause(node.parent))) return false;
  const { text } = node.getSourceFile();
  const head = text.slice(text.lastIndexOf('\n', node.getStart()) + 1, node.getStart());
  const isAlone = head.trim() === '' && /^ *(?:\/\/.*)?(?:\n|$)/.test(text.slice(node.end));
  return isAlone && lastLine(node) - firstLine(node) < REMOVED_LINES_MAX;
}

function isInLoop(node: ts.Node): boolean {
  const left = ts.findAncestor(node, (each) => ts.isIterationStatement(each, false) || ts.isSwitchStatement(each));
  return left !== undefined && !ts.isSwitchStatement(left);
}
