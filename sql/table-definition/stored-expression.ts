/** Expressions that are part of a definition: defaults and checks. Their values may depend only on the row. */
import { unsupported } from '#kit/sql/errors';
import type { StoredSql, Table } from '#kit/sql/table';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { compile } from '#sql/expressions/compile';
import type { SessionContext } from '#sql/expressions/compile-context';
import type { Expression } from '#sql/expressions/expression';
import { Scope } from '#sql/expressions/scope';
import { HeldValues } from '#sql/limits/held-values';
import type { ExpressionNode } from '#sql/parser/ast';

/** The functions whose values depend on the session, on the time or on chance. */
const IMPURE = new Set(
  `
  CONNECTION_ID CURDATE CURRENT_DATE CURRENT_ROLE CURRENT_TIME CURRENT_TIMESTAMP CURRENT_USER CURTIME DATABASE
  FOUND_ROWS GET_LOCK IS_FREE_LOCK IS_USED_LOCK LAST_INSERT_ID LOCALTIME LOCALTIMESTAMP NOW RAND RELEASE_ALL_LOCKS
  RELEASE_LOCK ROW_COUNT SCHEMA SESSION_USER SLEEP SYSDATE SYSTEM_USER USER UTC_DATE UTC_TIME UTC_TIMESTAMP UUID
  UUID_SHORT VERSION
`
    .trim()
    .split(/\s+/),
);

/**
 * What a new view or check stores about its texts. With `utf8mb4_0900_bin` it stores nothing. So an object that stores
 * nothing keeps its meaning when it is restored from a dump, which names that collation.
 */
export function meaningOfTexts(collation: string | undefined): StoredSql {
  return collation === undefined ? {} : { collation, usesDefaultCollations: true };
}

/** All nodes of an expression, also those in its subqueries. */
export function nodesIn(root: ExpressionNode): ExpressionNode[] {
  const found: ExpressionNode[] = [];
  const objects: object[] = [root];
  for (const object of objects) {
    const node = object as ExpressionNode;
    if ('kind' in object) found.push(node);
    if (node.kind === 'literal') continue;
    for (const child of Object.values(object)) if (typeof child === 'object' && child !== null) objects.push(child);
  }
  return found;
}

export const SUBQUERY = 'a subquery';

/** Names the first part of an expression whose value can change although the row does not. */
export function findNondeterministic(
  root: ExpressionNode,
  { allowsColumns }: { readonly allowsColumns: boolean },
): string | undefined {
  for (const node of nodesIn(root)) {
    if ('query' in node) return SUBQUERY;
    if (node.kind === 'variable') return `${node.isSystem ? '@@' : '@'}${node.name}`;
    if (node.kind === 'parameter') return '?';
    if (node.kind === 'aggregate') return `${node.aggregate.name}()`;
    if (node.kind === 'default' || node.kind === 'values') return `${node.kind.toUpperCase()}()`;
    if (node.kind === 'column' && !allowsColumns) return `the column ${node.name}`;
    if (node.kind !== 'call') continue;
    if (IMPURE.has(node.name) || (node.name === 'UNIX_TIMESTAMP' && node.arguments.length === 0))
      return `${node.name}()`;
  }
  return undefined;
}

const NO_SESSION: Omit<SessionContext, 'heldValues'> = {
  database: '',
  user: '',
  connectionId: 0,
  lastInsertId: 0n,
  rowCount: 0n,
  startedAtMs: 0,
  isStrict: true,
  variable: () => undefined,
};

/** Compiles an expression in which `findNondeterministic` has found nothing. It can use the columns of `table`. */
export function compileStored(node: ExpressionNode, table?: Table): Expression {
  const columns = table?.order.map((slot) => {
    const { name, type } = table.columns[slot]!;
    return { name, type: valueTypeOf(type), slot };
  });
  return compile(node, {
    scope: new Scope(columns === undefined ? [] : [{ alias: table!.name, columns, bit: 1 }]),
    session: { ...NO_SESSION, heldValues: new HeldValues() },
    parameters: [],
    place: 'CHECK',
    planQuery() {
      throw unsupported('subqueries in the definition of a table');
    },
  });
}
