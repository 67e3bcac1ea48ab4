/** Finds the places where the compiler's own names, which begin with `_`, keep a module from being shared. */
import type { AnyNode } from 'acorn';
import type { Variable } from 'eslint-scope';

import { mapParents } from '#harness/workers/loader/syntax-tree';

import { type Cause, ModuleSyntax, quote } from './module-syntax';

const HELPERS = new Map([
  ['_ts_add_disposable_resource', 'a declaration with `using`'],
  ['_apply_decs_2311', 'a decorator'],
]);

/** Syntax that becomes the call of a helper. Another compiler translates such a file, so we do not see what runs. */
export function findRewritten({ variables, parents }: ModuleSyntax): readonly Cause[] {
  return variables.flatMap(({ name, references }) => {
    const what = HELPERS.get(name);
    if (what === undefined) return [];
    return references.map(({ identifier }): Cause => {
      // Only the innermost arguments are the student's code, and have a line of their own.
      const partsOfCall = [...mapParents(parents.get(identifier as AnyNode)!).keys()];
      return [partsOfCall.at(-1)!, what];
    });
  });
}

/**
 * A shared instance finds its values by name to freeze them, so each name must stay as it is. But the compiler calls
 * the import of './log' `_log`, for example, and then appends a number to the module's own `_log`. And in a
 * file with a `namespace`, an exported constant becomes only a member of `exports`.
 */
export function findRenamed(own: readonly Variable[], commonJs: string): readonly Cause[] {
  const candidates = own.filter(({ name }) => name.startsWith('_') || commonJs.includes(`exports.${name} =`));
  if (candidates.length === 0) return [];
  const compiled = new ModuleSyntax(commonJs).variables.map(({ name }) => name);
  const added = compiled.filter((other) => own.every(({ name }) => name !== other));
  return candidates.flatMap(({ name, identifiers }): Cause[] => {
    const id = identifiers[0] as AnyNode;
    const isNumbered = added.some((other) => other.startsWith(name) && /^\d+$/.test(other.slice(name.length)));
    // `frozenInstance` adds this name itself.
    if (isNumbered || name === '_report') return [reservedName(id)];
    return compiled.includes(name) ? [] : [[id, `the export of ${quote(id)} from a file with a \`namespace\``]];
  });
}

export function reservedName(id: AnyNode): Cause {
  return [id, `the name ${quote(id)}, which TypeKV needs in this file`];
}
