import { Decimal } from '#kit/sql/decimal';
import { unsupported } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import type { AssignedVariables } from '#sql/expressions/compile-context';
import type { MemoryAccount } from '#sql/limits/memory-pool';
import { coercibilityOf } from '#sql/values/coercibility';
import { collationOf } from '#sql/values/collations';
import { commonType } from '#sql/values/common-type';
import { toText } from '#sql/values/convert';
import { Coercibility, NULL_TYPE, type SqlType, TEXT, decimalType, isString, isTemporal } from '#sql/values/sql-type';

export interface TypedValue {
  readonly value: Value;
  readonly type: SqlType;
}

/** The statement must be planned again: it reads a variable with a type that is too narrow for a later assignment. */
export class VariableTypeWidened extends Error {}

/** Calls `plan` until the types of the variables are final. */
export function withFinalTypes<Plan>(plan: () => Plan): Plan {
  for (;;) {
    try {
      return plan();
    } catch (error) {
      if (!(error instanceof VariableTypeWidened)) throw error;
    }
  }
}

const UNSET: TypedValue = { value: null, type: NULL_TYPE };
/** The memory of a variable, besides its name and a text or bytes. */
const VARIABLE_BYTES = 256;
/** The whole statement is planned again each time, without a pause. */
const WIDENINGS_MAX = 200;

/**
 * The user variables of a session. An expression has one type for all rows, but `@sum := @sum + price` can turn an
 * integer into a decimal. So a statement reads a variable with a type that can hold all values that it assigns.
 */
export class UserVariables implements AssignedVariables {
  private readonly values = new Map<string, TypedValue>();
  /** The values that the variables had before the running statement changed them. */
  private readonly before = new Map<string, TypedValue>();
  private readonly statementTypes = new Map<string, SqlType>();
  /** The variables for which the plan has asked `typeToRead`. */
  private readonly planned = new Set<string>();
  private widenings = 0;

  constructor(private readonly memory: MemoryAccount) {}

  get(name: string): TypedValue {
    return this.values.get(name) ?? UNSET;
  }

  /** @throws SqlError ER_OUT_OF_SORTMEMORY if the server has no room for the value */
  set(name: string, assigned: TypedValue): void {
    const old = this.get(name);
    const stored = storedValue(assigned);
    this.memory.take(variableBytes(name, stored) - variableBytes(name, old));
    if (!this.before.has(name)) this.before.set(name, old);
    this.values.set(name, stored);
  }

  typeToRead(name: string): SqlType {
    this.planned.add(name);
    return this.statementType(name);
  }

  declareAssignment(name: string, type: SqlType): void {
    const old = this.statementType(name);
    const widened = widen(old, storedType(type));
    if (widened === old) return;
    this.statementTypes.set(name, widened);
    if (!this.planned.has(name)) return;
    if (++this.widenings > WIDENINGS_MAX)
      throw unsupported(`more than ${WIDENINGS_MAX} variables that change their type in a statement: SET them first`);
    this.planned.clear();
    throw new VariableTypeWidened();
  }

  private statementType(name: string): SqlType {
    return this.statementTypes.get(name) ?? this.get(name).type;
  }

  startStatement(): void {
    this.widenings = 0;
    if (this.before.size + this.statementTypes.size + this.planned.size === 0) return;
    for (const known of [this.before, this.statementTypes, this.planned]) known.clear();
  }

  /** Undoes the assignments of earlier attempts of the statement. */
  startAttempt(): void {
    for (const [name, old] of this.before) this.restore(name, old);
  }

  private restore(name: string, old: TypedValue): void {
    this.memory.adjust(variableBytes(name, old) - variableBytes(name, this.get(name)));
    if (old === UNSET) this.values.delete(name);
    else this.values.set(name, old);
  }

  clear(): void {
    for (const name of this.values.keys()) this.restore(name, UNSET);
    this.startStatement();
  }
}

/** A user variable holds a number, a text or bytes. A time becomes a text. */
function storedValue({ value, type }: TypedValue): TypedValue {
  if (value instanceof Decimal) return { value, type: decimalType(value.scale) };
  return { value: isTemporal(type) && value !== null ? toText(value, type) : value, type: storedType(type) };
}

/** A character counts as two bytes. To know better, each assignment would have to read the whole text. */
function variableBytes(name: string, variable: TypedValue): number {
  if (variable === UNSET) return 0;
  const { value } = variable;
  const valueBytes = typeof value === 'string' ? 2 * value.length : value instanceof Uint8Array ? value.length : 0;
  return VARIABLE_BYTES + 2 * name.length + valueBytes;
}

function storedType(type: SqlType): SqlType {
  const { declared: _, isJsonPart: __, scale, ...plain } = type;
  if (isTemporal(type)) return TEXT;
  if (isString(type) && !staysCoercible(type)) return { ...plain, coercibility: Coercibility.IMPLICIT };
  return type.kind === 'decimal' ? decimalType(scale ?? 0) : plain;
}

/**
 * The collation of a variable counts as much as that of a column, so `name = @name` respects the case of a binary one.
 * A literal that ignores case still yields to a column. MySQL would refuse to mix two such collations.
 */
function staysCoercible(type: SqlType): boolean {
  return coercibilityOf(type) > Coercibility.IMPLICIT && !collationOf(type).isCaseSensitive;
}

/** Each kind can hold the values of the kinds before it. */
const KINDS: readonly SqlType['kind'][] = ['null', 'integer', 'decimal', 'double', 'text', 'binary'];

/** @returns `old` itself if it is wide enough. A type only grows, so a statement is not planned again forever */
function widen(old: SqlType, assigned: SqlType): SqlType {
  if (old.kind === 'integer' && assigned.kind === 'integer' && old.isUnsigned !== assigned.isUnsigned) {
    const common = commonType([old, assigned]);
    return common.kind === 'integer' ? old : common;
  }
  const growth = KINDS.indexOf(assigned.kind) - KINDS.indexOf(old.kind) || (assigned.scale ?? 0) - (old.scale ?? 0);
  return growth > 0 ? assigned : old;
}
