import { sqlError, unsupported } from '#kit/sql/errors';
import { type Value, booleanOf } from '#kit/sql/value';
import { decodeLatin1 } from '#sql/values/character-sets';
import { BINARY_COLLATION, type Collation } from '#sql/values/collations';
import { toText } from '#sql/values/convert';
import { DOUBLE, isString, isTemporal } from '#sql/values/sql-type';

import { castForComparison } from './comparisons';
import type { SessionContext } from './compile-context';
import {
  type Expression,
  constant,
  deriveExpression,
  retained,
  evaluateWithQueries,
  asyncExpression,
  toBoolean,
} from './expression';
import { BOOLEAN } from './integer-types';
import { type Pattern, likePattern } from './like-pattern';
import { icuPattern, regexpPattern } from './regexp/regexp-pattern';
import { bytesOfUnits, stringForm } from './strings';

/** An operand that is used as a condition. `toBoolean` does not know the type, so strings and dates become numbers. */
export function asCondition(operand: Expression, session: SessionContext): Expression {
  if (!isString(operand.type) && !isTemporal(operand.type)) return operand;
  return castForComparison(DOUBLE, operand, session);
}

/** `AND`, `OR` and `XOR` in SQL's three-valued logic: true, false and unknown. */
export function logical(
  operator: 'AND' | 'OR' | 'XOR',
  first: Expression,
  second: Expression,
  session: SessionContext,
): Expression {
  const [left, right] = [asCondition(first, session), asCondition(second, session)];
  /** The value of an operand that decides the result alone. */
  const decisive = operator === 'XOR' ? undefined : operator === 'OR';
  const combine = (a: boolean | null, b: boolean | null): Value => {
    if (b === decisive) return booleanOf(b);
    return a === null || b === null ? null : booleanOf(operator === 'XOR' ? a !== b : operator === 'AND');
  };
  if (right.subqueries.length > 0)
    return asyncExpression(BOOLEAN, [left, right], async (row) => {
      const a = toBoolean(await evaluateWithQueries(left, row, session.interruption));
      return a === decisive
        ? booleanOf(a)
        : combine(a, toBoolean(await evaluateWithQueries(right, row, session.interruption)));
    });
  return deriveExpression(BOOLEAN, [left, right], (row) => {
    const a = toBoolean(left.evaluate(row));
    return a === decisive ? booleanOf(a) : combine(a, toBoolean(right.evaluate(row)));
  });
}

export function negated(operand: Expression, session: SessionContext): Expression {
  const condition = asCondition(operand, session);
  return deriveExpression(BOOLEAN, [condition], (row) => {
    const truth = toBoolean(condition.evaluate(row));
    return truth === null ? null : booleanOf(!truth);
  });
}

export function buildIsTest(operand: Expression, what: 'NULL' | 'TRUE' | 'FALSE', session: SessionContext): Expression {
  if (what === 'NULL')
    return {
      ...deriveExpression(BOOLEAN, [operand], (row) => booleanOf(operand.evaluate(row) === null)),
      test: { kind: 'null', operand },
    };
  const condition = asCondition(operand, session);
  return deriveExpression(BOOLEAN, [condition], (row) =>
    booleanOf(toBoolean(condition.evaluate(row)) === (what === 'TRUE')),
  );
}

export function like(operand: Expression, pattern: Expression, escape: string, session: SessionContext): Expression {
  return {
    ...matched('like', [operand, pattern], session, (text, collation) => likePattern(text, escape, collation)),
    test: { kind: 'like', operand, pattern, escape },
  };
}

export function regexp(operand: Expression, pattern: Expression, session: SessionContext): Expression {
  return matched('regexp', [operand, pattern], session, regexpPattern);
}

/** `m`: multiline mode. `n`: a dot also matches a line end. `u`: only a line feed ends a line. */
const ICU_FLAGS: Readonly<Record<string, string>> = { m: 'm', n: 's', u: 'd' };

/** MySQL's `REGEXP_LIKE`. Its flags override the collation: `c` for case-sensitive, and `i` for the opposite. */
export function regexpLike([operand, pattern, given]: readonly Expression[], session: SessionContext): Expression {
  if (given?.isConstant === false) throw unsupported('REGEXP_LIKE with flags that are not constant');
  const value = given === undefined ? '' : given.evaluate([]);
  if (value === null) return constant(null, BOOLEAN);
  const flags = toText(value);
  if (!/^[cimnu]*$/.test(flags)) throw sqlError('ER_WRONG_ARGUMENTS', 'Incorrect arguments to regexp_like');
  const modes = Array.from(new Set(flags), (flag) => ICU_FLAGS[flag] ?? '').join('');
  const lastCase = flags.replace(/[^ci]/g, '').at(-1);
  const operands = [operand!, pattern!] as const;
  const kinds = operands.filter(({ isParameter }) => isParameter !== true).map(({ type }) => type.kind);
  if (kinds.includes('binary') && kinds.includes('text')) throw unsupported('REGEXP_LIKE of bytes with a text');
  return matched('regexp_like', operands, session, (source, collation) => {
    const ignoresCase = lastCase === undefined ? !collation.isCaseSensitive : lastCase === 'i';
    const active = ignoresCase ? `i${modes}` : modes;
    if (collation !== BINARY_COLLATION) return icuPattern(source, active);
    // MySQL reads bytes as characters of latin1.
    const ofBytes = icuPattern(decodeLatin1(bytesOfUnits(source)), active);
    return { test: (units) => ofBytes.test(decodeLatin1(bytesOfUnits(units))) };
  });
}

function matched(
  operation: string,
  [operand, pattern]: readonly [Expression, Expression],
  session: SessionContext,
  compile: (pattern: string, collation: Collation) => Pattern,
): Expression {
  const { read, collation } = stringForm([operand, pattern], operation, true);
  const latest = retained(pattern, session.heldValues);
  let last: { readonly pattern: Value; readonly compiled: Pattern } | undefined;
  return deriveExpression(BOOLEAN, [operand, pattern], (row) => {
    const [value, by] = [operand.evaluate(row), latest.evaluate(row)];
    if (value === null || by === null) return null;
    if (last?.pattern !== by) last = { pattern: by, compiled: compile(read(by, pattern.type), collation) };
    return booleanOf(last!.compiled.test(read(value, operand.type)));
  });
}
