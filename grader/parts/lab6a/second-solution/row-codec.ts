// Encodes rows as values of the store.
import { bytesOf, textOf, toHex } from '#kit/bytes';
import { Decimal } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';

// Choice: "you choose the format". A row is JSON: a list of cells, each with the id of its column.
type Cell = readonly [column: number, ...Content];
type Content =
  | ['null']
  | ['integer' | 'double' | 'text' | 'binary', string]
  | ['decimal', unscaled: string, scale: number];

export function encodeRow(row: readonly (Value | undefined)[]): Uint8Array {
  const cells = row.flatMap((value, column): Cell[] => (value === undefined ? [] : [[column, ...contentOf(value)]]));
  return bytesOf(JSON.stringify(cells));
}

// Choice: a missing column may come back as "undefined, or nothing". It is a hole in the array, or is cut off at its
// end.
export function decodeRow(bytes: Uint8Array): (Value | undefined)[] {
  const row: (Value | undefined)[] = [];
  for (const [column, ...content] of JSON.parse(textOf(bytes)) as Cell[]) row[column] = valueOf(content);
  return row;
}

function contentOf(value: Value): Content {
  if (value === null) return ['null'];
  if (typeof value === 'bigint') return ['integer', String(value)];
  if (typeof value === 'number') return ['double', Object.is(value, -0) ? '-0' : String(value)];
  if (typeof value === 'string') return ['text', value];
  return value instanceof Decimal ? ['decimal', String(value.unscaled), value.scale] : ['binary', toHex(value)];
}

function valueOf(content: Content): Value {
  switch (content[0]) {
    case 'null':
      return null;
    case 'integer':
      return BigInt(content[1]);
    case 'double':
      return Number(content[1]);
    case 'text':
      return content[1];
    case 'decimal':
      return new Decimal(BigInt(content[1]), content[2]);
    case 'binary':
      return Uint8Array.from(content[1].match(/../g) ?? [], (pair) => parseInt(pair, 16));
  }
}
