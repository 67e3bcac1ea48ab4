import type { Table } from '#kit/sql/table';

/** A line of `SHOW WARNINGS`. */
export interface WarningFacts {
  readonly level: string;
  readonly code: number;
  readonly message: string;
}

/** A line of `SHOW PROCESSLIST`. */
export interface ProcessFacts {
  readonly id: number;
  readonly user: string;
  readonly host: string;
  readonly database: string | null | undefined;
  readonly command: string;
  readonly seconds: number;
  readonly state: string;
  readonly sql: string | null | undefined;
}

/** What `SHOW` and `information_schema` report besides the schema. */
export interface ServerFacts {
  variables(isGlobal: boolean): readonly (readonly [name: string, value: string])[];
  warnings(): readonly WarningFacts[];
  processes(): readonly ProcessFacts[];
  /** The next value of the table's `AUTO_INCREMENT` column. */
  nextId(table: Table): Promise<bigint>;
}
