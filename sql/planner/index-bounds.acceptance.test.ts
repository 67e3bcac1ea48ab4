/** Compares each condition on an indexed column with the same condition on a table without the index. */
import { testSession } from '#sql/testing/memory-sql';

const COLUMNS: readonly (readonly [type: string, values: string, key?: string])[] = [
  ['BIGINT', '-2, -1, 0, 1, 2, 65, 20200102, 1234567890123456768, 1234567890123456789'],
  ['TINYINT UNSIGNED', '0, 1, 2, 255'],
  ['DECIMAL(5,2)', '-1.5, 0, 1, 1.5, 19.99'],
  ['DECIMAL(30,2)', '1.5, 1234567890123456768, 1234567890123456789'],
  ['DOUBLE', '-1.5, 0, 1.5, 19.99'],
  ['FLOAT(5,2)', '1.5, 19.99'],
  ['YEAR', '0, 2001, 2020'],
  ['BIT(8)', '0, 1, 65'],
  ['DATE', "'2020-01-01', '2020-01-02', '2020-01-03'"],
  ['DATETIME(1)', "'2020-01-02', '2020-01-02 00:00:00.5', '2020-01-03'"],
  ['TIME', "'-00:00:02', '-00:00:01', '00:00:00', '00:00:01', '100:00:00'"],
  ['VARCHAR(9)', "'', '1', '1.0', 'A', 'a', 'a ', 'ab', 'b'"],
  ['VARCHAR(9) COLLATE utf8mb4_general_ci', "'', '1', 'A', 'á', 'a ', 'a\\t', 'a b', 'Ab', 'b'"],
  ['VARCHAR(9) COLLATE utf8mb4_unicode_ci', "'a', 'A ', 'ab', 'ABc', 'abd', 'b'", 'v(2)'],
  ['VARBINARY(9)', "'1', 'A', 'a', 'ab', 'abc', x'FF', x'FFFF'", 'v(2)'],
  ["ENUM('b', 'a', '1')", "'a', 'b', 1, 3"],
];

const VALUES = [
  [
    'NULL',
    '1',
    '20',
    '-1.5',
    '1.5e0',
    '19.99',
    '19.99e0',
    '1e30',
    '0x41',
    "x'61'",
    '20200102',
    '1234567890123456789e0',
  ],
  ["''", "'1'", "'a'", "'abc'", "'1234567890123456789'", "'2020-01-02 00:00:00.55'", "CAST('2020-01-02' AS DATE)"],
].flat();

/** A date is compared neither with a `TIME`, a `YEAR` or a `BIT`, nor with a text in which no date can be found. */
function isRefused(type: string, value: string): boolean {
  if (type.startsWith('DATE')) return /^x?'\w+'$/.test(value);
  return /^(TIME|YEAR|BIT)/.test(type) && value.includes('DATE');
}

test.each(COLUMNS.map(([type, values, key = 'v']) => [type, values, key]))(
  'an index on %s changes no result',
  async (type, values, key) => {
    const rows = `(NULL), ${values.replace(/('[^']*'|[^,]+?)(, |$)/g, '($1)$2')}`;
    const session = await testSession(
      `CREATE TABLE indexed (v ${type}, KEY (${key}))`,
      `CREATE TABLE plain (v ${type})`,
      `INSERT INTO indexed VALUES ${rows}`,
      `INSERT INTO plain VALUES ${rows}`,
    );
    const conditions = [
      ...VALUES.filter((value) => !isRefused(type, value)).flatMap((value) =>
        ['<=>', '<=', '>='].map((operator) => `v ${operator} ${value}`),
      ),
      ...["'a%'", "'a %'", "'abc%'", "'1%'", "'2020%'"].map((pattern) => `v LIKE ${pattern}`),
      "v IN (1, '1', 1.5, 'a', 'A', NULL)",
    ];
    const counts = async (table: string): Promise<readonly string[]> => {
      const queries = conditions.map((condition) => `SELECT COUNT(*) FROM ${table} WHERE ${condition}`);
      const found = await session.rows(queries.join(' UNION ALL '));
      return found.map(([count], i) => `${conditions[i]}: ${count}`);
    };
    expect(await counts('indexed')).toEqual(await counts('plain'));
  },
);
