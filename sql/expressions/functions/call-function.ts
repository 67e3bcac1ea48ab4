import { unsupported } from '#kit/sql/errors';

import type { SessionContext } from '../compile-context';
import { regexpLike, buildIsTest } from '../conditions';
import type { Expression } from '../expression';
import { caseWhen, coalesce, nullIf } from '../flow';
import { JSON_ARROW, JSON_FUNCTIONS } from '../json/json-functions';
import { BYTE_FUNCTIONS } from './byte-functions';
import { DATE_FUNCTIONS } from './date-functions';
import { type SqlFunction, wrongCount } from './define-function';
import { NUMBER_FUNCTIONS } from './number-functions';
import { SESSION_FUNCTIONS } from './session-functions';
import { TEXT_FUNCTIONS } from './text-functions';
import { withValidArguments } from './valid-arguments';

const FLOW_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  IF: {
    count: [3, 3],
    call: ([when, then, otherwise], session) => caseWhen([{ when: when!, then: then! }], otherwise!, session),
  },
  IFNULL: { count: [2, 2], call: coalesce },
  COALESCE: { count: [1, Infinity], call: coalesce },
  NULLIF: { count: [2, 2], call: ([value, other], session) => nullIf(value!, other!, session) },
  REGEXP_LIKE: { count: [2, 3], call: regexpLike },
  ISNULL: { count: [1, 1], call: ([operand], session) => buildIsTest(operand!, 'NULL', session) },
};

/** The scalar functions, by the subjects under which the manual lists them. */
export const FUNCTIONS_BY_SUBJECT: Readonly<Record<string, Readonly<Record<string, SqlFunction>>>> = {
  conditions: FLOW_FUNCTIONS,
  session: SESSION_FUNCTIONS,
  text: TEXT_FUNCTIONS,
  bytes: BYTE_FUNCTIONS,
  JSON: JSON_FUNCTIONS,
  numbers: NUMBER_FUNCTIONS,
  dates: DATE_FUNCTIONS,
};

const FUNCTIONS: ReadonlyMap<string, SqlFunction> = new Map([
  ...Object.values(FUNCTIONS_BY_SUBJECT).flatMap((functions) => Object.entries(functions)),
  ['->', JSON_ARROW],
]);

/**
 * @throws SqlError ER_NOT_SUPPORTED_YET if this server does not have the function, ER_WRONG_PARAMCOUNT_TO_NATIVE_FCT
 *   for a wrong number of arguments
 */
export function callFunction(name: string, operands: readonly Expression[], session: SessionContext): Expression {
  const found = FUNCTIONS.get(name);
  if (found === undefined)
    throw unsupported(
      /^(ST_|MBR|(MULTI)?(POINT|LINESTRING|POLYGON)$|GEOM)/.test(name)
        ? `spatial types (the function ${name})`
        : `the function ${name}`,
    );
  const [min, max] = found.count;
  if (operands.length < min || operands.length > max) throw wrongCount(name);
  return found.call(withValidArguments(name, operands, session), session, name);
}
