/** The uses of a constant table that can neither change it nor pass it to other code. */

/** A top-level literal or enum. Its members are primitive, functions, frozen objects of the kit, or further tables. */
export interface Table {
  readonly kind: 'record' | 'array' | 'Set' | 'Map';
  /** The members that are tables, with their names. `null` stands for an index or a computed name. */
  readonly nested: readonly (readonly [name: string | null, table: Table])[];
}

/** One occurrence of a name. `RULES[role].has(type)` has the path `[null, 'has']` and the end `called`. */
export interface Use {
  /** The members that it reads, one after another. `null` stands for a computed name. */
  readonly path: readonly (string | null)[];
  /**
   * What happens to the last value. `copied`: other code gets its members, as in a loop. `visited`: it is called with a
   * callback that cannot take a third argument. `passed`: anything else.
   */
  readonly end: 'listed' | 'copied' | 'called' | 'visited' | 'written' | 'passed';
}

const READING_METHODS = 'at concat entries get has includes indexOf join keys slice toSorted values'.split(' ');

/** These pass the table itself to their callback, as its third or fourth argument. */
const VISITING_METHODS = 'every filter find findIndex findLast flatMap forEach map reduce some'.split(' ');

export function onlyReads({ path, end }: Use, { kind, nested }: Table): boolean {
  const isFlat = nested.length === 0;
  const [name, ...rest] = path;
  if (name === undefined) return end === 'listed' || (end === 'copied' && isFlat);
  if (rest.length === 0 && end === 'written') return false;

  if (rest.length === 0 && (end === 'called' || end === 'visited')) {
    // A function of a record gets the record as `this`, so a record has the same guard as a function.
    if (kind === 'record') return isFlat;
    const methods = end === 'visited' ? [...READING_METHODS, ...VISITING_METHODS] : READING_METHODS;
    return isFlat && name !== null && methods.includes(name);
  }

  const mayRead = (member: string | null): boolean =>
    name === null || (kind === 'record' && (member === null || member === name));
  return nested.every(([member, table]) => !mayRead(member) || onlyReads({ path: rest, end }, table));
}
