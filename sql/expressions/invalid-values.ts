/**
 * A query reads a text that is no number as 0, and one that is no date as the zero date. In a write, a condition such
 * as `placed > '31.12.2020'` would then choose every row. So a write rejects these values, even if MariaDB only warns.
 */
import { type SqlError, sqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { isMemberType, isValidDate, isValidTime, printValue, splitNumber, textToParse } from '#sql/values/convert';
import { dateOfText } from '#sql/values/parse-temporal';
import { type SqlType, isJson, isString, isTemporal } from '#sql/values/sql-type';

import type { SessionContext } from './compile-context';
import { type Expression, constant, deriveExpression, valueIfConstant } from './expression';

type NotNull = Exclude<Value, null>;

export function truncated(type: string, text: string): SqlError {
  return sqlError('ER_TRUNCATED_WRONG_VALUE', `Truncated incorrect ${type} value: '${text.slice(0, 128)}'`);
}

export function incorrectDate(value: Value, kind = 'datetime'): SqlError {
  return sqlError('ER_TRUNCATED_WRONG_VALUE', `Incorrect ${kind} value: '${printValue(value).slice(0, 128)}'`);
}

/** Whether a number must be parsed from the values. `ENUM` values and hexadecimal literals have a number. */
export function isParsedAsNumber(type: SqlType): boolean {
  return isString(type) && type.isHexLiteral !== true && !isMemberType(type);
}

/** Whether some values of the type `from` are no values of the type `to`. */
function canBeInvalid(from: SqlType, to: SqlType): boolean {
  if (from.kind === 'null' || to.kind === 'null' || isString(to)) return false;
  return isTemporal(to) ? !isTemporal(from) : isParsedAsNumber(from);
}

function findError(value: NotNull, from: SqlType, to: SqlType): SqlError | undefined {
  if (to.kind === 'time') return isValidTime(value) ? undefined : incorrectDate(value, 'time');
  if (isTemporal(to)) return isValidDate(value) ? undefined : incorrectDate(value);
  const given = textToParse(value);
  // Of the JSON values, only a string is a text.
  if (from.isJsonPart === true && !given.startsWith('"')) return undefined;
  const text = from.isJsonPart === true ? given.slice(1, -1) : given;
  const [number, rest] = splitNumber(text);
  return number === '' || rest.trim() !== '' ? truncated(to.kind.toUpperCase(), text) : undefined;
}

/** The same operand, with the result of `replace` in place of each value that is no value of the type `to`. */
export function replaceInvalid(
  operand: Expression,
  to: SqlType,
  replace: (error: SqlError, value: NotNull) => Value,
): Expression {
  if (!canBeInvalid(operand.type, to)) return operand;
  const evaluate: Expression['evaluate'] = (row) => {
    const value = operand.evaluate(row);
    const error = value === null ? undefined : findError(value, operand.type, to);
    return error === undefined ? value : replace(error, value!);
  };
  // A column stays a column for the planner, so that a join can still look its values up in an index.
  return operand.isConstant ? deriveExpression(operand.type, [operand], evaluate) : { ...operand, evaluate };
}

/**
 * As in MySQL, even a query does not compare a date with a constant text in which no date can be found, as in
 * `placed > 'Invalid Date'`. MariaDB would find every row. Such a text is an error, and as a parameter it is NULL.
 * @param other the type of the other operand of `=`, `<` or a similar operator
 * @throws SqlError ER_WRONG_VALUE
 */
export function comparedWithDate(operand: Expression, other: SqlType, session: SessionContext): Expression {
  const isBesideDate = other.kind === 'date' || other.kind === 'datetime';
  if (!isBesideDate || !isParsedAsNumber(operand.type) || isJson(operand.type) || isRejected(operand, session))
    return operand;
  // A check has no effects. It stays as in MariaDB, because an error would end every write of a table that has it.
  if (session.effects === undefined) return operand;
  const value = valueIfConstant(operand) ?? null;
  if (value === null || mayBeDate(textToParse(value))) return operand;
  const shown = printValue(value).slice(0, 128);
  const error = sqlError('ER_WRONG_VALUE', `Incorrect ${other.kind.toUpperCase()} value: '${shown}'`);
  if (operand.isParameter !== true) throw error;
  session.warn?.(error);
  return constant(null, operand.type);
}

/**
 * Programs write `''`, `'0'` and `'2024-02-31'` on purpose, so they keep MariaDB's meaning. So do the texts in which
 * only MySQL finds a date: for it, `'31.12.2020'` is in the year 2031.
 */
function mayBeDate(text: string): boolean {
  if (/^[\s0]*$|^\s*\d+\./.test(text)) return true;
  // MySQL allows several marks between two parts.
  return dateOfText(text.replace(/[!-/:-@]{2,}/g, '-')) !== undefined;
}

/** Whether an invalid value of this operand ends the statement. */
export function isRejected(operand: Expression, { rejectsInvalid }: SessionContext): boolean {
  return rejectsInvalid === 'all' || (rejectsInvalid === 'constants' && operand.isConstant);
}

/**
 * The same operand. Its evaluation throws ER_TRUNCATED_WRONG_VALUE for an invalid value, if the statement rejects that.
 */
export function validated(operand: Expression, to: SqlType, session: SessionContext): Expression {
  if (!isRejected(operand, session)) return operand;
  const reject = (error: SqlError): never => {
    throw error;
  };
  const checked = replaceInvalid(operand, to, reject);
  // The check stays on the SQL server, because a store converts as a query does.
  return checked === operand || checked.isConstant ? checked : { ...checked, needsSession: true };
}
