/** The clauses that the parser accepts although they have no effect. All others have their effect, or are refused. */
import type { TokenStream } from './token-stream';

/** Each group of clauses, with its place in a statement, and the reason why it is harmless to ignore. */
export const IGNORED = {
  storage: {
    place: 'a table',
    reason: 'All tables are stored in the same way, and have transactions.',
    clauses: [
      'ENGINE',
      'ROW_FORMAT',
      'KEY_BLOCK_SIZE',
      'MAX_ROWS',
      'MIN_ROWS',
      'AVG_ROW_LENGTH',
      'CHECKSUM',
      'PACK_KEYS',
      'DELAY_KEY_WRITE',
      'PAGE_CHECKSUM',
      'STATS_PERSISTENT',
      'STATS_AUTO_RECALC',
      'STATS_SAMPLE_PAGES',
    ],
  },
  indexType: { place: 'an index', reason: 'Every index is sorted.', clauses: ['USING BTREE', 'USING HASH'] },
  indexDirection: {
    place: 'an index',
    reason: 'Every index can be read in both directions.',
    clauses: ['ASC', 'DESC'],
  },
  indexVisibility: {
    place: 'an index',
    reason: 'The planner can use every index. The result is the same.',
    clauses: ['INVISIBLE', 'IGNORED'],
  },
  keyUpkeep: {
    place: 'ALTER TABLE',
    reason: 'Indexes are always maintained, as in InnoDB.',
    clauses: ['DISABLE KEYS', 'ENABLE KEYS'],
  },
  dropBehavior: { place: 'DROP', reason: 'MySQL ignores them after DROP, too.', clauses: ['RESTRICT', 'CASCADE'] },
  viewOptions: {
    place: 'a view',
    reason: 'There are no users, and the planner chooses how it reads a view.',
    clauses: ['ALGORITHM', 'DEFINER', 'SQL SECURITY'],
  },
  queryHints: {
    place: 'a query',
    reason: 'They change only how MySQL computes a result.',
    clauses: [
      'HIGH_PRIORITY',
      'STRAIGHT_JOIN',
      'SQL_SMALL_RESULT',
      'SQL_BIG_RESULT',
      'SQL_BUFFER_RESULT',
      'SQL_CACHE',
      'SQL_NO_CACHE',
    ],
  },
  indexHints: {
    place: 'a query',
    reason: 'The planner chooses the index. The result is the same.',
    clauses: ['USE INDEX', 'USE KEY', 'FORCE INDEX', 'FORCE KEY', 'IGNORE INDEX', 'IGNORE KEY'],
  },
  writeHints: {
    place: 'a write',
    reason: 'InnoDB ignores them, too.',
    clauses: ['LOW_PRIORITY', 'HIGH_PRIORITY', 'DELAYED', 'QUICK'],
  },
  flush: {
    place: 'FLUSH',
    reason: 'There are no caches of tables, no logs and no rights. FLUSH only commits the open transaction.',
    clauses: ['TABLES', 'TABLE', 'LOGS', 'BINARY LOGS', 'PRIVILEGES'],
  },
} as const;

/** Takes the first words of a clause of the group, if one comes next, and returns them. */
export function acceptIgnored(tokens: TokenStream, group: keyof typeof IGNORED): string | undefined {
  const clauses: readonly string[] = IGNORED[group].clauses;
  return clauses.find((clause) => tokens.accept(...clause.split(' ')));
}
