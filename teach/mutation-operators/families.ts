/**
 * The four families of generated mutants that change data. Each turns a copy, or the read of a setting, into changes
 * of the code.
 *
 * - `drop`: a copied field is absent, or has the zero value of its type.
 * - `cut`: bytes are zero after the 32nd, a number keeps 32 bits, a bigint goes through `Number`, and a list keeps its
 *   first items. Enums, booleans and counters are not cut.
 * - `fix`: a setting is read as its default.
 * - `reuse`: bytes that a function produces are in a buffer that the next call overwrites.
 *
 * Constants are not changed.
 */
import ts from 'typescript';

import { schedulerConfigWithDefaults } from '#cluster/scheduler/scheduler-config';
import { descendants } from '#grader/diagnosis/javascript-slips/syntax';
import { ELECTION_TIMEOUT, HEARTBEAT_INTERVAL } from '#grader/parts/scenarios/settings';
import { raftConfigWithDefaults } from '#kit/raft/config';

import { type Copy, type Shape, copiesIn, shapeOf } from './copies';

export interface FamilyChange {
  /** Only the zoo makes the last three: see `tools/mutation-testing/generated/thresholds.ts`. */
  readonly family: 'drop' | 'cut' | 'fix' | 'reuse' | 'stop' | 'skip' | 'giveUp';
  /** The type of the copy that is cut. */
  readonly shape?: Shape;
  /** The field or setting that is changed. */
  readonly label: string;
  readonly node: ts.Node;
  /** The code that replaces the node. It may call the functions of `helpersOf`. */
  readonly to: string;
}

/**
 * The code that a mutant adds to the end of its file, by the name that it declares. A value that does not change keeps
 * its identity, so that a mutant is not killed merely for making a copy.
 */
const HELPERS: Readonly<Record<string, string>> = {
  cutBytes: 'function cutBytes(bytes) { return bytes?.length > 32 ? Uint8Array.from(bytes).fill(0, 32) : bytes; }',
  cutNumber: 'function cutNumber(number) { return number && number | 0; }',
  cutBigint: 'function cutBigint(number) { return number && BigInt(Number(number)); }',
  cutList: 'function cutList(list, length) { return list?.length > length ? list.slice(0, length) : list; }',
  changeField: `function changeField(record, field, change) {
    if (Array.isArray(record)) return record.map((item) => changeField(item, field, change));
    if (record === undefined) return record;
    const changed = change(record[field]);
    return changed === record[field] ? record : { ...record, [field]: changed };
  }`,
  inScratch: `const scratch = new Uint8Array(65536);
  function inScratch(bytes) {
    if (bytes === undefined || bytes.length > scratch.length) return bytes;
    scratch.set(bytes);
    return scratch.subarray(0, bytes.length);
  }`,
  pushAtMost: `const pushCounts = new WeakMap();
  function pushAtMost(times, sender, message) {
    const counts = pushCounts.get(sender) ?? new Map();
    pushCounts.set(sender, counts.set(message.to, (counts.get(message.to) ?? 0) + 1));
    if (counts.get(message.to) <= times) sender.messages.push(message);
  }`,
};

const ZEROS: Partial<Record<Shape, string>> = {
  bytes: 'new Uint8Array(0)',
  number: '0',
  bigint: '0n',
  text: "''",
  list: '[]',
};

const CUTS: Partial<Record<Shape, string>> = { bytes: 'cutBytes', number: 'cutNumber', bigint: 'cutBigint' };

/** Numbers that never come near 2^31: counters of ticks, and of things in memory. */
const SMALL_NUMBER = /(?:elapsed|timeout|ticks|count)$/i;

/** The number of items that a cut list keeps. A group has few members, so a list of them keeps fewer. */
const [ITEMS_KEPT, MEMBERS_KEPT] = [16, 4];
const MEMBER_LIST = /(?:members|nodes|peers)$/i;

const { id: _, ...RAFT_DEFAULTS } = raftConfigWithDefaults({
  id: 1,
  members: [1],
  electionTicks: ELECTION_TIMEOUT.default,
  heartbeatTicks: HEARTBEAT_INTERVAL.default,
  random: () => 0,
});

const SETTING_DEFAULTS: ReadonlyMap<string, unknown> = new Map(
  Object.entries({ ...RAFT_DEFAULTS, ...schedulerConfigWithDefaults({ clusterId: 1 }) }).filter(([, value]) =>
    ['number', 'boolean'].includes(typeof value),
  ),
);

/** The code that replaces the node of a change, with as many lines as that node. */
export function replacementOf({ node, to }: FamilyChange): string {
  return to + '\n'.repeat(node.getText().split('\n').length - to.split('\n').length);
}

/** The code that a change adds to the end of its file. */
export function helpersOf({ to }: FamilyChange): string {
  return Object.entries(HELPERS)
    .map(([name, code]) => (to.includes(name) ? `${code}\n` : ''))
    .join('');
}

/** The changes of all families in one function. */
export function familyChanges(checker: ts.TypeChecker, root: ts.Node): FamilyChange[] {
  const copies = copiesIn(checker, root);
  return [
    ...copies.flatMap((copy) => drop(checker, copy)),
    ...copies.flatMap((copy) => cut(checker, copy).map((each) => ({ ...each, shape: shapeOf(checker, copy.type) }))),
    ...cutParameters(checker, root, copies),
    ...descendants(root).flatMap(fix),
    ...copies.flatMap((copy) => reuse(checker, copy)),
  ];
}

function drop(checker: ts.TypeChecker, copy: Copy): FamilyChange[] {
  const zero = zeroOf(checker, copy.type);
  if (!copy.isStored || zero === undefined) return [];
  return [changeCopy('drop', copy, copy.field === undefined ? () => zero : `() => ${zero}`)];
}

/** `undefined` if the type has no zero value. A record has none, unless it may be absent. */
function zeroOf(checker: ts.TypeChecker, type: ts.Type): string | undefined {
  const shape = shapeOf(checker, type);
  if (shape === 'tag') return type.getNonNullableType().flags & ts.TypeFlags.BooleanLike ? 'false' : '0';
  return shape === 'record' && type !== type.getNonNullableType() ? 'undefined' : ZEROS[shape];
}

function cut(checker: ts.TypeChecker, copy: Copy): FamilyChange[] {
  const { label, type, value, field } = copy;
  const shape = shapeOf(checker, type);
  if (shape === 'list') {
    const length = MEMBER_LIST.test(label) ? MEMBERS_KEPT : ITEMS_KEPT;
    const cutList = (list: string): string => `cutList(${list}, ${length})`;
    return [changeCopy('cut', copy, field === undefined ? cutList : `(list) => ${cutList('list')}`)];
  }
  const helper = CUTS[shape];
  if (helper === undefined || (shape === 'number' && SMALL_NUMBER.test(label))) return [];
  if (!isAddition(value.parent))
    return [changeCopy('cut', copy, field === undefined ? (text) => `${helper}(${text})` : helper)];
  // It is the sum that overflows.
  const sum = value.parent.left.getText();
  return [{ family: 'cut', label, node: value.parent, to: `${sum} = ${helper}(${sum} + (${value.getText()}))` }];
}

function isAddition(node: ts.Node): node is ts.BinaryExpression {
  return ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.PlusEqualsToken;
}

/**
 * Cuts a parameter that is copied several times, at the beginning of the function. Its copies then agree with each
 * other, so only a test that knows the right value finds the bug.
 */
function cutParameters(checker: ts.TypeChecker, root: ts.Node, copies: readonly Copy[]): FamilyChange[] {
  if (!ts.isFunctionDeclaration(root) && !ts.isMethodDeclaration(root)) return [];
  const names = root.parameters.flatMap(({ name }) => descendants(name)).filter(ts.isIdentifier);
  return names.flatMap((name): FamilyChange[] => {
    const uses = copies.filter(({ value, field }) => field === undefined && value.getText() === name.text);
    const isBound = ts.getNameOfDeclaration(name.parent as ts.Declaration) === name;
    if (!isBound || uses.length < 2 || shapeOf(checker, uses[0]!.type) !== 'bytes') return [];
    const to = `{ ${name.text} = cutBytes(${name.text});`;
    return [{ family: 'cut', label: `parameter.${name.text}`, node: root.body!.getFirstToken()!, to }];
  });
}

function fix(node: ts.Node): FamilyChange[] {
  if (!ts.isPropertyAccessExpression(node) && !ts.isBindingElement(node)) return [];
  const label = ((ts.isBindingElement(node) && node.propertyName) || node.name).getText();
  if (!SETTING_DEFAULTS.has(label)) return [];
  const value = String(SETTING_DEFAULTS.get(label));
  // A pattern takes the default from a field that does not exist.
  return [
    {
      family: 'fix',
      label,
      node,
      to: ts.isBindingElement(node) ? `missing: ${node.name.getText()} = ${value}` : value,
    },
  ];
}

function reuse(checker: ts.TypeChecker, copy: Copy): FamilyChange[] {
  const { type, value, field } = copy;
  if (field !== undefined || shapeOf(checker, type) !== 'bytes' || isForReading(value)) return [];
  return isProduced(checker, value) ? [changeCopy('reuse', copy, (text) => `inScratch(${text})`)] : [];
}

/** Whether an expression calls a function, or uses a variable that holds the result of a call. */
function isProduced(checker: ts.TypeChecker, value: ts.Expression): boolean {
  const calls = (node: ts.Node): boolean => descendants(node).some(ts.isCallExpression);
  const variables = descendants(value).flatMap((node) => {
    const symbol = checker.getShorthandAssignmentValueSymbol(node.parent) ?? checker.getSymbolAtLocation(node);
    const declaration = symbol?.valueDeclaration;
    if (declaration?.getSourceFile() !== value.getSourceFile()) return [];
    return ts.isBindingElement(declaration) ? ts.walkUpBindingElementsAndPatterns(declaration) : declaration;
  });
  return calls(value) || variables.some((each) => ts.isVariableDeclaration(each) && calls(each));
}

/** Whether bytes only say what to read. Nobody keeps such bytes, so their buffer may be reused. */
function isForReading(value: ts.Node): boolean {
  const call = ts.findAncestor(value.parent, (node) => ts.isCallExpression(node) || ts.isStatement(node));
  if (call === undefined || !ts.isCallExpression(call)) return false;
  return /(?:\.get|\.iterator|^get[A-Z]\w*|^compareBytes|^\w+Key)$/.test(call.expression.getText());
}

/** @param change makes the code of the new value from that of the old one. For a field, it is the code of a function */
function changeCopy(
  family: FamilyChange['family'],
  { label, value, field }: Copy,
  change: string | ((text: string) => string),
): FamilyChange {
  const text = value.getText();
  const changed = typeof change === 'string' ? `changeField(${text}, '${field}', ${change})` : change(text);
  return {
    family,
    label,
    node: value,
    to: ts.isShorthandPropertyAssignment(value.parent) ? `${text}: ${changed}` : changed,
  };
}
