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
import { type Leg, parsePath } from './json-path';

interface Change {
  /** Whether a value that exists is replaced, and whether a missing one is added. */
  readonly replaces: boolean;
  readonly adds: boolean;
  /** Missing: the value at the path is removed. */
  readonly value?: Json;
}

function changed(json: Json, [leg, ...rest]: readonly Leg[], change: Change): Json {
  const { replaces, adds, value } = change;
  if (leg === undefined) return replaces && value !== undefined ? value : json;
  const added = adds && rest.length === 0 ? value : undefined;
  const isRemoved = value === undefined && rest.length === 0;
  const { items, keys } = typeof json === 'string' ? { items: undefined, keys: undefined } : json;
  spend(items?.length ?? 1);
  const changedAt = (at: number): Json =>
    isRemoved
      ? { items: items!.toSpliced(at, 1), ...(keys && { keys: keys.toSpliced(at, 1) }) }
      : { items: items!.with(at, changed(items![at]!, rest, change)), ...(keys && { keys }) };
  if (typeof leg === 'string') {
    if (keys === undefined) return json;
    const at = keys.findIndex((key) => unquoted(key) === leg);
    if (at >= 0) return changedAt(at);
    return added === undefined ? json : { items: [...items, added], keys: [...keys, JSON.stringify(leg)] };
  }
  // A value that is no array counts as an array of one value.
  const isArray = items !== undefined && keys === undefined;
  const elements = isArray ? items : [json];
  const at = leg(elements.length);
  if (at >= 0 && at < elements.length) return isArray ? changedAt(at) : changed(json, rest, change);
  return added === undefined ? json : { items: [...elements, added] };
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
        for (let i = 1; i < values.length; i += width) {
          if (values[i] === null) return null;
          const path = parsePath(textAt(i));
          if (path === undefined) return invalid('ER_JSON_PATH_SYNTAX', 'path');
          if (path.hasWildcard) return invalid('ER_JSON_PATH_NO_WILDCARD', 'path with a wildcard');
          if (width === 1 && path.legs.length === 0) return invalid('ER_JSON_PATH_EMPTY', "path '$'");
          const value = width === 1 ? undefined : parseJson(jsonOfValue(values[i + 1]!, operands[i + 1]!.type));
          if (width === 2 && value === undefined) return invalid('ER_JSON_SYNTAX', 'text');
          followsMySql ||= isNormalized(value);
          json = changed(json, path.legs, { ...rule, ...(value !== undefined && { value }) });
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
