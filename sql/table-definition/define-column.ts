/** Builds the definition of a column: its type with the collation that it inherits, and its default value. */
import { type ColumnType, type ColumnTypeName, kindOf } from '#kit/sql/column-type';
import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';
import type { Column } from '#kit/sql/table';
import { BYTES_MAX, INTEGER_BITS, valueTypeOf } from '#sql/catalogue/column-type';
import { encodeDefault, decodeDefault } from '#sql/catalogue/stored-value';
import type { ColumnNode } from '#sql/parser/definition-nodes';
import { matchCurrentTimestamp } from '#sql/parser/definitions/parse-column';
import { PACKET_BYTES_MAX } from '#sql/session/system-variables';
import {
  BINARY_COLLATION,
  type Collation,
  requireSupported,
  collationField,
  collationNamed,
  collationOf,
} from '#sql/values/collations';

import { compileStored, findNondeterministic } from './stored-expression';

/** The name under which a table or a database stores a collation; `undefined` for `utf8mb4_0900_bin`. */
export function storedCollation(collation: string | undefined): string | undefined {
  return collationField(collationOf({ collation })).collation;
}

/** Defines a column without its keys and its check. */
export function defineColumn(node: ColumnNode, tableCollation?: string): Column {
  const { name, updatesToNow, isAutoIncrement, comment } = node;
  if (isAutoIncrement && INTEGER_BITS[node.type.name] === undefined)
    throw sqlError('ER_WRONG_FIELD_SPEC', `Incorrect column specifier for column '${name}'`);
  if (isAutoIncrement && node.default !== undefined && !hasNullDefault(node)) throw invalidDefault(name);
  const column = { name, type: defineType(node, tableCollation), isNullable: node.isNullable && !isAutoIncrement };
  return {
    ...column,
    state: 'public',
    ...(!isAutoIncrement && defaultOfNode({ ...node, ...column })),
    ...(updatesToNow && { updatesToNow }),
    ...(isAutoIncrement && { isAutoIncrement }),
    ...(comment !== undefined && { comment }),
  };
}

function hasNullDefault({ default: node }: ColumnNode): boolean {
  return node?.kind === 'literal' && node.value === null;
}

function defineType({ name, type, hasBinaryCollation }: ColumnNode, tableCollation: string | undefined): ColumnType {
  if (type.name === 'json') {
    if (type.collation === undefined || /^utf8mb4_(0900_)?bin$/.test(type.collation)) return { name: 'json' };
    throw unsupported(`the collation ${type.collation} for JSON`);
  }
  if (type.name === 'binary' && (type.length ?? 0) > PACKET_BYTES_MAX)
    throw sqlError('ER_TOO_BIG_FIELDLENGTH', `Column length too big for column '${name}'; use BLOB or TEXT instead`);
  if (type.name === 'blob' && type.length !== undefined) return { name: typeForBytes('blob', type.length) };
  if (kindOf(type) !== 'text') return type;
  let collation = collationOf({ collation: type.collation ?? tableCollation });
  if (hasBinaryCollation && !collation.isCaseSensitive)
    collation = collationNamed(`${collation.characterSet.name}_bin`);
  if (type.name !== 'text' || type.length === undefined) return withCollation(name, type, collation);
  const bytes = type.length * collation.characterSet.bytesPerCharacterMax;
  return withCollation(name, { name: typeForBytes('text', bytes) }, collation);
}

/** The smallest type of a family that can hold so many bytes. */
function typeForBytes(family: 'text' | 'blob', bytes: number): ColumnTypeName {
  if (bytes === 0) return family;
  const sizes = [`tiny${family}`, family, `medium${family}`] as const;
  return sizes.find((name) => bytes <= BYTES_MAX[name]!) ?? `long${family}`;
}

function withCollation(column: string, { collation: _, ...type }: ColumnType, collation: Collation): ColumnType {
  if (requireSupported(collation) === BINARY_COLLATION) {
    if (type.members !== undefined) throw unsupported(`the character set binary for ${type.name.toUpperCase()}`);
    return { ...type, name: type.name.replace('char', 'binary').replace('text', 'blob') as ColumnTypeName };
  }
  if (type.members === undefined) return { ...type, ...collationField(collation) };
  const members = type.members.map((member) => member.replace(/(?<! ) +$/, ''));
  checkMembers(column, type.name === 'set', members, collation);
  return { ...type, members, ...collationField(collation) };
}

const SET_MEMBERS_MAX = 64;

function checkMembers(column: string, isSet: boolean, members: readonly string[], collation: Collation): void {
  if (isSet && members.length > SET_MEMBERS_MAX)
    throw sqlError('ER_TOO_BIG_SET', `Too many strings for column ${column} and SET`);
  const what = isSet ? 'SET' : 'ENUM';
  const keys = new Set<string>();
  for (const member of members) {
    if ((isSet && member.includes(',')) || collation.characterSet.indexOfMissing(member) >= 0)
      throw sqlError(
        'ER_ILLEGAL_VALUE_FOR_TYPE',
        `Illegal ${what.toLowerCase()} '${member}' value found during parsing`,
      );
    const key = collation.sortKey(member);
    if (keys.has(key))
      throw sqlError('ER_DUPLICATED_VALUE_IN_TYPE', `Column '${column}' has duplicated value '${member}' in ${what}`);
    keys.add(key);
  }
}

/** The column after `CONVERT TO CHARACTER SET`. A `TEXT` type grows, so that as many characters fit as before. */
export function convertedColumn(column: Column, collationName: string): Column {
  const { name, type } = column;
  if (kindOf(type) !== 'text' || type.name === 'json') return column;
  const collation = collationNamed(collationName);
  const characters = Math.floor((BYTES_MAX[type.name] ?? 0) / collationOf(type).characterSet.bytesPerCharacterMax);
  const bytes = Math.max(characters * collation.characterSet.bytesPerCharacterMax, BYTES_MAX[type.name] ?? 0);
  const converted = {
    ...column,
    type: withCollation(name, bytes === 0 ? type : { name: typeForBytes('text', bytes) }, collation),
  };
  if (typeof column.default !== 'string') return converted;
  const value = { kind: 'literal', value: decodeDefault(column.default, column), type: valueTypeOf(type) } as const;
  return { ...converted, ...defaultOfNode({ ...converted, default: value }) };
}

/** Computes a default value. It must be `CURRENT_TIMESTAMP`, or an expression that always has the same value. */
export function defaultOfNode(
  column: Pick<ColumnNode, 'name' | 'type' | 'isNullable' | 'default'>,
): Pick<Column, 'default' | 'defaultsToNow' | 'defaultDigits'> {
  const { name, type, default: node } = column;
  if (node === undefined) return {};
  const now = matchCurrentTimestamp(node);
  if (now !== undefined) {
    // As in MariaDB, 0 stands for the digits of the column.
    const digits = now.scale || Infinity;
    const hasFewer = kindOf(type) === 'datetime' && digits < (type.scale ?? 0);
    return { defaultsToNow: true, ...(hasFewer && { defaultDigits: digits }) };
  }
  if (type.name === 'date' && node.kind === 'call' && ['CURDATE', 'CURRENT_DATE'].includes(node.name))
    return { defaultsToNow: true };
  const impure = findNondeterministic(node, { allowsColumns: false });
  if (impure !== undefined)
    throw unsupported(`${impure} in a default value: use a constant expression or CURRENT_TIMESTAMP`);
  const expression = compileStored(node);
  const value = expression.evaluate([]);
  if (value === null && !column.isNullable) throw invalidDefault(name);
  return { default: encodeDefault(value, expression.type, column) };
}

function invalidDefault(name: string): SqlError {
  return sqlError('ER_INVALID_DEFAULT', `Invalid default value for '${name}'`);
}
