import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';
import type { AssignedVariables } from '#sql/expressions/compile-context';
import { commonType } from '#sql/values/common-type';
import { toText } from '#sql/values/convert';
import { NULL_TYPE, type SqlType, TEXT, decimalType, isTemporal } from '#sql/values/sql-type';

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

  get(name: string): TypedValue {
    return this.values.get(name) ?? UNSET;
  }

  /** A user variable holds a number, a text or bytes. A time becomes a text. */
  set(name: string, { value, type }: TypedValue): void {
    if (!this.before.has(name)) this.before.set(name, this.get(name));
    if (value instanceof Decimal) this.values.set(name, { value, type: decimalType(value.scale) });
    else {
      const stored = isTemporal(type) && value !== null ? toText(value, type) : value;
      this.values.set(name, { value: stored, type: storedType(type) });
    }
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
    this.planned.clear();
    throw new VariableTypeWidened();
  }

  private statementType(name: string): SqlType {
    return this.statementTypes.get(name) ?? this.get(name).type;
  }

  startStatement(): void {
    if (this.before.size + this.statementTypes.size + this.planned.size === 0) return;
    for (const known of [this.before, this.statementTypes, this.planned]) known.clear();
  }

  /** Undoes the assignments of earlier attempts of the statement. */
  startAttempt(): void {
    for (const [name, old] of this.before) this.values.set(name, old);
  }

  clear(): void {
    this.values.clear();
    this.startStatement();
  }
}

function storedType(type: SqlType): SqlType {
  const { declared: _, isJsonPart: __, scale, ...plain } = type;
  if (isTemporal(type)) return TEXT;
  return type.kind === 'decimal' ? decimalType(scale ?? 0) : plain;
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
