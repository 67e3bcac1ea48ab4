import type { SqlError } from '#kit/sql/errors';

/** The SQL modes that change what a statement does. */
export type SqlMode =
  | 'STRICT_TRANS_TABLES'
  | 'STRICT_ALL_TABLES'
  | 'NO_AUTO_VALUE_ON_ZERO'
  | 'ERROR_FOR_DIVISION_BY_ZERO'
  | 'NO_ZERO_DATE'
  | 'NO_ZERO_IN_DATE'
  | 'TIME_ROUND_FRACTIONAL'
  | 'ONLY_FULL_GROUP_BY';

/** How the bytes of a connection are read and written. */
export interface ConnectionCharacterSets {
  /** The character set of statements. */
  readonly client: string;
  /** The character set of results. `undefined`: each value is sent in the character set of its column. */
  readonly results: string | undefined;
  /** The collation of literals. */
  readonly collation: string;
  /** Whether the name `utf8` stands for `utf8mb4`. */
  readonly isUtf8Mb4: boolean;
}

/** The variables of a session that statements obey, and the place for their warnings. */
export interface SessionSettings {
  readonly characterSets: ConnectionCharacterSets;
  readonly checksForeignKeys: boolean;
  readonly checksConstraints: boolean;
  /** Whether an `UPDATE` or `DELETE` needs a condition on a key, or a `LIMIT`. */
  readonly hasSafeUpdates: boolean;
  /** The collation of a new database that names none. */
  readonly serverCollation: string;
  /** The number of warnings that the running statement has caused so far. */
  readonly warningCount: number;
  hasMode(mode: SqlMode): boolean;
  /** Adds a line to `SHOW WARNINGS`. */
  warn(warning: Pick<SqlError, 'code' | 'message'>, level?: 'Warning' | 'Note'): void;
}
