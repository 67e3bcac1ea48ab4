/**
 * The pairs of operands that the generator avoids. There are only three reasons: `docs/sql.md` states the difference,
 * MariaDB contradicts itself, or SQL leaves the result open. Any other difference is a bug of the server.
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
export type Use = 'compare' | 'coalesce' | 'cast' | 'store' | 'default' | 'alter';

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
    uses: ['compare', 'coalesce', 'cast', ...STORES],
    pair: [TIME, DATE],
  },
  {
    reason: 'Stated: a text that the character set of a column lacks finds nothing. MariaDB reports 1267.',
    uses: ['compare', 'coalesce'],
    pair: [/latin1|ascii|utf8mb3/, /^=.*[^ -~]/],
  },
  {
    reason: 'Stated: TIMESTAMP has the range of DATETIME.',
    uses: STORES,
    pair: [/^TIMESTAMP/, /^(?!TIMESTAMP|=('|DATE '|TIMESTAMP ')?(20[0-3]\d-|1970-|0000-))/],
  },
  {
    reason: 'Stated: a number of 8 digits or more is no TIME.',
    uses: ['compare', ...STORES],
    pair: [/^TIME\b/, /^='?-?\d{8}|^(INT|BIGINT|DECIMAL|DOUBLE|FLOAT)/],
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
