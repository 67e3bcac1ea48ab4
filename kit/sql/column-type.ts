/** The type of a column, as `CREATE TABLE` names it. */
export interface ColumnType {
  readonly name: ColumnTypeName;
  /**
   * The maximum length: in characters for text, in bytes for binary types. For integers, it is the display width, which
   * has no effect.
   */
  readonly length?: number;
  /** For decimals: the total number of digits. */
  readonly precision?: number;
  /** For decimals: the number of digits after the point. For times: the number of digits of fractional seconds. */
  readonly scale?: number;
  readonly isUnsigned?: boolean;
  /** For text: the name of the collation, which also names the character set. Missing: UTF-8, by code points. */
  readonly collation?: string;
  /** For `ENUM` and `SET`: the allowed values, in their order. A row stores the text of its value. */
  readonly members?: readonly string[];
}

/** The kind of values that a column holds: see `Value`. */
export type ValueKind = 'integer' | 'decimal' | 'double' | 'text' | 'binary' | 'date' | 'datetime' | 'time';

const KINDS = {
  tinyint: 'integer',
  smallint: 'integer',
  mediumint: 'integer',
  int: 'integer',
  bigint: 'integer',
  year: 'integer',
  bit: 'integer',
  decimal: 'decimal',
  float: 'double',
  double: 'double',
  char: 'text',
  varchar: 'text',
  tinytext: 'text',
  text: 'text',
  mediumtext: 'text',
  longtext: 'text',
  enum: 'text',
  set: 'text',
  json: 'text',
  binary: 'binary',
  varbinary: 'binary',
  tinyblob: 'binary',
  blob: 'binary',
  mediumblob: 'binary',
  longblob: 'binary',
  date: 'date',
  datetime: 'datetime',
  timestamp: 'datetime',
  time: 'time',
} as const satisfies Readonly<Record<string, ValueKind>>;

/** The name of a type in lower case, such as `'int'`, `'varchar'` or `'datetime'`. */
export type ColumnTypeName = keyof typeof KINDS;

/** The kind of the values of a type: `'integer'` for `int` and `bigint`, `'text'` for `varchar`. */
export function kindOf({ name }: Pick<ColumnType, 'name'>): ValueKind {
  return KINDS[name];
}
