import { unsupported } from '#kit/sql/errors';
import { DOUBLE, INTEGER, TEXT, UNSIGNED } from '#sql/values/sql-type';
import { SERVER_VERSION } from '#sql/server-version';

import type { SessionFacts } from '../compile-context';
import { tested } from '../conditions';
import { type Expression, constant } from '../expression';
import { chosen, firstNotNull, nullIfEqual } from '../flow';
import { DATE_FUNCTIONS } from './date-functions';
import { type SqlFunction, wrongCount } from './define-function';
import { NUMBER_FUNCTIONS } from './number-functions';
import { TEXT_FUNCTIONS } from './text-functions';

const FLOW_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  IF: { count: [3, 3], call: ([when, then, otherwise]) => chosen([{ when: when!, then: then! }], otherwise!) },
  IFNULL: { count: [2, 2], call: firstNotNull },
  COALESCE: { count: [1, Infinity], call: firstNotNull },
  NULLIF: { count: [2, 2], call: ([value, other]) => nullIfEqual(value!, other!) },
  ISNULL: { count: [1, 1], call: ([operand]) => tested(operand!, 'NULL') },
};

const none: SqlFunction['count'] = [0, 0];
const database: SqlFunction = { count: none, call: (_, session) => constant(session.database, TEXT) };
const user: SqlFunction = { count: none, call: (_, session) => constant(session.user, TEXT) };

const SESSION_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  DATABASE: database,
  SCHEMA: database,
  USER: user,
  CURRENT_USER: user,
  SESSION_USER: user,
  SYSTEM_USER: user,
  VERSION: { count: none, call: () => constant(SERVER_VERSION, TEXT) },
  CONNECTION_ID: { count: none, call: (_, session) => constant(BigInt(session.connectionId), INTEGER) },
  LAST_INSERT_ID: { count: none, call: (_, session) => constant(session.lastInsertId, UNSIGNED) },
  ROW_COUNT: { count: none, call: (_, session) => constant(session.rowCount, INTEGER) },
  RAND: { count: none, call: () => changing(DOUBLE, randomFraction) },
  UUID: { count: none, call: () => changing(TEXT, () => crypto.randomUUID()) },
};

/**
 * A random number that is at least 0 and less than 1. `Math.random` is not available in a process that has loaded a
 * solution.
 */
function randomFraction(): number {
  const [high, low] = crypto.getRandomValues(new Uint32Array(2));
  return ((high! >>> 5) * 2 ** 26 + (low! >>> 6)) / 2 ** 53;
}

/** A non-deterministic expression, which is evaluated again for each row. */
function changing(type: Expression['type'], evaluate: Expression['evaluate']): Expression {
  return { type, evaluate, uses: 0, isConstant: false, subqueries: [] };
}

const FUNCTIONS: ReadonlyMap<string, SqlFunction> = new Map(
  Object.entries({
    ...FLOW_FUNCTIONS,
    ...SESSION_FUNCTIONS,
    ...TEXT_FUNCTIONS,
    ...NUMBER_FUNCTIONS,
    ...DATE_FUNCTIONS,
  }),
);

/** @throws SqlError 1235 if this server does not have the function, 1582 for a wrong number of arguments */
export function callFunction(name: string, operands: readonly Expression[], session: SessionFacts): Expression {
  const found = FUNCTIONS.get(name);
  if (found === undefined) throw unsupported(`the function ${name}`);
  const [min, max] = found.count;
  if (operands.length < min || operands.length > max) throw wrongCount(name);
  return found.call(operands, session);
}
