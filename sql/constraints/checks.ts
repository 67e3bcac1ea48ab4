/** `CHECK` constraints. */
import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';
import type { Check, Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';
import { compile } from '#sql/expressions/compile';
import type { CompileContext, SessionContext } from '#sql/expressions/compile-context';
import { toBoolean } from '#sql/expressions/expression';
import { Scope } from '#sql/expressions/scope';
import { withoutPause } from '#sql/limits/work';
import type { ExpressionNode } from '#sql/parser/ast';
import { parseCondition } from '#sql/parser/parse';
import { columnsOfTable } from '#sql/planner/query-source';

import { quoted } from './references';

const parsed = new WeakMap<Check, ExpressionNode>();

/**
 * Compiles the checks of a table.
 * @returns a function that gives ER_CONSTRAINT_FAILED for the first check that a row violates. A NULL result is no
 *   violation
 */
export function compileChecks(table: Table, session: SessionContext): (row: Row) => SqlError | undefined {
  const { checks = [] } = table;
  if (checks.length === 0) return () => undefined;
  const context = contextFor(table, session);
  const compiled = checks.map((check) => {
    if (!parsed.has(check)) parsed.set(check, parseCondition(check));
    return { check, condition: compile(parsed.get(check)!, context) };
  });
  const violationOf = (row: Row): SqlError | undefined => {
    const failed = compiled.find(({ condition }) => toBoolean(condition.evaluate(row)) === false);
    return failed && violation(table, failed.check);
  };
  return (row) => withoutPause(violationOf, row);
}

/** A check has no effects, and does not depend on the collation of the connection. */
function contextFor(table: Table, session: SessionContext): CompileContext {
  const { database, user, connectionId, lastInsertId, rowCount, startedAtMs, isStrict = false } = session;
  const facts = { database, user, connectionId, lastInsertId, rowCount, startedAtMs, isStrict };
  return {
    scope: new Scope([{ alias: table.name, columns: columnsOfTable(table, 0), bit: 1 }]),
    session: { ...facts, heldValues: session.heldValues, planning: session.planning, variable: () => undefined },
    parameters: [],
    place: 'CHECK',
    planQuery: () => {
      throw unsupported('subqueries in CHECK');
    },
  };
}

function violation({ database, name: table, columns }: Table, { name, column }: Check): SqlError {
  const shown = column === undefined ? name : `${table}.${columns[column]!.name}`;
  return sqlError(
    'ER_CONSTRAINT_FAILED',
    `CONSTRAINT ${quoted(shown)} failed for ${quoted(database)}.${quoted(table)}`,
  );
}
