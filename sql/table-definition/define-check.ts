/** Builds and maintains `CHECK` constraints. A table stores their conditions as SQL. */
import { SqlError, sqlError, unsupported } from '#kit/sql/errors';
import { type Check, type Table, findColumn } from '#kit/sql/table';
import { isSameName } from '#sql/catalogue/schema';
import type { CheckNode } from '#sql/parser/definition-nodes';
import { parseCondition } from '#sql/parser/parse';
import { TokenStream } from '#sql/parser/token-stream';

import { SUBQUERY, compileStored, findNondeterministic, meaningOfTexts, nodesIn } from './stored-expression';

/**
 * Returns the table with one more check. `checkChecks` tests its columns.
 * @param column the id of the column in whose definition the check stands. With a name, it is a check of the table.
 */
export function withCheck(table: Table, node: CheckNode, column?: number): Table {
  const checks = table.checks ?? [];
  const isOfColumn = column !== undefined && node.name === undefined;
  const taken = new Set(checks.filter((other) => other.column === undefined).map(({ name }) => name.toLowerCase()));
  const isTaken = (name: string): boolean => taken.has(name.toLowerCase());
  let number = 1;
  while (isTaken(`CONSTRAINT_${number}`)) number++;
  const name = isOfColumn ? table.columns[column]!.name : (node.name ?? `CONSTRAINT_${number}`);
  if (!isOfColumn && isTaken(name)) throw sqlError('ER_FK_DUP_NAME', `Duplicate CHECK constraint name '${name}'`);
  const impure = findNondeterministic(node.condition, { allowsColumns: true });
  if (impure === SUBQUERY)
    throw sqlError('ER_SUBQUERIES_NOT_SUPPORTED', 'CHECK does not support subqueries or stored functions');
  if (impure !== undefined) throw notAllowed(impure, name);
  // As in MariaDB, the literals have the collation of the table, so that a dump keeps their meaning.
  const meaning = meaningOfTexts(table.collation);
  const check = { name, condition: withoutQualifiers(table, node), ...meaning, ...(isOfColumn && { column }) };
  return { ...table, checks: [...checks, check] };
}

function notAllowed(what: string, name: string): SqlError {
  return sqlError(
    'ER_GENERATED_COLUMN_FUNCTION_IS_NOT_ALLOWED',
    `Function or expression '${what}' cannot be used in the CHECK clause of \`${name}\``,
  );
}

/** Turns `t.a` into `a`, so that the condition stays valid when the table is renamed. */
function withoutQualifiers(table: Table, { condition, text }: CheckNode): string {
  for (const node of nodesIn(condition))
    if (node.kind === 'column' && node.table !== undefined && !isSameName(node.table, table.name))
      throw sqlError('ER_BAD_FIELD_ERROR', `Unknown column '${node.table}.${node.name}' in 'CHECK'`);
  const tokens = new TokenStream(text);
  let result = '';
  let copied = 0;
  while (!tokens.isAtEnd) {
    const { at } = tokens.take();
    if (!tokens.isNext('.')) continue;
    result += text.slice(copied, at);
    while (tokens.accept('.') && tokens.peek(1).kind === 'symbol' && tokens.peek(1).text === '.') tokens.take();
    result += quoted(tokens.take().text);
    copied = tokens.lastEnd;
  }
  return result + text.slice(copied);
}

function quoted(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``;
}

/** The names of the columns that a check uses, once for each use. */
export function checkColumns(check: Omit<Check, 'name'>): string[] {
  return nodesIn(parseCondition(check)).flatMap((node) => (node.kind === 'column' ? node.name : []));
}

/**
 * @throws SqlError if a check uses a missing column, an unknown function, the `AUTO_INCREMENT` column, or a column that
 * a foreign key changes
 */
export function checkChecks(table: Table): void {
  for (const check of table.checks ?? []) {
    compileStored(parseCondition(check), table);
    const automatic = checkColumns(check).find((name) => table.columns[findColumn(table, name)!]!.isAutoIncrement);
    if (automatic !== undefined) throw notAllowed('AUTO_INCREMENT', automatic);
    const cascaded = checkColumns(check).find((name) => isChangedByAction(table, findColumn(table, name)!));
    if (cascaded !== undefined) throw notAllowed(cascaded, check.name);
  }
}

/** The action of a foreign key runs no checks, so it could violate them. */
function isChangedByAction({ foreignKeys = [] }: Table, id: number): boolean {
  return foreignKeys.some(
    ({ columns, onDelete, onUpdate }) =>
      columns.includes(id) && (onUpdate === 'cascade' || [onDelete, onUpdate].includes('set null')),
  );
}

/** Returns the table with the new name of a column in all of its checks. */
export function withColumnRenamedInChecks(table: Table, from: string, to: string): Table {
  if (table.checks === undefined) return table;
  const checks = table.checks.map((check) => ({
    ...check,
    ...(check.column !== undefined && isSameName(check.name, from) && { name: to }),
    condition: renamed(check.condition, from, to),
  }));
  return { ...table, checks };
}

/** Each try parses the whole condition. */
const TRIED_CHARACTERS_MAX = 4_000_000;

/** A word like `day` can also be a function or a unit. The parser decides: we try each place, and see what changes. */
function renamed(condition: string, from: string, to: string): string {
  const uses = (text: string): number =>
    checkColumns({ condition: text }).filter((name) => isSameName(name, from)).length;
  const allUses = uses(condition);
  const isColumn = (at: number, end: number): boolean => {
    try {
      return uses(condition.slice(0, at) + quoted(`${from}_`) + condition.slice(end)) < allUses;
    } catch (error) {
      if (error instanceof SqlError) return false;
      throw error;
    }
  };
  const places = [];
  for (const tokens = new TokenStream(condition); !tokens.isAtEnd;) {
    const token = tokens.take();
    if (isSameName(token.text, from)) places.push(token);
  }
  const areAllColumns = places.length === allUses;
  if (!areAllColumns && places.length * condition.length > TRIED_CHARACTERS_MAX)
    throw unsupported(`renaming '${from}' in a long CHECK where the word has other meanings: drop the CHECK first`);
  let result = '';
  let copied = 0;
  for (const { at, end } of places) {
    if (!areAllColumns && !isColumn(at, end)) continue;
    result += condition.slice(copied, at) + quoted(to);
    copied = end;
  }
  return result + condition.slice(copied);
}
