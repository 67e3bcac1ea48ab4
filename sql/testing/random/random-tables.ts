import type { Random } from './random';

export type Kind = 'integer' | 'decimal' | 'double' | 'text' | 'date' | 'datetime';

export interface RandomColumn {
  readonly name: string;
  readonly kind: Kind;
  readonly isNullable: boolean;
}

export interface RandomTable {
  readonly name: string;
  /** The table's columns. The first one is `id`, the primary key. */
  readonly columns: readonly RandomColumn[];
  /** The statements that create the table and insert its rows. */
  readonly statements: readonly string[];
}

const TYPES: Readonly<Record<Kind, readonly string[]>> = {
  integer: ['INT', 'BIGINT', 'SMALLINT', 'TINYINT UNSIGNED'],
  decimal: ['DECIMAL(10,2)', 'DECIMAL(8,3)', 'DECIMAL(5,0)'],
  double: ['DOUBLE'],
  text: ['VARCHAR(20)', 'CHAR(8)', 'TEXT'],
  date: ['DATE'],
  datetime: ['DATETIME'],
};

const WORDS = ['a', 'A', 'ab', 'abc', 'b', 'B', 'é', 'zoo', '12', '3 cats', '-5', '', 'a b', '%', 'a_b', '日本'];

/** A random literal of a kind. There are few distinct values, so that comparisons and joins often match. */
export function literal(random: Random, kind: Kind): string {
  switch (kind) {
    case 'integer':
      return String(random.once(8) ? random.of([0, 100, 255]) : random.below(12));
    case 'decimal':
      return random.of(['0.00', '1.50', '2.25', '10.10', '99.99', '3', '0.5']);
    case 'double':
      return random.of(['0e0', '1.5e0', '2.5e0', '1e3', '1.25e-2', '7e0']);
    case 'text':
      return `'${random.of(WORDS)}'`;
    case 'date':
      return `'${date(random)}'`;
    case 'datetime':
      return `'${date(random)} ${random.of(['00:00:00', '12:30:00', '23:59:59'])}'`;
  }
}

function date(random: Random): string {
  return `20${random.of(['00', '23', '24'])}-${random.of(['01', '02', '12'])}-${random.of(['01', '28'])}`;
}

export function randomTable(random: Random, name: string): RandomTable {
  const columns = random.list(3, 6, (i): RandomColumn & { type: string } => {
    const kind = random.of<Kind>(['integer', 'integer', 'decimal', 'double', 'text', 'text', 'date', 'datetime']);
    return { name: `c${i}`, kind, isNullable: !random.once(4), type: random.of(TYPES[kind]) };
  });
  const definitions = columns.map((column) => `${column.name} ${column.type}${column.isNullable ? '' : ' NOT NULL'}`);
  const indexed = columns.filter(({ type }) => type !== 'TEXT' && random.once(2));
  const indexes = indexed.map(
    ({ name: column }, i) =>
      `KEY i${i} (${[column, ...(random.once(3) ? [indexed[0]!.name] : [])].filter(isFirst).join(', ')})`,
  );
  const rows = random.list(0, 25, (i) => {
    const values = columns.map((column) =>
      column.isNullable && random.once(5) ? 'NULL' : literal(random, column.kind),
    );
    return `(${[i + 1, ...values].join(', ')})`;
  });
  return {
    name,
    columns: [{ name: 'id', kind: 'integer', isNullable: false }, ...columns],
    statements: [
      `DROP TABLE IF EXISTS ${name}`,
      `CREATE TABLE ${name} (${['id INT PRIMARY KEY', ...definitions, ...indexes].join(', ')})`,
      ...(rows.length > 0 ? [`INSERT INTO ${name} VALUES ${rows.join(', ')}`] : []),
    ],
  };
}

function isFirst(name: string, position: number, names: readonly string[]): boolean {
  return names.indexOf(name) === position;
}
