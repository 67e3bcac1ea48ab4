/** `JSON_SET`, `JSON_INSERT`, `JSON_REPLACE` and `JSON_REMOVE`. */
import type { ErrorName } from '#kit/sql/error-codes';
import { sqlError } from '#kit/sql/errors';
import type { Row, Value } from '#kit/sql/value';
import { spend } from '#sql/limits/work';
import { toText } from '#sql/values/convert';
import {
  JSON_TYPE,
  type Json,
  isNormalized,
  jsonOfValue,
  normalized,
  parseJson,
  printJson,
  unquoted,
} from '#sql/values/json-text';

import { deriveExpression } from '../expression';
import { type SqlFunction, wrongCount } from '../functions/define-function';
import { canWarn, warn } from '../warnings';
import { type Leg, indexOfKey, parsePath } from './json-path';

/** The steps for adding a name to an index. */
const INDEX_STEPS = 24;

interface Change {
  /** Whether a value that exists is replaced, and whether a missing one is added. */
  readonly replaces: boolean;
  readonly adds: boolean;
  /** Missing: the value at the path is removed. */
  readonly value?: Json;
}

/** An array or an object that only one call refers to, because that call has parsed it. */
interface OwnContainer {
  readonly items: Json[];
  readonly keys?: string[];
}

/** Changes a document in place, so that the work for each further path does not depend on the document's size. */
class JsonEditor {
  /** The positions of the names in the objects that were searched. The first search in an object needs no index. */
  private readonly indexes = new Map<readonly string[], Map<string, number>>();

  /** @returns the value that takes the place of `json` */
  change(json: Json, [leg, ...rest]: readonly Leg[], change: Change): Json {
    const { replaces, adds, value } = change;
    if (leg === undefined) return replaces && value !== undefined ? value : json;
    const added = adds && rest.length === 0 ? value : undefined;
    const container = typeof json === 'string' ? undefined : (json as OwnContainer);
    if (typeof leg === 'string') {
      if (container?.keys === undefined) return json;
      const at = this.find(container.keys, leg);
      if (at >= 0) return this.changeItem(container, at, rest, change);
      if (added === undefined) return json;
      container.items.push(added);
      container.keys.push(JSON.stringify(leg));
      return json;
    }
    // A value that is no array counts as an array of one value.
    const array = container !== undefined && container.keys === undefined ? container : { items: [json] };
    const at = leg(array.items.length);
    if (at >= 0 && at < array.items.length)
      return array === json ? this.changeItem(array, at, rest, change) : this.change(json, rest, change);
    if (added === undefined) return json;
    array.items.push(added);
    return array;
  }

  private changeItem(container: OwnContainer, at: number, rest: readonly Leg[], change: Change): Json {
    const { items, keys } = container;
    if (change.value !== undefined || rest.length > 0) {
      items[at] = this.change(items[at]!, rest, change);
      return container;
    }
    spend(items.length);
    items.splice(at, 1);
    keys?.splice(at, 1);
    if (keys !== undefined) this.indexes.delete(keys);
    return container;
  }

  private find(keys: readonly string[], name: string): number {
    const index = this.indexes.get(keys);
    if (index === undefined) {
      this.indexes.set(keys, new Map());
      return indexOfKey(keys, name);
    }
    spend(INDEX_STEPS * (keys.length - index.size));
    for (let at = index.size; at < keys.length; at++) index.set(unquoted(keys[at]!), at);
    return index.get(name) ?? -1;
  }
}

/** @param width 2 if a value follows each path, and 1 if the call has only paths */
function changing(width: 1 | 2, rule: Change): SqlFunction {
  return {
    count: [1 + width, Infinity],
    call(operands, session, name) {
      if ((operands.length - 1) % width !== 0) throw wrongCount(name);
      const invalid = (errorName: ErrorName, what: string): null =>
        warn(session, sqlError(errorName, `Invalid JSON ${what} in function '${name.toLowerCase()}'`));
      const isNormalizedJson = operands.some(({ type }) => type.isNormalizedJson === true);
      const compute = (row: Row): Value => {
        const values = operands.map(({ evaluate }) => evaluate(row));
        const textAt = (i: number): string => toText(values[i]!, operands[i]!.type);
        if (values[0] === null) return null;
        let json = parseJson(textAt(0));
        if (json === undefined) return invalid('ER_JSON_SYNTAX', 'text');
        let followsMySql = isNormalizedJson || isNormalized(json);
        const editor = new JsonEditor();
        for (let i = 1; i < values.length; i += width) {
          if (values[i] === null) return null;
          const path = parsePath(textAt(i));
          if (path === undefined) return invalid('ER_JSON_PATH_SYNTAX', 'path');
          if (path.hasWildcard) return invalid('ER_JSON_PATH_NO_WILDCARD', 'path with a wildcard');
          if (width === 1 && path.legs.length === 0) return invalid('ER_JSON_PATH_EMPTY', "path '$'");
          const value = width === 1 ? undefined : parseJson(jsonOfValue(values[i + 1]!, operands[i + 1]!.type));
          if (width === 2 && value === undefined) return invalid('ER_JSON_SYNTAX', 'text');
          followsMySql ||= isNormalized(value);
          json = editor.change(json, path.legs, { ...rule, ...(value !== undefined && { value }) });
        }
        return printJson(followsMySql ? normalized(json) : json);
      };
      return canWarn(deriveExpression({ ...JSON_TYPE, isNormalizedJson }, operands, compute), session);
    },
  };
}

export const JSON_CHANGES: Readonly<Record<string, SqlFunction>> = {
  JSON_SET: changing(2, { replaces: true, adds: true }),
  JSON_INSERT: changing(2, { replaces: false, adds: true }),
  JSON_REPLACE: changing(2, { replaces: true, adds: false }),
  JSON_REMOVE: changing(1, { replaces: false, adds: false }),
};
