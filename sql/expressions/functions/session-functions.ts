/** Functions that read or change the state of the session, or that wait. */
import { sqlError, unsupported } from '#kit/sql/errors';
import { type Value, booleanOf } from '#kit/sql/value';
import { checkpoint } from '#sql/limits/sliced-evaluation';
import { SERVER_VERSION } from '#sql/server-version';
import { toDouble, toInteger, toText } from '#sql/values/convert';
import { DOUBLE, INTEGER, type SqlType, UNSIGNED } from '#sql/values/sql-type';

import type { SessionEffects, SessionContext } from '../compile-context';
import { type Expression, constant, deriveExpression, evaluateWithQueries, asyncExpression } from '../expression';
import { INT } from '../integer-types';
import { SYSTEM_TEXT } from '../strings';
import type { SqlFunction } from './define-function';

const CONNECTION_ID: SqlType = { ...UNSIGNED, declared: { name: 'int', isUnsigned: true } };
const LOCK_NAME_LENGTH_MAX = 192;

function fact(type: SqlType, read: (session: SessionContext) => Value): SqlFunction {
  return { count: [0, 0], call: (_, session) => constant(read(session), type) };
}

/** Defines a non-deterministic function, which is evaluated again for each row. */
function changing(type: SqlType, evaluate: () => Value): SqlFunction {
  return {
    count: [0, 0],
    call: () => ({ type, evaluate: checkpoint(evaluate), uses: 0, isConstant: false, subqueries: [] }),
  };
}

/**
 * A random number that is at least 0 and less than 1. `Math.random` is not available in a process that has loaded a
 * solution.
 */
function randomFraction(): number {
  const [high, low] = crypto.getRandomValues(new Uint32Array(2));
  return ((high! >>> 5) * 2 ** 26 + (low! >>> 6)) / 2 ** 53;
}

/** `RAND(seed)` gives the numbers of MySQL's generator. A seed that is not constant starts it again for each row. */
function seededRandom(seed: Expression): Expression {
  const modulus = 0x3fffffff;
  let state: readonly [number, number] | undefined;
  const draw = checkpoint((row) => {
    if (state === undefined || !seed.isConstant) {
      const start = toInteger(seed.evaluate(row) ?? 0n, seed.type);
      const reduced = (value: bigint): number => Number(BigInt.asUintN(32, value)) % modulus;
      state = [reduced(start * 0x10001n + 55_555_555n), reduced(start * 0x10000001n)];
    }
    const next = (state[0] * 3 + state[1]) % modulus;
    state = [next, (next + state[1] + 33) % modulus];
    return next / modulus;
  });
  return deriveExpression(DOUBLE, [{ ...seed, isConstant: false, needsSession: true }], draw);
}

function effectsOf({ effects }: SessionContext, name: string): SessionEffects {
  if (effects === undefined) throw unsupported(`the function ${name} here`);
  return effects;
}

/** Defines an asynchronous function. Like a subquery, it runs before the expression around it is evaluated. */
function waiting(
  count: number,
  compute: (effects: SessionEffects, values: readonly Value[]) => Promise<Value>,
): SqlFunction {
  return {
    count: [count, count],
    call(operands, session, name) {
      const effects = effectsOf(session, name);
      return asyncExpression(name === 'IS_USED_LOCK' ? CONNECTION_ID : INT, operands, async (row) => {
        const values: Value[] = [];
        for (const operand of operands) values.push(await evaluateWithQueries(operand, row, session.interruption));
        return compute(effects, values);
      });
    },
  };
}

/** Defines a function whose first argument is the name of a lock. It returns NULL if the name is NULL or empty. */
function ofLock(
  count: number,
  compute: (effects: SessionEffects, name: string, other: Value) => Promise<Value>,
): SqlFunction {
  return waiting(count, async (effects, [value = null, other = null]) => {
    const name = value === null ? '' : toText(value);
    if (name.length > LOCK_NAME_LENGTH_MAX)
      throw sqlError('ER_TOO_LONG_IDENT', `Identifier name '${name.slice(0, 100)}...' is too long`);
    return name === '' ? null : await compute(effects, name, other);
  });
}

/** `LAST_INSERT_ID(id)` returns its argument, and the session remembers it. */
function lastInsertId([operand]: readonly Expression[], session: SessionContext): Expression {
  if (operand === undefined) return constant(session.lastInsertId, UNSIGNED);
  const effects = effectsOf(session, 'LAST_INSERT_ID with an argument');
  const remember = checkpoint((row) => {
    const value = operand.evaluate(row);
    const id = value === null ? null : BigInt.asUintN(64, toInteger(value, operand.type));
    effects.setLastInsertId(id ?? 0n);
    return id;
  });
  return deriveExpression(UNSIGNED, [{ ...operand, isConstant: false, needsSession: true }], remember);
}

const database = fact(SYSTEM_TEXT, (session) => (session.database === '' ? null : session.database));
const user = fact(SYSTEM_TEXT, (session) => session.user);

export const SESSION_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  DATABASE: database,
  SCHEMA: database,
  USER: user,
  CURRENT_USER: user,
  SESSION_USER: user,
  SYSTEM_USER: user,
  VERSION: fact(SYSTEM_TEXT, () => SERVER_VERSION),
  CONNECTION_ID: fact(CONNECTION_ID, (session) => BigInt(session.connectionId)),
  ROW_COUNT: fact(INTEGER, (session) => session.rowCount),
  FOUND_ROWS: fact(INTEGER, (session) => session.foundRows ?? 0n),
  LAST_INSERT_ID: { count: [0, 1], call: lastInsertId },
  RAND: {
    count: [0, 1],
    call: ([seed], ...rest) => (seed ? seededRandom(seed) : changing(DOUBLE, randomFraction).call([], ...rest)),
  },
  UUID: changing(SYSTEM_TEXT, () => crypto.randomUUID()),
  SLEEP: waiting(1, async (effects, [seconds]) => {
    const ms = toDouble(seconds ?? 0) * 1_000;
    if (ms > 0) await effects.sleep(ms);
    return 0n;
  }),
  // As in MySQL, a negative timeout means no timeout. Migration tools rely on that.
  GET_LOCK: ofLock(2, async (effects, name, seconds) => {
    if (seconds === null) return null;
    const ms = toDouble(seconds) * 1_000;
    return booleanOf(await effects.getLock(name, ms < 0 ? Infinity : ms));
  }),
  RELEASE_LOCK: ofLock(1, async (effects, name) => {
    const wasOwn = await effects.releaseLock(name);
    return wasOwn === undefined ? null : booleanOf(wasOwn);
  }),
  RELEASE_ALL_LOCKS: waiting(0, async (effects) => BigInt(await effects.releaseAllLocks())),
  IS_FREE_LOCK: ofLock(1, async (effects, name) => booleanOf((await effects.lockHolder(name)) === undefined)),
  IS_USED_LOCK: ofLock(1, async (effects, name) => {
    const holder = await effects.lockHolder(name);
    return holder === undefined ? null : BigInt(holder);
  }),
};
