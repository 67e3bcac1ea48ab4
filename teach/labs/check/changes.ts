/**
 * The mechanical changes of a lab's solution: those of exams, more removals, which the code of protocols needs, and the
 * families of the generated mutants.
 */
import ts from 'typescript';

import { descendants } from '#grader/diagnosis/javascript-slips/syntax';
import { type Mutation, type Replacement, isRemovable, mutation, mutationsWith, nameOf } from '#grader/exam/mutations';
import { type Source, firstLine, functionsIn, lastLine, parse } from '#grader/exam/source';
import { familyChanges, helpersOf, replacementOf } from '#teach/mutation-operators/families';

/** The calls that only show what a node does. */
const REPORTING = /(?:^|\.)(?:onDescribe|runtime\.log|console\.\w+)$/;

/**
 * Leaves out the code that students get, and the code that only describes or logs.
 *
 * @param program has the types of the source
 */
export function changesOf(source: Source, program: ts.Program): Mutation[] {
  const ignored = reportingCode(parse(source.text));
  const isIgnored = ({ change: { line }, function: { node } }: Mutation): boolean =>
    ignored.some((each) => firstLine(each) <= line && line <= lastLine(each)) ||
    ts.findAncestor(node, isGiven) !== undefined;
  const changes = [...mutationsWith(source, furtherRemovals), ...ofFamilies(source, program)]
    .filter((change) => !isIgnored(change))
    .sort((left, right) => left.change.line - right.change.line);
  return [...new Map(changes.map((change) => [nameOf(change), change])).values()];
}

/** The family `fix` knows only TypeKV's own settings, and hardly any lab means to test numbers above 2^31. */
function ofFamilies(source: Source, program: ts.Program): Mutation[] {
  const file = program.getSourceFile(source.path);
  return (file === undefined ? [] : functionsIn(file)).flatMap((inside) =>
    familyChanges(program.getTypeChecker(), inside.node)
      .filter(({ family, shape }) => family !== 'fix' && shape !== 'number')
      .map((change) => {
        const withHelpers = { ...source, text: `${source.text}\n${helpersOf(change)}` };
        return mutation(withHelpers, inside, change.node, ['value', replacementOf(change)]);
      }),
  );
}

function isGiven(node: ts.Node): boolean {
  return ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'given');
}

/** An exam removes only short statements that have their lines to themselves. */
function furtherRemovals(node: ts.Node): Replacement[] {
  // A replacement has as many lines as the code that it replaces.
  const breaks = (): string => node.getText().replace(/[^\n]/g, '');
  const { parent } = node;
  if (ts.isExpressionStatement(node)) {
    const isOnlyBody = !ts.isBlock(parent) && isRemovable(parent);
    return isRemovable(node) || isOnlyBody ? [] : [['removal', `{}${breaks()}`]];
  }
  if (ts.isAwaitExpression(node) && ts.isExpressionStatement(parent) && firstLine(node) !== lastLine(node))
    return [['await', node.getText().replace(/^await */, '')]];
  if (!ts.isCallExpression(node) || !ts.isArrowFunction(parent) || parent.body !== node) return [];
  const isForEffect = isCallOf(/\.(?:send|setTimer)$/, node) || isCallOf(/\.setTimer$/, parent.parent);
  return isForEffect ? [['removal', `{}${breaks()}`]] : [];
}

function isCallOf(callee: RegExp, node: ts.Node): boolean {
  return ts.isCallExpression(node) && callee.test(node.expression.getText());
}

/** The statements that only report, and the functions that are used only by them. */
function reportingCode(file: ts.SourceFile): ts.Node[] {
  const nodes = descendants(file);
  const found = nodes.filter(onlyReports);
  const isInFound = (node: ts.Node): boolean => ts.findAncestor(node, (each) => found.includes(each)) !== undefined;
  const functions = nodes.flatMap((node) => functionsIn(node).filter((each) => each.node === node));
  for (let before = -1; before < found.length;) {
    before = found.length;
    for (const { name, node } of functions.filter((each) => !found.includes(each.node))) {
      const uses = nodes.filter((each) => ts.isIdentifier(each) && each.text === name && each.parent !== node);
      if (uses.length > 0 && uses.every(isInFound)) found.push(node);
    }
  }
  return found;
}

function onlyReports(node: ts.Node): boolean {
  if (ts.isExpressionStatement(node)) return onlyReports(node.expression);
  if (ts.isBlock(node)) return node.statements.length > 0 && node.statements.every(onlyReports);
  if (ts.isIfStatement(node)) return [node.thenStatement, node.elseStatement ?? []].flat().every(onlyReports);
  return ts.isIterationStatement(node, false) ? onlyReports(node.statement) : isCallOf(REPORTING, node);
}
