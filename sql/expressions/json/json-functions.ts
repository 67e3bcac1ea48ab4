/** As in MariaDB, a function returns NULL if its document is no JSON, or if its path is invalid. */
import type { ErrorName } from '#kit/sql/error-codes';
import { sqlError, unsupported } from '#kit/sql/errors';
import { type Value, booleanOf } from '#kit/sql/value';
import { VALUE_BYTES_MAX } from '#sql/limits/value-size';
import { spend } from '#sql/limits/work';
import { UTF8MB4 } from '#sql/values/character-sets';
import { toText } from '#sql/values/convert';
import {
  JSON_TYPE,
  type Json,
  hasDuplicates,
  isNormalized,
  jsonOfValue,
  normalized,
  parseJson,
  printJson,
  unquoted,
} from '#sql/values/json-text';
import { Coercibility, type SqlType } from '#sql/values/sql-type';

import type { SessionContext } from '../compile-context';
import { type Expression, deriveExpression } from '../expression';
import { type SqlFunction, strict, wrongCount } from '../functions/define-function';
import { limited } from '../functions/text-functions';
import { BOOLEAN, INT } from '../integer-types';
import { tooComplex } from '../like-pattern';
import { COERCIBLE_TEXT, stringForm } from '../strings';
import { canWarn, warn } from '../warnings';
import { JSON_CHANGES } from './json-changes';
import { type Path, parsePath } from './json-path';

/** As in MySQL, case matters in a text that comes from JSON, unless it is compared with a column. */
const JSON_TEXT: SqlType = { kind: 'text', coercibility: Coercibility.SYSCONST };

/**
 * Defines a function of documents, which are followed by paths.
 * @param compute receives the path `$` if the call has none
 */
function ofDocuments(
  documents: number,
  count: SqlFunction['count'],
  type: SqlType | ((operands: readonly Expression[]) => SqlType),
  compute: (
    documents: readonly Json[],
    paths: readonly Path[],
    session: SessionContext,
    followsMySql: boolean,
  ) => Value,
): SqlFunction {
  return {
    count,
    call(operands, session, name) {
      const invalid = (errorName: ErrorName, what: string): null =>
        warn(session, sqlError(errorName, `Syntax error in JSON ${what} in function '${name.toLowerCase()}'`));
      const parsed = (...texts: string[]): Value => {
        const values = texts.slice(0, documents).map(parseJson);
        const followsMySql = operands[0]!.type.isNormalizedJson === true || isNormalized(values[0]);
        const pathTexts = texts.length > documents ? texts.slice(documents) : ['$'];
        const paths = pathTexts.map((text) => parsePath(text, followsMySql));
        if (values.includes(undefined)) return invalid('ER_JSON_SYNTAX', 'text');
        return paths.includes(undefined)
          ? invalid('ER_JSON_PATH_SYNTAX', 'path')
          : compute(values as Json[], paths as Path[], session, followsMySql);
      };
      return canWarn(strict(['text'] as 'text'[], type, parsed).call(operands, session, name), session);
    },
  };
}

/** Defines a function of the first value that a path selects. */
function atPath(
  count: SqlFunction['count'],
  type: Parameters<typeof ofDocuments>[2],
  compute: (json: Json, followsMySql: boolean) => Value,
): SqlFunction {
  return ofDocuments(1, count, type, ([json], [path], _, followsMySql) => {
    const [found] = path!.select(json!);
    return found === undefined ? null : compute(found, followsMySql);
  });
}

/** A part of a document has the collation of the document. */
function textLike([document]: readonly Expression[]): SqlType {
  return document!.type.kind === 'text' ? stringForm([document!], 'json').type : JSON_TEXT;
}

function typeOfPart(operands: readonly Expression[]): SqlType {
  const isNormalizedJson = operands[0]!.type.isNormalizedJson === true;
  return { ...textLike(operands), declared: { name: 'json' }, isJsonPart: true, isNormalizedJson };
}

/** Each selected item can be as large as the document, so the result is measured while it grows. */
function extracted(json: Json, paths: readonly Path[], session: SessionContext): string | null {
  const parts: string[] = [];
  let length = 0;
  for (const { select } of paths) {
    for (const item of select(json)) {
      parts.push(printJson(item));
      length += parts.at(-1)!.length;
      spend(parts.at(-1)!.length);
      if (length > VALUE_BYTES_MAX) break;
    }
    if (length > VALUE_BYTES_MAX) break;
  }
  if (parts.length === 0) return null;
  const isList = paths.length > 1 || paths[0]!.hasWildcard;
  return limited(length, VALUE_BYTES_MAX, session, () => (isList ? `[${parts.join(', ')}]` : parts[0]!));
}

/** `column->path`. Only MySQL has it. So unlike `JSON_EXTRACT`, it refuses invalid input, and gives MySQL's form. */
export const JSON_ARROW: SqlFunction = {
  count: [2, 2],
  call(operands, session, name) {
    const extract = (text: string, pathText: string): Value => {
      const [json, path] = [parseJson(text), parsePath(pathText, true)];
      if (json === undefined)
        throw sqlError('ER_INVALID_JSON_TEXT_IN_PARAM', 'Invalid JSON text in argument 1 to function json_extract');
      if (path === undefined) throw sqlError('ER_INVALID_JSON_PATH', 'Invalid JSON path expression');
      // In MySQL, such a path also finds each scalar, as an array of one value.
      if (/\*\*\s*\[\s*(?:0|last)/.test(pathText)) throw unsupported('** before a position in the path of ->');
      // A wildcard finds the members in their order. Without one, only the selected part needs that order.
      if (path.hasWildcard) return extracted(normalized(json), [path], session);
      const [found] = path.select(json);
      return found === undefined ? null : printJson(normalized(found));
    };
    const type: SqlType = { ...typeOfPart(operands), isNormalizedJson: true };
    return canWarn(strict(['text', 'text'], type, extract).call(operands, session, name), session);
  },
};

function typeName(json: Json, followsMySql: boolean): string {
  if (typeof json !== 'string') return json.keys === undefined ? 'ARRAY' : 'OBJECT';
  if (json[0] === '"') return 'STRING';
  if (json === 'null') return 'NULL';
  if (json === 'true' || json === 'false') return 'BOOLEAN';
  if (!followsMySql) return json.includes('.') ? 'DOUBLE' : 'INTEGER';
  const integer = /^-?\d{1,20}$/.test(json) ? BigInt(json) : undefined;
  if (integer === undefined || integer < -(2n ** 63n) || integer >= 2n ** 64n) return 'DOUBLE';
  return integer >= 2n ** 63n ? 'UNSIGNED INTEGER' : 'INTEGER';
}

const CONTAINS_STEPS_MAX = 2_000_000;

function contains(document: Json, candidate: Json): boolean {
  let steps = 0;
  const isIn = (outer: Json, inner: Json): boolean => {
    if (++steps > CONTAINS_STEPS_MAX) throw tooComplex('JSON_CONTAINS');
    if (typeof outer === 'string') return typeof inner === 'string' && areEqual(outer, inner);
    const { items, keys } = outer;
    if (keys === undefined) {
      const wanted = typeof inner !== 'string' && inner.keys === undefined ? inner.items : [inner];
      return wanted.every((each) => items.some((item) => isIn(item, each)));
    }
    if (typeof inner === 'string' || inner.keys === undefined) return false;
    return inner.keys.every((key, i) => keys.some((own, at) => isIn(own, key) && isIn(items[at]!, inner.items[i]!)));
  };
  return isIn(document, candidate);
}

function areEqual(left: string, right: string): boolean {
  spend(1 + ((left.length + right.length) >> 3));
  if (left[0] === '"' || right[0] === '"') return left[0] === right[0] && unquoted(left) === unquoted(right);
  return left === right || (/[.eE]/.test(left + right) && Number(left) === Number(right));
}

/** Defines a function that builds a document from any values. The items of the document are texts of JSON. */
function building(
  build: (values: readonly Value[], types: readonly SqlType[]) => { items: string[]; keys?: string[] },
  multipleOf = 1,
): SqlFunction {
  return {
    count: [0, Infinity],
    call(operands, _, name) {
      if (operands.length % multipleOf !== 0) throw wrongCount(name);
      const types = operands.map(({ type }) => type);
      const isNormalizedJson = types.some((type) => type.isNormalizedJson === true);
      return deriveExpression({ ...JSON_TYPE, isNormalizedJson }, operands, (row) => {
        const values = operands.map(({ evaluate }) => evaluate(row));
        const json = build(values, types);
        if (!isNormalizedJson && !hasDuplicates(json.keys ?? [])) return printJson(json);
        return printJson(normalized({ ...json, items: json.items.map((item) => parseJson(item) ?? item) }));
      });
    },
  };
}

function buildObject(values: readonly Value[], types: readonly SqlType[]): { items: string[]; keys: string[] } {
  const starts = Array.from({ length: values.length / 2 }, (_, i) => 2 * i);
  return {
    keys: starts.map((at) => JSON.stringify(toText(values[at] ?? '', types[at]))),
    items: starts.map((at) => jsonOfValue(values[at + 1]!, types[at + 1]!)),
  };
}

export const JSON_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  ...JSON_CHANGES,
  JSON_VALID: strict(['value'], BOOLEAN, (value) => {
    const text = value instanceof Uint8Array ? UTF8MB4.decode(value) : toText(value);
    return booleanOf(text !== undefined && parseJson(text) !== undefined);
  }),
  JSON_EXTRACT: ofDocuments(1, [2, Infinity], typeOfPart, ([json], paths, session) => extracted(json!, paths, session)),
  JSON_VALUE: atPath([2, 2], textLike, (json, followsMySql) => {
    if (followsMySql && json !== 'null') return unquoted(printJson(json));
    if (typeof json !== 'string' || json === 'null') return null;
    return json === 'true' ? '1' : json === 'false' ? '0' : unquoted(json);
  }),
  JSON_UNQUOTE: strict(['text'], JSON_TEXT, (text) => {
    const json = text.trimStart()[0] === '"' ? parseJson(text) : undefined;
    return typeof json === 'string' ? unquoted(json) : text;
  }),
  JSON_QUOTE: strict(['value'], JSON_TEXT, (value) => (typeof value === 'string' ? JSON.stringify(value) : null)),
  JSON_TYPE: atPath([1, 1], COERCIBLE_TEXT, typeName),
  JSON_LENGTH: atPath([1, 2], INT, (json) => (typeof json === 'string' ? 1n : BigInt(json.items.length))),
  JSON_KEYS: atPath([1, 2], JSON_TYPE, (json) =>
    typeof json === 'string' || json.keys === undefined ? null : printJson({ items: json.keys }),
  ),
  JSON_CONTAINS: ofDocuments(2, [2, 3], BOOLEAN, ([json, candidate], [path]) => {
    const [found] = path!.hasWildcard ? [] : path!.select(json!);
    return found === undefined ? null : booleanOf(contains(found, candidate!));
  }),
  JSON_ARRAY: building((values, types) => ({ items: values.map((value, i) => jsonOfValue(value, types[i]!)) })),
  JSON_OBJECT: building(buildObject, 2),
};
