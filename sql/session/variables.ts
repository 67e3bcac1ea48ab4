import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { resolveUtf8 } from '#sql/values/character-sets';
import { collationNamed, defaultCollationNamed } from '#sql/values/collations';
import { toText } from '#sql/values/convert';

import type { ConnectionCharacterSets } from './settings';
import {
  SUPPORTED_VARIABLES,
  FIXED_VARIABLES,
  NOOP_VARIABLES,
  READ_ONLY_VARIABLES,
  SYNONYMS,
  type SystemVariable,
} from './system-variables';
import { flag } from './variable-values';

export { IDLE_SECONDS_MAX, PACKET_BYTES_MAX } from './system-variables';

/** A checked value for a system variable. */
export type VariableChange = readonly [name: string, value: Value];

const SETTABLE = new Map<string, SystemVariable>(
  Object.entries({ ...SUPPORTED_VARIABLES, ...NOOP_VARIABLES, ...FIXED_VARIABLES }),
);

/** The global values when a server starts. */
const INITIAL = new Map<string, Value>([
  ...Object.entries(READ_ONLY_VARIABLES),
  ...[...SETTABLE].map(([name, { initial }]) => [name, initial] as const),
]);

/** The system variables of a session. */
export class Variables {
  private readonly changed = new Map<string, Value>();
  private atLogin: readonly VariableChange[] = [];
  private cached: { readonly modes: ReadonlySet<string>; readonly characterSets: ConnectionCharacterSets } | undefined;
  private cachedTracked: ReadonlyMap<string, string> | undefined;

  /**
   * @param globals the global values that were changed, which the sessions of a server share
   * @param computed the variables that follow from the state of the session, unless they were set
   */
  constructor(
    private readonly globals: Map<string, Value>,
    private readonly computed: ReadonlyMap<string, (isGlobal: boolean) => Value>,
  ) {
    this.reset();
  }

  /** The value of a variable that the server obeys. */
  value(name: keyof typeof SUPPORTED_VARIABLES): Value {
    const changed = this.changed.get(name);
    return changed === undefined ? SUPPORTED_VARIABLES[name].initial : changed;
  }

  isOn(name: keyof typeof SUPPORTED_VARIABLES): boolean {
    return this.value(name) === 1n;
  }

  /** The values that statements need in a parsed form. */
  get parsed(): NonNullable<Variables['cached']> {
    return (this.cached ??= {
      modes: new Set(String(this.value('sql_mode')).split(',')),
      characterSets: {
        client: this.value('character_set_client') as string,
        results: (this.value('character_set_results') as string | null) ?? undefined,
        collation: this.value('collation_connection') as string,
        isUtf8Mb4: this.value('old_mode') === '',
      },
    });
  }

  /** The values that `session_track_system_variables` names. It is the same map until a variable is set. */
  get tracked(): ReadonlyMap<string, string> {
    if (this.cachedTracked !== undefined) return this.cachedTracked;
    const names = new Set(
      String(this.value('session_track_system_variables'))
        .toLowerCase()
        .match(/\w+|\*/g),
    );
    return (this.cachedTracked = new Map(this.list(false).filter(([name]) => names.has(name) || names.has('*'))));
  }

  /** The value of `@@name`; `undefined` if there is no such variable. */
  lookUp(anyName: string, isGlobal = false): Value | undefined {
    const name = SYNONYMS.get(anyName) ?? anyName;
    const changed = isGlobal ? this.globals : this.changed;
    return changed.has(name) ? changed.get(name) : (this.computed.get(name)?.(isGlobal) ?? INITIAL.get(name));
  }

  /**
   * Checks an assignment, and returns its changes for `apply`.
   * @param given `undefined` for `DEFAULT`, which in a session is the global value
   * @throws SqlError if there is no such variable, or if it cannot have the value
   */
  check(
    { name: anyName, isGlobal }: { readonly name: string; readonly isGlobal: boolean },
    given: Value | undefined,
    warn: (warning: SqlError) => void,
  ): readonly VariableChange[] {
    const name = SYNONYMS.get(anyName) ?? anyName;
    const variable = SETTABLE.get(name);
    if (variable === undefined)
      throw this.lookUp(name) === undefined
        ? sqlError('ER_UNKNOWN_SYSTEM_VARIABLE', `Unknown system variable '${name}'`)
        : sqlError('ER_INCORRECT_GLOBAL_LOCAL_VAR', `Variable '${name}' is a read only variable`);
    const fallback = isGlobal ? variable.initial : this.lookUp(name, true)!;
    const namesCharacterSet = typeof given === 'string' && /^(character_set|collation)_/.test(name);
    const resolved = namesCharacterSet ? resolveUtf8(given, this.parsed.characterSets) : given;
    const value = resolved === undefined ? fallback : variable.read(resolved, anyName, warn);
    if (name in FIXED_VARIABLES && value !== variable.initial)
      throw unsupported(`${name} = ${toText(value!)}: it is always ${toText(variable.initial!)}`);
    const change = [name, value] as const;
    // A character set and its collation change together.
    const [, part, scope] = /^(collation|character_set)_(connection|database|server)$/.exec(name) ?? [];
    if (part === 'collation')
      return [change, [`character_set_${scope}`, collationNamed(value as string).characterSet.name]];
    if (part === 'character_set') return [change, [`collation_${scope}`, defaultCollationNamed(value as string).name]];
    return [change];
  }

  apply(changes: readonly VariableChange[]): void {
    for (const [name, value] of changes) this.changed.set(name, value);
    this.cached = undefined;
    this.cachedTracked = undefined;
  }

  applyGlobally(changes: readonly VariableChange[]): void {
    for (const [name, value] of changes) this.globals.set(name, value);
  }

  /** After `USE`, the variables about the current database follow it again. */
  forgetComputed(): void {
    for (const name of this.computed.keys()) this.changed.delete(name);
  }

  /** Sets values that `reset` restores. */
  setAtLogin(changes: readonly VariableChange[]): void {
    this.atLogin = changes;
    this.apply(changes);
  }

  reset(): void {
    this.changed.clear();
    this.apply([...this.globals, ...this.atLogin]);
    this.forgetComputed();
  }

  /** The rows of `SHOW VARIABLES`. */
  list(isGlobal: boolean): readonly (readonly [name: string, value: string])[] {
    return [...new Set([...INITIAL.keys(), ...SYNONYMS.keys(), ...this.computed.keys()])].sort().map((name) => {
      const value = this.lookUp(name, isGlobal) ?? '';
      const isFlag = SETTABLE.get(SYNONYMS.get(name) ?? name)?.read === flag;
      return [name, isFlag ? (value === 1n ? 'ON' : 'OFF') : toText(value)];
    });
  }
}
