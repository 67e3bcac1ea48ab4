/** Compiles each node of a syntax tree within the statement's `PlanningBudget`. */
import { PlanningBudget } from '#sql/limits/planning-budget';
import type { ExpressionNode } from '#sql/parser/ast';
import { largeValueBytes } from '#sql/values/memory-size';

import type { CompileContext } from './compile-context';
import { type Expression, counted, valueIfConstant } from './expression';

type Compile = (node: ExpressionNode, context: CompileContext) => Expression;

let sharedBudget: PlanningBudget<Expression> | undefined;

/**
 * Defaults and checks are compiled without a session. All that a definition compiles without waiting share a budget.
 */
function budgetWithoutSession(): PlanningBudget<Expression> {
  if (sharedBudget === undefined) void Promise.resolve().then(() => (sharedBudget = undefined));
  return (sharedBudget ??= new PlanningBudget());
}

/**
 * Each level of an expression passes through this function, so it calls `compile` directly. With a closure or a helper
 * in between, the stack would not hold the deepest expression that is allowed.
 *
 * @throws PlanningPaused, or SqlError if the budget is used up
 */
export function compileWithinBudget(compile: Compile, node: ExpressionNode, context: CompileContext): Expression {
  const budget = context.session.planning ?? budgetWithoutSession();
  if (!budget.isCompiling) return budget.run(() => compileWithinBudget(compile, node, context));
  budget.countExpressions(1);
  if (node.kind === 'literal' || node.kind === 'parameter') return compile(node, context);
  const known = recalled(budget, node, context);
  if (known !== undefined) return known;

  const start = budget.mark();
  if (dependsOnPlace(node)) budget.noteDependent();
  const expression = compile(node, context);
  if (expression.isConstant && budget.wantsConstant(start)) {
    budget.remember(node, expression, start);
    if (isLarge(expression)) budget.noteLarge(node);
  }
  budget.endExpression();
  return expression;
}

function recalled(
  budget: PlanningBudget<Expression>,
  node: ExpressionNode,
  { session, noteVolatile }: CompileContext,
): Expression | undefined {
  const folded = budget.recall(node);
  if (folded === undefined) return undefined;
  // The constant may have come from a parameter.
  noteVolatile?.();
  for (const warning of folded.warnings) session.warn?.(warning);
  if (isLarge(folded.result)) budget.noteLarge(node);
  return counted(folded.result, session.heldValues);
}

function dependsOnPlace({ kind }: ExpressionNode): boolean {
  return kind === 'column' || kind === 'aggregate' || kind === 'window' || kind === 'values' || kind === 'default';
}

function isLarge(expression: Expression): boolean {
  return largeValueBytes(valueIfConstant(expression) ?? null) > 0;
}
