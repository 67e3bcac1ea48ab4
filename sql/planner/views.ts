import { isSqlError, sqlError, unsupported } from '#kit/sql/errors';
import type { View } from '#kit/sql/schema';
import { isSameName } from '#sql/catalogue/schema';
import type { Span } from '#sql/parser/ast';
import { TokenStream } from '#sql/parser/token-stream';

import { checkColumnNames } from './joined-columns';
import type { NameObserver, Planner, ResultColumn } from './planner';
import { QueryPlanner, parseView } from './query-planner';

const NAME_LENGTH_MAX = 64;

/** A view as `CREATE VIEW` states it. */
export interface ViewDefinition extends Omit<View, 'columns'> {
  readonly columns?: readonly string[] | undefined;
}

/**
 * Checks the query of a new view against the planner's schema, and returns the view to store. The stored query keeps
 * its meaning: it has no `*`, and it names the database of each table that is not in the view's database.
 * @throws SqlError if the query is invalid
 */
export function resolveView({ environment }: Planner, definition: ViewDefinition): View {
  const { database, name, columns, query } = definition;
  for (const tokens = new TokenStream(query); !tokens.isAtEnd;)
    if (['variable', 'parameter'].includes(tokens.take().kind))
      throw sqlError('ER_VIEW_SELECT_VARIABLE', "View's SELECT contains a variable or parameter");
  const names = new NameRewriter(database, name);
  const found = new QueryPlanner(environment, names).plan(parseView(definition)).columns;
  if (columns !== undefined && columns.length !== found.length)
    throw sqlError('ER_VIEW_WRONG_LIST', "View's SELECT and view's field list have different column counts");
  const chosen = columns ?? found.map((column, i) => (isValidName(column.name) ? column.name : `Name_exp_${i + 1}`));
  checkColumnNames(chosen);
  const view = { ...definition, query: names.rewrite(query), columns: chosen };
  try {
    new QueryPlanner(environment).planView(view);
  } catch (error) {
    // An expression without an alias is named after its text, which the rewriting can have changed.
    if (!isSqlError(error, 'ER_VIEW_INVALID')) throw error;
    throw unsupported('this view: give an alias to each expression of its subqueries in FROM');
  }
  return view;
}

/** @throws SqlError ER_VIEW_INVALID if the view refers to a table or column that no longer exists */
export function columnsOfView(planner: Planner, view: View): readonly ResultColumn[] {
  return planner.planView(view).columns;
}

function isValidName(name: string): boolean {
  return name.length > 0 && name.length <= NAME_LENGTH_MAX && !name.endsWith(' ');
}

function quoted(...names: readonly string[]): string {
  return names.map((name) => `\`${name.replaceAll('`', '``')}\``).join('.');
}

/** Turns each `shop.t.id` into `t.id`, so that a dump of the view can be restored into a database with another name. */
function withoutDatabasesOfColumns(query: string): string {
  let [shortened, from] = ['', 0];
  for (const tokens = new TokenStream(query); !tokens.isAtEnd; tokens.take()) {
    const isPoint = (distance: number): boolean =>
      tokens.peek(distance).kind === 'symbol' && tokens.peek(distance).text === '.';
    if (!isPoint(1) || !isPoint(3)) continue;
    const table = tokens.peek(2);
    shortened += query.slice(from, tokens.next.at) + quoted(table.text);
    from = table.end;
  }
  return shortened + query.slice(from);
}

/** Collects what the names of a view's query mean now, and writes that into its text. */
class NameRewriter implements NameObserver {
  /** The replacements by their offsets, because a node can be planned more than once. */
  private readonly edits = new Map<number, Span & { readonly text: string }>();

  private readsOtherDatabases = false;

  constructor(
    private readonly database: string,
    private readonly name: string,
  ) {}

  readonly star: NameObserver['star'] = ({ span }, columns) => {
    if (span === undefined) return;
    const text = columns.map(({ source, column }) => quoted(source.alias, column.name)).join(', ');
    this.edits.set(span.at, { ...span, text });
  };

  readonly table: NameObserver['table'] = ({ span, table: { name } }, database) => {
    const text = isSameName(database, this.database) ? quoted(name) : quoted(database, name);
    this.edits.set(span!.at, { ...span!, text });
    this.readsOtherDatabases ||= !isSameName(database, this.database);
  };

  view({ database, name }: View): void {
    if (isSameName(database, this.database) && isSameName(name, this.name))
      throw sqlError('ER_VIEW_RECURSIVE', `${quoted(database, name)} contains view recursion`);
  }

  rewrite(query: string): string {
    let [rewritten, from] = ['', 0];
    for (const { at, end, text } of [...this.edits.values()].sort((left, right) => left.at - right.at)) {
      rewritten += query.slice(from, at) + text;
      from = end;
    }
    rewritten += query.slice(from);
    return this.readsOtherDatabases ? rewritten : withoutDatabasesOfColumns(rewritten);
  }
}
