/**
 * The three families of generated mutants that are right up to a threshold N, like a wrong optimization.
 *
 * - `stop`: a loop ends after N rounds, or a method such as `filter` sees only the first N items.
 * - `skip`: a loop over more than N items leaves out one of its checks.
 * - `giveUp`: a node sends a kind of message to another node at most N times.
 */
import ts from 'typescript';

import { descendants } from '#grader/diagnosis/javascript-slips/syntax';
import { lastName, shapeOf } from '#teach/mutation-operators/copies';
import type { FamilyChange } from '#teach/mutation-operators/families';

/** Chooses N for the list, the loop or the message with this label. `undefined` if it should get no mutant. */
export type Threshold = (family: FamilyChange['family'], label: string) => number | undefined;

const LIST_METHOD = /^(?:map|flatMap|filter|reduce|some|every|find(?:Last)?(?:Index)?)$/;

export function thresholdChanges(checker: ts.TypeChecker, root: ts.Node, threshold: Threshold): FamilyChange[] {
  const isList = (node: ts.Node): boolean => shapeOf(checker, checker.getTypeAtLocation(node)) === 'list';
  const sites = descendants(root).flatMap((node) => [
    ...stopLoop(node),
    ...stopMethod(node, isList),
    ...skip(node, isList),
    ...giveUp(node),
  ]);
  return sites.flatMap(({ codeFor, ...site }) => {
    const limit = threshold(site.family, site.label);
    return limit === undefined ? [] : [{ ...site, to: codeFor(limit) }];
  });
}

/** A change whose threshold is not chosen yet. */
interface Site extends Omit<FamilyChange, 'to'> {
  readonly codeFor: (limit: number) => string;
}

function stopLoop(node: ts.Node): Site[] {
  if (!ts.isIterationStatement(node, false) || ts.isDoStatement(node)) return [];
  const head = node.getSourceFile().text.slice(node.getStart(), node.statement.getStart());
  const codeFor = (limit: number): string =>
    `{ let rounds = 0; ${head}{ if (rounds++ === ${limit}) break; ${node.statement.getText()} } }`;
  return [{ family: 'stop', label: ts.isForOfStatement(node) ? lastName(node.expression) : 'loop', node, codeFor }];
}

function stopMethod(node: ts.Node, isList: (node: ts.Node) => boolean): Site[] {
  if (!ts.isPropertyAccessExpression(node) || !ts.isCallExpression(node.parent)) return [];
  const list = node.expression;
  if (!LIST_METHOD.test(node.name.text) || !isList(list) || ts.isArrayLiteralExpression(list)) return [];
  const codeFor = (limit: number): string => `cutList(${list.getText()}, ${limit})`;
  return [{ family: 'stop', label: lastName(list), node: list, codeFor }];
}

/** A check is an `if` without `else`, or a call of a function such as `checkRequest`. */
function skip(node: ts.Node, isList: (node: ts.Node) => boolean): Site[] {
  const isGuard = ts.isIfStatement(node) && node.elseStatement === undefined;
  const check = isGuard ? node.expression : node;
  if (!isGuard && !(ts.isCallExpression(node) && lastName(node).startsWith('check'))) return [];
  const list = ts.findAncestor(node, ts.isForOfStatement)?.expression;
  // Reading the length must not call a function again.
  if (list === undefined || !isList(list) || descendants(list).some(ts.isCallExpression)) return [];
  const codeFor = (limit: number): string => `(${list.getText()}.length > ${limit} ? undefined : ${check.getText()})`;
  return [{ family: 'skip', label: lastName(list), node: check, codeFor }];
}

function giveUp(node: ts.Node): Site[] {
  if (!ts.isCallExpression(node) || node.arguments.length !== 1) return [];
  const [, sender] = /^(\w+)\.messages\.push$/.exec(node.expression.getText()) ?? [];
  if (sender === undefined) return [];
  const message = node.arguments[0]!.getText();
  const label = /\bMsg\w+/.exec(message)?.[0] ?? 'message';
  return [{ family: 'giveUp', label, node, codeFor: (limit) => `pushAtMost(${limit}, ${sender}, ${message})` }];
}
