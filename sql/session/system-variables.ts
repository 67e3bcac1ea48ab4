/**
 * All system variables. Each is in one of four tables, which says what `SET` does with it. The server can read only
 * those of `SUPPORTED_VARIABLES` (see `Variables.value`), so a variable that gets an effect must move there.
 */
import type { Value } from '#kit/sql/value';
import { SERVER_VERSION } from '#sql/server-version';
import { DEFAULT_COLLATION } from '#sql/values/collations';

import {
  type ReadValue,
  characterSet,
  collation,
  connectionCollation,
  defaultCharacterSet,
  flag,
  fraction,
  integer,
  isolationLevel,
  oldMode,
  oneOf,
  sqlModes,
  text,
  timeZone,
} from './variable-values';

/** The maximum size of a statement or a row, in bytes. */
export const PACKET_BYTES_MAX = 64 * 1024 * 1024;

/** By default, a connection on which nothing is sent for this time is closed. */
export const IDLE_SECONDS_MAX = 28_800;

export const NO_SELECT_LIMIT = 2n ** 64n - 1n;

/** The longest time that a variable can name, in seconds: a timer takes at most 2^31 - 1 milliseconds. */
const SECONDS_MAX = 2_147_483n;

export interface SystemVariable {
  readonly initial: Value;
  readonly read: ReadValue;
}

const seconds = (initial: number): SystemVariable => ({ initial: BigInt(initial), read: integer(1n, SECONDS_MAX) });
const ON: SystemVariable = { initial: 1n, read: flag };
const OFF: SystemVariable = { initial: 0n, read: flag };
const UTF8: SystemVariable = { initial: 'utf8mb4', read: characterSet };

/** The variables that have their effect. */
export const SUPPORTED_VARIABLES = {
  autocommit: ON,
  character_set_client: UTF8,
  character_set_connection: UTF8,
  character_set_results: { ...UTF8, read: (value, name) => (value === null ? null : characterSet(value, name)) },
  character_set_server: { ...UTF8, read: defaultCharacterSet },
  check_constraint_checks: ON,
  collation_connection: { initial: DEFAULT_COLLATION.name, read: connectionCollation },
  collation_server: { initial: DEFAULT_COLLATION.name, read: collation },
  foreign_key_checks: ON,
  group_concat_max_len: { initial: 16_777_216n, read: integer(4n, 2n ** 32n - 1n) },
  lock_wait_timeout: { initial: 50n, read: integer(0n, 31_536_000n) },
  max_execution_time: { initial: 0n, read: integer(0n, SECONDS_MAX * 1_000n) },
  max_statement_time: { initial: 0, read: fraction(Number(SECONDS_MAX)) },
  old_mode: { initial: 'UTF8_IS_UTF8MB3', read: oldMode },
  session_track_schema: ON,
  session_track_system_variables: {
    initial: 'time_zone,autocommit,character_set_client,character_set_results,character_set_connection',
    read: text,
  },
  sql_mode: { initial: 'STRICT_TRANS_TABLES,ERROR_FOR_DIVISION_BY_ZERO,NO_ENGINE_SUBSTITUTION', read: sqlModes },
  sql_notes: ON,
  sql_safe_updates: OFF,
  sql_select_limit: { initial: NO_SELECT_LIMIT, read: integer(0n, NO_SELECT_LIMIT) },
  transaction_isolation: { initial: 'REPEATABLE-READ', read: isolationLevel },
  transaction_read_only: OFF,
  wait_timeout: seconds(IDLE_SECONDS_MAX),
} satisfies Record<string, SystemVariable>;

const FOLLOWS_DATABASE = 'A new table gets the defaults of its database, as in MariaDB.';

/** The variables that keep any valid value, and have no effect. */
export const NOOP_VARIABLES: Readonly<Record<string, SystemVariable & { readonly reason: string }>> = {
  character_set_database: { ...UTF8, read: defaultCharacterSet, reason: FOLLOWS_DATABASE },
  character_set_filesystem: { initial: 'binary', read: defaultCharacterSet, reason: 'No statement names a file.' },
  collation_database: { initial: DEFAULT_COLLATION.name, read: collation, reason: FOLLOWS_DATABASE },
  default_storage_engine: { initial: 'InnoDB', read: text, reason: 'All tables are stored in the same way.' },
  information_schema_stats_expiry: {
    initial: 86_400n,
    read: integer(0n, 31_536_000n),
    reason: 'There are no statistics.',
  },
  innodb_lock_wait_timeout: { ...seconds(50), reason: 'No transaction waits for the row locks of another one.' },
  innodb_stats_auto_recalc: { ...ON, reason: 'There are no statistics.' },
  interactive_timeout: { ...seconds(IDLE_SECONDS_MAX), reason: 'MySQL, too, reads it only at the login.' },
  net_buffer_length: { initial: 16_384n, read: integer(1_024n, 1_048_576n), reason: 'Buffers grow as needed.' },
  net_read_timeout: { ...seconds(30), reason: 'wait_timeout also applies within a packet.' },
  net_write_timeout: { ...seconds(60), reason: 'wait_timeout also applies within a result.' },
  optimizer_switch: { initial: '', read: text, reason: 'It changes only how MySQL computes a result.' },
  query_cache_size: { initial: 0n, read: integer(0n, 2n ** 64n - 1n), reason: 'There is no query cache.' },
  query_cache_type: { initial: 'OFF', read: oneOf('OFF', 'ON', 'DEMAND'), reason: 'There is no query cache.' },
  sql_log_bin: { ...ON, reason: 'There is no binary log.' },
  sql_quote_show_create: { ...ON, reason: 'Names are always quoted.' },
  sql_warnings: { ...OFF, reason: 'SHOW WARNINGS always has the warnings.' },
  time_zone: { initial: 'SYSTEM', read: timeZone, reason: 'It takes only names of UTC.' },
  unique_checks: { ...ON, reason: 'It permits a server to skip checks. Unique indexes are always checked.' },
};

/** The variables that can be set only to the value that they have. */
export const FIXED_VARIABLES: Readonly<Record<string, SystemVariable>> = {
  auto_increment_increment: { initial: 1n, read: integer(1n, 65_535n) },
  auto_increment_offset: { initial: 1n, read: integer(1n, 65_535n) },
  div_precision_increment: { initial: 4n, read: integer(0n, 38n) },
  explicit_defaults_for_timestamp: ON,
  init_connect: { initial: '', read: text },
  lc_time_names: { initial: 'en_US', read: text },
  max_allowed_packet: { initial: BigInt(PACKET_BYTES_MAX), read: integer(1_024n, 2n ** 30n) },
  max_error_count: { initial: 64n, read: integer(0n, 65_535n) },
  sql_auto_is_null: OFF,
  sql_big_selects: ON,
};

/** The facts about the server that clients ask for. They cannot be set. */
export const READ_ONLY_VARIABLES: Readonly<Record<string, Value>> = {
  character_set_system: 'utf8mb4',
  have_ssl: 'DISABLED',
  license: 'Apache-2.0',
  log_bin: 0n,
  lower_case_table_names: 2n,
  performance_schema: 0n,
  protocol_version: 10n,
  read_only: 0n,
  system_time_zone: 'UTC',
  version: SERVER_VERSION,
  version_comment: 'TypeKV',
};

/** Older names of variables. */
export const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['storage_engine', 'default_storage_engine'],
  ['tx_isolation', 'transaction_isolation'],
  ['tx_read_only', 'transaction_read_only'],
]);
