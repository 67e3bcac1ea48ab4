/** `@name := value`, and the reads of such a variable in the same statement. Other variables are constants. */
import { unsupported } from '#kit/sql/errors';
import { checkpoint } from '#sql/limits/sliced-evaluation';
import { convert } from '#sql/values/convert';

import type { AssignedVariables, CompileContext } from './compile-context';
import { type Expression, deriveExpression } from './expression';
import type { Scope } from './scope';

export function assignment(name: string, operand: Expression, context: CompileContext): Expression {
  const variables = useVariables(context);
  const { type } = operand;
  variables.declareAssignment(name, type);
  const assign = checkpoint((row) => {
    const value = operand.evaluate(row);
    variables.set(name, { value, type });
    return value;
  });
  return deriveExpression(type, [{ ...operand, isConstant: false, needsSession: true }], assign);
}

export function assignedVariable(name: string, context: CompileContext): Expression {
  const variables = useVariables(context);
  const type = variables.typeToRead(name);
  const evaluate = checkpoint(() => {
    const found = variables.get(name);
    return convert(found.value, found.type, type);
  });
  return { type, evaluate, uses: 0, isConstant: false, subqueries: [], needsSession: true };
}

function useVariables({ scope, session: { effects } }: CompileContext): AssignedVariables {
  if (effects === undefined) throw unsupported(':= here');
  scope.usesAssignedVariables = true;
  // Like a correlated subquery, a subquery with such a variable must run again for each row.
  for (let inner: Scope = scope; inner.parent !== undefined; inner = inner.parent) {
    inner.outerReferences++;
    inner.parent.usesAssignedVariables = true;
  }
  return effects.variables;
}
