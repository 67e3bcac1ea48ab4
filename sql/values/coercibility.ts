/** MySQL's rules for the collation of an operation whose operands have different collations. */
import type { ErrorName } from '#kit/sql/error-codes';
import { type SqlError, sqlError } from '#kit/sql/errors';

import { ASCII, type CharacterSet, LATIN1, UTF8MB3, UTF8MB4 } from './character-sets';
import { BINARY_COLLATION, type Collation, collationField, collationNamed, collationOf } from './collations';
import { Coercibility, type SqlType, isString } from './sql-type';

interface Candidate {
  readonly collation: Collation;
  readonly coercibility: number;
  readonly isOfCast: boolean;
}

/** Each character set has all characters of those before it. */
const BY_REPERTOIRE: readonly CharacterSet[] = [ASCII, LATIN1, UTF8MB3, UTF8MB4];

/** The result of `COERCIBILITY()`. */
export function coercibilityOf({ kind, coercibility }: SqlType): number {
  if (kind === 'text' || kind === 'binary') return coercibility ?? Coercibility.COERCIBLE;
  return kind === 'null' ? Coercibility.IGNORABLE : Coercibility.NUMERIC;
}

/**
 * The type of a string that is computed from operands of these types, as by `CONCAT`: text with a collation, or bytes.
 * @param operation its name, for the message
 * @throws SqlError ER_CANT_AGGREGATE_2COLLATIONS if two operands have different explicit collations
 */
export function stringTypeOf(types: readonly SqlType[], operation = 'concat'): SqlType {
  const strings = types
    .map((type): SqlType =>
      type.declared?.name === 'bit' ? { kind: 'binary', coercibility: Coercibility.IMPLICIT } : type,
    )
    .filter(isString);
  if (strings.length === 0) return { kind: 'text', coercibility: Coercibility.NUMERIC };
  const { collation, coercibility, isOfCast } = strings
    .map(candidateOf)
    .reduce((left, right) => merge(left, right, operation));
  const strength = coercibility === Coercibility.COERCIBLE ? {} : { coercibility };
  // Bytes that lose against a text are converted to its character set.
  return collation === BINARY_COLLATION
    ? { kind: 'binary', ...strength }
    : { kind: 'text', ...collationField(collation), ...strength, ...(isOfCast && { hasCastCollation: true }) };
}

/**
 * The type in which strings of these types are compared.
 * @throws SqlError ER_CANT_AGGREGATE_2COLLATIONS if no collation takes precedence
 */
export function stringComparisonType(types: readonly SqlType[], operation = '='): SqlType {
  const type = stringTypeOf(types, operation);
  if (type.kind === 'binary' || type.coercibility !== Coercibility.NONE) return type;
  throw illegalMix(types.map(candidateOf), operation);
}

function candidateOf(type: SqlType): Candidate {
  return {
    collation: type.kind === 'binary' ? BINARY_COLLATION : collationOf(type),
    coercibility: coercibilityOf(type),
    isOfCast: type.hasCastCollation === true,
  };
}

function merge(left: Candidate, right: Candidate, operation: string): Candidate {
  if (left.coercibility !== right.coercibility) return left.coercibility < right.coercibility ? left : right;
  if (left.collation === right.collation) return left.isOfCast ? right : left;
  if (left.collation === BINARY_COLLATION) return left;
  if (right.collation === BINARY_COLLATION) return right;
  if (left.coercibility === Coercibility.EXPLICIT) throw illegalMix([left, right], operation);
  const [leftSet, rightSet] = [left.collation.characterSet, right.collation.characterSet];
  if (leftSet !== rightSet) return BY_REPERTOIRE.indexOf(leftSet) > BY_REPERTOIRE.indexOf(rightSet) ? left : right;
  const binary = [left, right].filter(({ collation }) => collation.name.endsWith('_bin'));
  if (binary.length === 1) return binary[0]!;
  // A cast has the collation of the connection, which the program has rarely chosen.
  if (left.isOfCast !== right.isOfCast) return left.isOfCast ? right : left;
  if (binary.length === 2) throw illegalMix([left, right], operation);
  return { collation: collationNamed(`${leftSet.name}_bin`), coercibility: Coercibility.NONE, isOfCast: false };
}

export function illegalMixErrorName(operands: number): ErrorName {
  return operands <= 2
    ? 'ER_CANT_AGGREGATE_2COLLATIONS'
    : operands === 3
      ? 'ER_CANT_AGGREGATE_3COLLATIONS'
      : 'ER_CANT_AGGREGATE_NCOLLATIONS';
}

function illegalMix(candidates: readonly Candidate[], operation: string): SqlError {
  const names = Object.keys(Coercibility);
  const shown = candidates
    .slice(0, 3)
    .map(({ collation, coercibility }) => `(${collation.name},${names[coercibility]})`);
  const errorName = illegalMixErrorName(candidates.length);
  return sqlError(errorName, `Illegal mix of collations ${shown.join(' and ')} for operation '${operation}'`);
}
