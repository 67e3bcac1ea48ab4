import { isDeepStrictEqual } from 'node:util';

import type { Conflict, Merge } from './merge-result';

interface Versions<Value> {
  readonly base: Value;
  readonly own: Value;
  readonly given: Value;
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Merges a JSON file field by field. A line-based merge could add a second field `scripts` to a `package.json`, and
 * only one of the two would count.
 *
 * @returns `undefined` if a version is not plain JSON, for example a `tsconfig.json` with comments
 */
export function mergeJson(texts: Versions<string>): Merge | undefined {
  const [base, own, given] = [texts.base, texts.own, texts.given].map(parse);
  if (!isObject(base) || !isObject(own) || !isObject(given)) return undefined;
  const conflicts: Conflict[] = [];
  const merged = mergeFields({ base, own, given }, [], conflicts);
  if (isDeepStrictEqual(merged, own)) return { text: texts.own, conflicts };
  const [indent = '  '] = /^[ \t]+(?=")/m.exec(texts.own) ?? [];
  return { text: `${JSON.stringify(merged, null, indent)}\n`, conflicts };
}

/** The student's fields keep their order, and new ones follow. `undefined` stands for a field that is missing. */
function mergeFields({ base, own, given }: Versions<Fields>, path: readonly string[], conflicts: Conflict[]): Fields {
  const names = [...new Set([...Object.keys(own), ...Object.keys(given)])];
  const merged = names.map((name) => [
    name,
    mergeValue({ base: base[name], own: own[name], given: given[name] }, [...path, name], conflicts),
  ]);
  return Object.fromEntries(merged.filter(([, value]) => value !== undefined)) as Fields;
}

function mergeValue({ base, own, given }: Versions<unknown>, path: readonly string[], conflicts: Conflict[]): unknown {
  if (isDeepStrictEqual(base, given) || isDeepStrictEqual(own, given)) return own;
  if (isDeepStrictEqual(base, own)) return given;
  if (isObject(own) && isObject(given))
    return mergeFields({ base: isObject(base) ? base : {}, own, given }, path, conflicts);
  const [baseItems, ownItems, givenItems] = [base ?? [], own, given].map((list) => itemsByName(path.join('.'), list));
  if (baseItems && ownItems && givenItems)
    return Object.values(mergeFields({ base: baseItems, own: ownItems, given: givenItems }, path, conflicts));
  if (own !== undefined) conflicts.push({ name: path.join('.'), before: formatJson(base), now: formatJson(given) });
  return own;
}

/** The lists of VS Code whose items are independent of each other, and the field that names an item. */
const NAMED_LISTS = new Map([
  ['configurations', 'name'],
  ['inputs', 'id'],
  ['tasks', 'label'],
  // An item of this list is its own name.
  ['recommendations', ''],
]);

/** Returns `undefined` unless the value is one of `NAMED_LISTS`, and each item has a name of its own. */
function itemsByName(path: string, list: unknown): Fields | undefined {
  const field = NAMED_LISTS.get(path);
  if (field === undefined || !Array.isArray(list)) return undefined;
  const names = list.map((item: unknown) => (isObject(item) ? item[field] : item));
  if (!names.every((name) => typeof name === 'string') || new Set(names).size < names.length) return undefined;
  return Object.fromEntries(names.map((name, i): [string, unknown] => [name, list[i]]));
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function formatJson(value: unknown): string {
  return value === undefined ? '' : `${JSON.stringify(value, null, 2)}\n`;
}
