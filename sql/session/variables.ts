import { SqlError, unsupported } from '#kit/sql/errors';
import { SERVER_VERSION } from '#sql/server-version';
import { COLLATION } from '#sql/parser/parse-type';
import { toText } from '#sql/values/convert';
import type { Value } from '#kit/sql/value';

/** The maximum size of a statement or a row, in bytes. */
export const PACKET_BYTES_MAX = 64 * 1024 * 1024;

/** A connection on which nothing is sent for this time is closed. */
export const IDLE_SECONDS_MAX = 28_800;

/** The read-only system variables that clients query. */
const FIXED: Readonly<Record<string, Value>> = {
  version: SERVER_VERSION,
  version_comment: 'TypeKV',
  max_allowed_packet: BigInt(PACKET_BYTES_MAX),
  tx_isolation: 'REPEATABLE-READ',
  transaction_isolation: 'REPEATABLE-READ',
  character_set_server: 'utf8mb4',
  character_set_client: 'utf8mb4',
  character_set_connection: 'utf8mb4',
  character_set_results: 'utf8mb4',
  character_set_database: 'utf8mb4',
  collation_server: COLLATION,
  collation_connection: COLLATION,
  collation_database: COLLATION,
  lower_case_table_names: 2n,
  system_time_zone: 'UTC',
  license: 'Apache-2.0',
  auto_increment_increment: 1n,
  interactive_timeout: BigInt(IDLE_SECONDS_MAX),
  wait_timeout: BigInt(IDLE_SECONDS_MAX),
  net_buffer_length: 16_384n,
  net_write_timeout: 60n,
  query_cache_size: 0n,
  query_cache_type: 'OFF',
  init_connect: '',
  performance_schema: 0n,
  have_ssl: 'DISABLED',
};

/** The system variables that a session can set, with their defaults. */
const CHANGEABLE: Readonly<Record<string, Value>> = {
  autocommit: 1n,
  time_zone: 'SYSTEM',
  sql_mode: 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION',
  foreign_key_checks: 1n,
  unique_checks: 1n,
  sql_notes: 1n,
  sql_warnings: 0n,
  sql_quote_show_create: 1n,
  sql_safe_updates: 0n,
  sql_auto_is_null: 0n,
  net_read_timeout: 30n,
  lock_wait_timeout: 50n,
  innodb_lock_wait_timeout: 50n,
  group_concat_max_len: 16_777_216n,
  max_execution_time: 0n,
  warning_count: 0n,
};

/**
 * The accepted SQL modes: those that this server implements or that have no effect here. Other modes would change the
 * meaning of statements.
 */
const MODES = `
  STRICT_TRANS_TABLES STRICT_ALL_TABLES NO_ENGINE_SUBSTITUTION ERROR_FOR_DIVISION_BY_ZERO NO_ZERO_DATE
  NO_ZERO_IN_DATE NO_AUTO_CREATE_USER NO_AUTO_VALUE_ON_ZERO ONLY_FULL_GROUP_BY TRADITIONAL
`
  .trim()
  .split(/\s+/);

/** The variables of a session. */
export class Variables {
  /** A cached copy of the variable `autocommit`, because every statement reads it. */
  isAutocommit = true;
  private readonly changed = new Map<string, Value>();
  private readonly users = new Map<string, Value>();

  get(name: string, isSystem: boolean): Value | undefined {
    if (!isSystem) return this.users.get(name) ?? null;
    return this.changed.get(name) ?? CHANGEABLE[name] ?? FIXED[name];
  }

  /** @throws SqlError if there is no such variable, or if the value would change what statements mean */
  set(name: string, isSystem: boolean, value: Value): void {
    if (!isSystem) return void this.users.set(name, value);
    const old = CHANGEABLE[name];
    if (old === undefined && FIXED[name] === undefined && !/^(character_set_|collation_)/.test(name))
      throw new SqlError(1193, 'HY000', `Unknown system variable '${name}'`);
    const text = value === null ? '' : toText(value).toUpperCase();
    if (name === 'time_zone' && !['SYSTEM', 'UTC', '+00:00', 'DEFAULT'].includes(text))
      throw unsupported(`the time zone ${text}: times are in UTC`);
    if (name === 'sql_mode') checkModes(text);
    if (old === undefined) return;
    this.changed.set(name, text === 'DEFAULT' ? old : typeof old === 'bigint' ? numberOf(value, text) : value);
    this.isAutocommit = this.get('autocommit', true) !== 0n;
  }

  all(): readonly (readonly [string, string])[] {
    const names = [...new Set([...Object.keys(FIXED), ...Object.keys(CHANGEABLE)])].sort();
    return names.map((name) => [name, toText(this.get(name, true) ?? '')]);
  }
}

function numberOf(value: Value, text: string): Value {
  return text === 'ON' || text === 'TRUE'
    ? 1n
    : text === 'OFF' || text === 'FALSE'
      ? 0n
      : typeof value === 'string'
        ? BigInt(Number.parseInt(text, 10) || 0)
        : value;
}

function checkModes(text: string): void {
  const other = text.split(',').find((mode) => mode !== '' && mode !== 'DEFAULT' && !MODES.includes(mode.trim()));
  if (other !== undefined) throw unsupported(`the SQL mode ${other}`);
}
