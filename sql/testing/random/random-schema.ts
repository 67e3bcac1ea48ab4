import type { Random } from './random';
import type { RandomType } from './random-values';

export interface RandomColumn {
  readonly name: string;
  readonly type: RandomType;
  readonly isNullable: boolean;
  /** Whether a key may have the column. */
  isInKey?: boolean;
  /** Whether a check may use the column. */
  isInCheck?: boolean;
}

/** What the generator knows of a table or a view. */
export interface RandomTable {
  name: string;
  /** The columns besides `id`, which every table has. `id` is unique and not NULL, so it gives rows a total order. */
  columns: RandomColumn[];
  /** Whether `id` has `AUTO_INCREMENT`. */
  readonly hasCounter: boolean;
  /** Whether the primary key begins with another column than `id`. */
  hasCompositeKey?: boolean;
  indexes: string[];
  /** Foreign keys and checks, as `DROP` names them: `FOREIGN KEY f1`. */
  constraints: string[];
}

export const ID: RandomColumn = { name: 'id', type: { kind: 'integer', sql: 'INT' }, isNullable: false };

export interface RandomStatement {
  readonly sql: string;
  readonly kind: 'query' | 'write' | 'definition' | 'transaction';
  /** Whether the order of the rows is defined. */
  readonly isOrdered?: boolean;
  /** The table whose rows or definition the statement changes. */
  readonly table?: RandomTable;
  /** The tables of a joined write. */
  readonly joined?: readonly RandomTable[];
  /** Updates the `RandomSchema`. It is called if the statement has succeeded. */
  readonly apply?: () => void;
}

export function hasForeignKey({ constraints }: RandomTable): boolean {
  return constraints.some((name) => name.startsWith('FOREIGN'));
}

/** The tables and views of one run. */
export class RandomSchema {
  tables: RandomTable[] = [];
  views: RandomTable[] = [];
  private names = 0;

  constructor(readonly random: Random) {}

  newName(prefix: string): string {
    return `${prefix}${++this.names}`;
  }
}
