/**
 * The pairs of operands that the generator avoids. There are only three reasons: `docs/sql-reference.md` or
 * `sql/README.md` states the difference, MariaDB contradicts itself, or SQL leaves the result open. Any other
 * difference is a bug of the server.
 */
import type { RandomType } from './random-values';

/** A column or a literal. */
export interface Operand {
  readonly sql: string;
  /** Missing for a literal. */
  readonly type?: RandomType;
}

/**
 * The first operand is always a column. `store`, `default` and `alter` put the second operand into it. For `cast`, the
 * second operand is the name of the type.
 */
export type Use = 'compare' | 'coalesce' | 'union' | 'cast' | 'store' | 'default' | 'alter';

interface Rule {
  readonly reason: string;
  readonly uses: readonly Use[];
  /** Patterns for the operands: for the type of a column, and for `=` and the text of anything else. */
  readonly pair: readonly [RegExp, RegExp];
}

const STORES: readonly Use[] = ['store', 'default', 'alter'];
const TIME = /^=?TIME\b/;
const DATE = /^=?(DATE|TIMESTAMP)/;

const RULES: readonly Rule[] = [
  {
    reason: 'Stated: a TIME is refused where a date is expected. MariaDB adds the current date.',
    uses: ['compare', 'coalesce', 'union', 'cast', ...STORES],
    pair: [TIME, DATE],
  },
  {
    reason: 'Stated: TIMESTAMP has the range of DATETIME.',
    uses: STORES,
    pair: [/^TIMESTAMP/, /^(?!TIMESTAMP|=('|DATE '|TIMESTAMP ')?(20[0-3]\d-|1970-|0000-))/],
  },
  {
    reason: 'Stated: MIN and UNION keep the form of a BIT or a YEAR. MariaDB mostly prints a number.',
    uses: ['coalesce', 'union'],
    pair: [/^(BIT|YEAR)/, /./],
  },
  {
    reason: "MariaDB's UNION pads to BINARY, and prints a FLOAT with more digits. Its COALESCE does neither.",
    uses: ['union'],
    pair: [/^(BINARY|FLOAT)/, /./],
  },
  {
    reason: 'MariaDB stores a BIT, YEAR or FLOAT into a VARCHAR with other characters than into a TEXT.',
    uses: ['store'],
    pair: [/^(VAR)?(CHAR|BINARY)/, /^(BIT|YEAR|FLOAT)/],
  },
  {
    reason: 'Stated: a FLOAT is printed with all of its digits. MariaDB prints at most 6.',
    uses: STORES,
    pair: [/^FLOAT/, /^(?!FLOAT|='?-?[\d.]{1,6}(e-?1?\d)?'?$|='[a-z]*'$)/],
  },
  {
    reason: 'MariaDB converts a BIT to digits for a VARCHAR, and to bytes for a TEXT.',
    uses: ['alter'],
    pair: [/^(VAR)?(CHAR|BINARY)/, /^BIT/],
  },
  {
    reason: 'Stated: a DOUBLE whose digits do not fit a short column is an error. MariaDB rounds it.',
    uses: STORES,
    pair: [/BINARY\(4/, /^(DOUBLE|FLOAT|=-?[\d.]+e)/],
  },
  {
    reason: 'MariaDB reads a BIT(64) as signed if it needs a DOUBLE, and as unsigned if it needs a DECIMAL.',
    uses: ['compare', 'cast'],
    pair: [/^BIT\(64/, /^(=?DOUBLE|FLOAT|=-?[\d.]+e)/],
  },
  {
    reason: 'Stated: a huge DOUBLE does not fit a BIT(64). MariaDB stores another number.',
    uses: STORES,
    pair: [/^BIT\(64/, /^(DOUBLE|FLOAT|=-?[\d.]+e(19|[2-9]\d|\d{3}))/],
  },
  {
    reason: 'MariaDB takes the numbers 0 and 0.1 for the zero date in INSERT, but not in ALTER TABLE.',
    uses: ['alter'],
    pair: [DATE, /^(DOUBLE|FLOAT|YEAR)/],
  },
  {
    reason: 'Stated: a YEAR or a BIT is refused where a date or a time is expected.',
    uses: ['compare', 'cast'],
    pair: [/^(YEAR|BIT)/, /^=?(DATE|TIME)/],
  },
  {
    reason: 'Stated: a date is not compared with a text in which no date can be found, as in MySQL.',
    uses: ['compare'],
    pair: [DATE, /^=(_\w+ ?|[xN])?'(?!'$|\d+-(0?\d|1[0-2])-[0-3]?\d\b(?! 24))/],
  },
  {
    reason: 'Stated: JSON is compared by its value. MariaDB compares its text.',
    uses: ['compare'],
    pair: [/^JSON/, /./],
  },
  {
    reason: 'Stated: JSON has the default collation. In MariaDB, it has utf8mb4_bin.',
    uses: ['coalesce', 'union'],
    pair: [/^JSON/, /CHAR|TEXT|^ENUM|^SET/],
  },
  {
    reason: 'Stated: a default must be valid JSON. MariaDB tests it only when a row gets it.',
    uses: ['default'],
    pair: [/^JSON/, /^='(\{a|\[1')/],
  },
  {
    reason: "Stated: bytes that are no text in the column's character set are compared as bytes, or refused.",
    uses: ['compare', 'coalesce'],
    pair: [/CHAR|TEXT|^ENUM|^SET|^JSON/, /^=(x'|0x)(..)*[89A-F]|^=0xFFF|^=b'1{8}/],
  },
  {
    reason: 'MariaDB stores a number below the range of BIGINT as the greatest value or as 0, depending on the type.',
    uses: STORES,
    pair: [/UNSIGNED|^BIT|^SET/, /^='?-\d{19}/],
  },
  {
    reason: 'Stated: a column refuses bytes that its character set lacks. MariaDB stores any bytes in ascii.',
    uses: STORES,
    pair: [/ascii/, /^=(x'|0x|b')|BINARY|BLOB|^BIT/],
  },
  {
    reason: 'MariaDB compares a BIT with a string as a number, but with its bytes if it uses an index.',
    uses: ['compare'],
    pair: [/^BIT/, /^=(_binary|x)?'|CHAR|TEXT|BINARY|BLOB/],
  },
];

/** Only the rules for storing depend on the order of the operands. */
export function isAvoided(use: Use, first: Operand, second: Operand): boolean {
  const [a, b] = [first, second].map(({ sql, type }) => type?.sql ?? `=${sql}`) as [string, string];
  return RULES.some(({ uses, pair: [left, right] }) => {
    if (!uses.includes(use)) return false;
    const isSymmetric = !STORES.includes(use) || left === TIME;
    return (left.test(a) && right.test(b)) || (isSymmetric && left.test(b) && right.test(a));
  });
}
