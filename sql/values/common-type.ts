import type { ColumnType, ColumnTypeName } from '#kit/sql/column-type';

import { stringTypeOf } from './coercibility';
import { rejectTimeAsDate } from './convert';
import {
  INTEGER,
  NULL_TYPE,
  type SqlType,
  UNSIGNED,
  decimalType,
  doubleResultType,
  isExact,
  isString,
  isTemporal,
  isUnsignedNumber,
} from './sql-type';

/**
 * The type that can hold values of all these types, for example of the branches of a `CASE` or a `UNION`.
 * @param operation its name, for the message
 * @throws SqlError ER_CANT_AGGREGATE_2COLLATIONS if two texts have different explicit collations
 */
export function commonType(types: readonly SqlType[], operation = 'case'): SqlType {
  const known = types.filter(({ kind }) => kind !== 'null');
  if (known.length === 0) return NULL_TYPE;
  const type = commonKind(known, operation);
  const declared = commonColumnType(known, type);
  return declared === undefined ? type : { ...type, declared };
}

function commonKind(types: readonly SqlType[], operation: string): SqlType {
  const scale = types.reduce((max, type) => Math.max(max, type.scale ?? 0), 0);
  const areAll = (kind: SqlType['kind']): boolean => types.every((type) => type.kind === kind);
  if (areAll('integer')) return commonInteger(types);
  if (types.every(isExact))
    return { ...decimalType(scale), ...(types.every(isUnsignedNumber) && { isUnsigned: true }) };
  if (types.every((type) => isExact(type) || type.kind === 'double')) return doubleResultType(types, () => scale);
  if (areAll('date')) return { kind: 'date' };
  if (areAll('time')) return { kind: 'time', scale };
  if (!types.every(isTemporal)) return stringTypeOf(types, operation);
  types.forEach(rejectTimeAsDate);
  return { kind: 'datetime', scale };
}

/** A mix of signed and unsigned integers needs a decimal, because no integer type holds both ranges. */
function commonInteger(types: readonly SqlType[]): SqlType {
  const unsigned = types.filter(({ isUnsigned }) => isUnsigned === true).length;
  if (unsigned === 0) return INTEGER;
  return unsigned === types.length ? UNSIGNED : decimalType(0);
}

const INTEGERS: readonly ColumnTypeName[] = ['tinyint', 'smallint', 'mediumint', 'int', 'bigint'];
const TEXTS: readonly ColumnTypeName[] = ['tinytext', 'text', 'mediumtext', 'longtext'];
const BLOBS: readonly ColumnTypeName[] = ['tinyblob', 'blob', 'mediumblob', 'longblob'];

const DIGITS: Readonly<Partial<Record<ColumnTypeName, number>>> = {
  tinyint: 3,
  smallint: 5,
  mediumint: 8,
  int: 10,
  year: 4,
};

/** The most digits that a value of an integer type can have. For a computed one, `precision` has them. */
export function digitsOf({ kind, declared }: SqlType): number {
  if (kind !== 'integer' || declared === undefined) return Infinity;
  if (declared.name === 'bit') return Math.ceil((declared.length ?? 1) * Math.log10(2));
  return declared.precision ?? DIGITS[declared.name] ?? Infinity;
}

/** The position in `INTEGERS` of the narrowest type that holds the values. */
function rankOf(declared: ColumnType | undefined): number {
  const rank = declared === undefined ? -1 : INTEGERS.indexOf(declared.name === 'year' ? 'smallint' : declared.name);
  return rank < 0 ? INTEGERS.length - 1 : rank;
}

/** The column type that a client sees. It also decides how a `FLOAT` is printed. */
function commonColumnType(types: readonly SqlType[], common: SqlType): ColumnType | undefined {
  const first = types[0]!.declared;
  const isUniform = types.every(({ declared }) => JSON.stringify(declared) === JSON.stringify(first));
  if (isUniform && (!isString(common) || first?.name === 'json')) return first;
  if (isString(common)) {
    const names = common.kind === 'text' ? TEXTS : BLOBS;
    const rank = [0, 1, 2, 3].findLast((i) =>
      types.some(({ declared }) => declared?.name === TEXTS[i] || declared?.name === BLOBS[i]),
    );
    return rank === undefined ? undefined : { name: names[common.kind === 'text' ? Math.max(1, rank) : rank]! };
  }
  if (common.kind === 'integer') {
    const name = INTEGERS[types.reduce((max, { declared }) => Math.max(max, rankOf(declared)), 0)]!;
    const precision = types.reduce((max, type) => Math.max(max, digitsOf(type)), 0);
    return { name, ...(precision < Infinity && { precision }), ...(common.isUnsigned && { isUnsigned: true }) };
  }
  const fitsFloat = ({ declared }: SqlType): boolean =>
    declared?.name === 'float' || rankOf(declared) < INTEGERS.indexOf('int');
  if (common.kind === 'double' && types.every(fitsFloat)) return { name: 'float' };
  const isTimestamp = types.every(({ declared }) => declared?.name === 'timestamp');
  return isTimestamp ? { name: 'timestamp', scale: common.scale ?? 0 } : undefined;
}
