import { isDeepStrictEqual } from 'node:util';

import { type JsonPath, parseJson, withValue } from './json-text';
import type { Conflict, Merge } from './merge-result';

interface Versions<Value> {
  readonly base: Value;
  readonly own: Value;
  readonly given: Value;
}

type Fields = Readonly<Record<string, unknown>>;

/**
 * Merges a JSON file field by field. A line-based merge could add a second field `scripts` to a `package.json`, and
 * only one of the two would count. The student's comments and layout stay.
 *
 * @returns `undefined` if a version has a syntax error
 */
export function mergeJson(texts: Versions<string>): Merge | undefined {
  const [base, own, given] = [texts.base, texts.own, texts.given].map(parseJson);
  if (!isObject(base) || !isObject(own) || !isObject(given)) return undefined;
  const conflicts: Conflict[] = [];
  const merged = mergeFields({ base, own, given }, [], conflicts);
  return { text: edited(texts.own, [], { before: own, now: withOneDefaultTask(merged, given) }), conflicts };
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

/**
 * Returns `undefined` unless the value is one of `NAMED_LISTS`. An item without a name of its own is the student's, and
 * is named by its place among such items.
 */
function itemsByName(path: string, list: unknown): Fields | undefined {
  const field = NAMED_LISTS.get(path);
  if (field === undefined || !Array.isArray(list)) return undefined;
  const items = new Map<string, unknown>();
  let unnamed = 0;
  for (const item of list as unknown[]) {
    const name = isObject(item) ? item[field] : item;
    items.set(typeof name === 'string' && !items.has(`"${name}"`) ? `"${name}"` : `item ${++unnamed}`, item);
  }
  return Object.fromEntries(items);
}

/**
 * With several default build tasks, VS Code asks each time which one to run. A task of the student's own remains the
 * default. Otherwise, the newer TypeKV decides.
 */
function withOneDefaultTask(merged: Fields, given: Fields): Fields {
  const [tasks, ours] = [merged, given].map((file) => itemsByName('tasks', file.tasks));
  if (tasks === undefined || ours === undefined) return merged;
  const defaults = Object.keys(tasks).filter((name) => isDefaultBuildTask(tasks[name]));
  if (defaults.length < 2) return merged;
  const hasOwn = defaults.some((name) => !(name in ours));
  const demoted = defaults.filter((name) => name in ours && (hasOwn || !isDefaultBuildTask(ours[name])));
  const changed = Object.entries(tasks).map(([name, task]) =>
    demoted.includes(name) ? { ...(task as Fields), group: { kind: 'build', isDefault: false } } : task,
  );
  return { ...merged, tasks: changed };
}

function isDefaultBuildTask(task: unknown): boolean {
  return isObject(task) && isDeepStrictEqual(task.group, { kind: 'build', isDefault: true });
}

/** Changes the value at a path of the text. Only the innermost values that differ are written again. */
function edited(text: string, path: JsonPath, { before, now }: { before: unknown; now: unknown }): string {
  if (isDeepStrictEqual(before, now)) return text;
  const isList = Array.isArray(before) && Array.isArray(now);
  if (!isList && !(isObject(before) && isObject(now))) return withValue(text, path, now);
  const [older, newer] = [before, now].map(
    (value) => itemsByName(path.join('.'), value) ?? { ...(value as Fields) },
  ) as [Fields, Fields];
  // The last value comes first, so that a removal moves no item that is still to be edited.
  const kept = Object.keys(older).reduceRight(
    (result, name, i) => edited(result, [...path, isList ? i : name], { before: older[name], now: newer[name] }),
    text,
  );
  const added = Object.keys(newer).filter((name) => !Object.hasOwn(older, name));
  return added.reduce((result, name) => withValue(result, [...path, isList ? Infinity : name], newer[name]), kept);
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function formatJson(value: unknown): string {
  return value === undefined ? '' : `${JSON.stringify(value, null, 2)}\n`;
}
