/** Functions of text. Each also works on bytes, and then counts and returns bytes. */
import { SCALE_MAX } from '#kit/sql/decimal';
import { sqlError } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';
import { VALUE_BYTES_MAX } from '#sql/limits/value-size';
import { STEPS_PER_READ, spend } from '#sql/limits/work';
import { DOUBLE, decimalType, isExact, isTemporal } from '#sql/values/sql-type';

import { toIntegerArgument } from '../arithmetic';
import { castForComparison, caseConditions } from '../comparisons';
import type { SessionContext } from '../compile-context';
import { type Expression, convertedTo, deriveExpression, toBoolean } from '../expression';
import { INT } from '../integer-types';
import {
  COERCIBLE_TEXT,
  type StringForm,
  characterCount,
  findByCollation,
  offsetAfter,
  searchFor,
  stringForm,
  textOfUnits,
  widthAt,
} from '../strings';
import { warn } from '../warnings';
import { type SqlFunction, ofStrings } from './define-function';

/** The most characters that `REPEAT`, `SPACE` and the padding functions return. */
const REPEATED_MAX = 16 * 1024 * 1024;

/** As in MySQL, a result that is too long becomes NULL. */
export function limited(length: number, max: number, session: SessionContext, build: () => string): string | null {
  if (length <= max) {
    spend(Math.max(0, length));
    return build();
  }
  return warn(
    session,
    sqlError('ER_WARN_ALLOWED_PACKET_OVERFLOWED', `Result of a function was larger than ${max} characters - truncated`),
  );
}

function joined(texts: readonly string[], separator: string, session: SessionContext): string | null {
  const length = texts.reduce((sum, text) => sum + text.length + separator.length, -separator.length);
  return limited(length, VALUE_BYTES_MAX, session, () => texts.join(separator));
}

function left(text: string, count: number): string {
  return text.slice(0, offsetAfter(text, count));
}

function skipped(text: string, count: number): string {
  return text.slice(offsetAfter(text, count));
}

/** Positions start at 1. Negative positions count from the end. */
function substring(text: string, position: number, length = Infinity): string {
  const start = position > 0 ? position - 1 : characterCount(text) + position;
  return position === 0 || start < 0 ? '' : left(skipped(text, start), length);
}

function locate({ collation }: StringForm): (part: string, text: string, from?: number) => bigint {
  return (part, text, from = 1) => {
    if (from < 1 || (from > 1 && from > characterCount(text))) return 0n;
    const found = findByCollation(text, part, offsetAfter(text, from - 1), collation);
    return found < 0 ? 0n : BigInt(characterCount(text.slice(0, found)) + 1);
  };
}

function padding(isLeft: boolean): SqlFunction {
  return ofStrings(
    ['string', 'count', 'string'],
    'string',
    (_, session) =>
      (text, length, filling = ' ') => {
        const missing = length - characterCount(text);
        if (length < 0 || (missing > 0 && filling === '')) return null;
        if (missing <= 0) return left(text, length);
        return limited(length, REPEATED_MAX, session, () => {
          const added = left(filling.repeat(Math.ceil(missing / characterCount(filling))), missing);
          return isLeft ? added + text : text + added;
        });
      },
    [2, 3],
  );
}

function trimming(side: 'LEADING' | 'TRAILING' | 'BOTH', countMax: number): SqlFunction {
  return ofStrings(
    ['string', 'string'],
    'searched',
    () =>
      (text, removed = ' ') => {
        if (removed === '') return text;
        let [start, end] = [0, text.length];
        if (side !== 'TRAILING') while (text.startsWith(removed, start)) start += removed.length;
        if (side !== 'LEADING')
          while (end - start >= removed.length && text.endsWith(removed, end)) end -= removed.length;
        return text.slice(start, end);
      },
    [1, countMax],
  );
}

/** Calls `visit` with the offset of each occurrence of `part`, from the left and without overlaps. */
function forEachMatch(text: string, part: string, visit: (offset: number) => void): void {
  const search = searchFor(part);
  for (let at = search(text, 0); at >= 0; at = search(text, at + part.length)) visit(at);
}

function replaced(text: string, from: string, to: string, session: SessionContext): string | null {
  if (from === '' || searchFor(from)(text, 0) < 0) return text;
  let length = text.length;
  forEachMatch(text, from, () => void (length += to.length - from.length));
  return limited(length, VALUE_BYTES_MAX, session, () => {
    const units = new Uint16Array(length);
    let [read, written] = [0, 0];
    const copy = (source: string, start: number, end: number): void => {
      for (let i = start; i < end; i++) units[written++] = source.charCodeAt(i);
    };
    forEachMatch(text, from, (at) => {
      copy(text, read, at);
      copy(to, 0, to.length);
      read = at + from.length;
    });
    copy(text, read, text.length);
    return textOfUnits(units);
  });
}

function substringIndex(text: string, delimiter: string, count: number): string {
  if (delimiter === '' || count === 0) return '';
  if (count < 0) return reversed(substringIndex(reversed(text), reversed(delimiter), -count));
  let [seen, end] = [0, text.length];
  forEachMatch(text, delimiter, (at) => void (end = ++seen === count ? at : end));
  return text.slice(0, end);
}

function reversed(text: string): string {
  const units = new Uint16Array(text.length);
  for (let i = 0, width = 1; i < text.length; i += width) {
    width = widthAt(text, i);
    for (let unit = 0; unit < width; unit++) units[text.length - i - width + unit] = text.charCodeAt(i + unit);
  }
  return textOfUnits(units);
}

/** MySQL maps each character to one character, whatever its neighbours are. So `ß` stays `ß`. */
function changingCase(change: (text: string) => string): SqlFunction {
  return ofStrings(['string'], 'string', ({ type, collation: { characterSet } }) => {
    if (type.kind === 'binary') return (text) => text;
    const one = (character: string): string => {
      const changed = character === 'İ' && change('I') === 'i' ? 'i' : change(character);
      return changed.length === character.length && characterSet.indexOfMissing(changed) < 0 ? changed : character;
    };
    return (text) => {
      const changed = change(text);
      const isSimple =
        changed.length === text.length && !text.includes('Σ') && characterSet.indexOfMissing(changed) < 0;
      return isSimple ? changed : mapUnits(text, one);
    };
  });
}

/** Maps each code unit to one code unit. `change` is called once for each different one. */
function mapUnits(text: string, change: (character: string) => string): string {
  const known = new Map<number, number>();
  const units = new Uint16Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (!known.has(unit)) known.set(unit, change(text[i]!).charCodeAt(0));
    units[i] = known.get(unit)!;
  }
  return textOfUnits(units);
}

function findInSet({ collation }: StringForm): (text: string, list: string) => bigint {
  return (text, list) => {
    // Spaces at the end count, also in a collation that pads.
    const wanted = collation.weights(text);
    for (let [start, position] = [0, 1n]; start <= list.length && list !== ''; position++) {
      const comma = list.indexOf(',', start);
      const end = comma < 0 ? list.length : comma;
      spend(STEPS_PER_READ * (2 + end - start));
      if (collation.weights(list.slice(start, end)) === wanted) return position;
      start = end + 1;
    }
    return 0n;
  };
}

/** Defines a function of strings that accepts NULL. */
function ofNullableStrings(
  min: number,
  compute: (texts: readonly (string | null)[], session: SessionContext) => string | null,
): SqlFunction {
  return {
    count: [min, Infinity],
    call(operands, session, name) {
      const { type, read, write } = stringForm(operands, name.toLowerCase());
      return deriveExpression(type, operands, (row) => {
        const texts = operands.map((operand) => {
          const value = operand.evaluate(row);
          return value === null ? null : read(value, operand.type);
        });
        const text = compute(texts, session);
        return text === null ? null : write(text);
      });
    },
  };
}

const QUOTED: Readonly<Record<string, string>> = { '\\': '\\\\', "'": "\\'", '\0': '\\0', '\x1a': '\\Z' };

function quoted(text: string, session: SessionContext): string | null {
  let found: string | null = text;
  for (const [from, to] of Object.entries(QUOTED)) found &&= replaced(found, from, to, session);
  return found === null ? null : `'${found}'`;
}

const characterLength = ofStrings(['string'], INT, () => (text) => BigInt(characterCount(text)));
const upper = changingCase((text) => text.toUpperCase());
const lower = changingCase((text) => text.toLowerCase());

/** `FIELD` compares all arguments as numbers if one is a number, and otherwise as strings. It knows no dates. */
function asOneKind(operands: readonly Expression[], session: SessionContext): readonly Expression[] {
  const hasDouble = operands.some(({ type }) => type.kind === 'double');
  if (!hasDouble && !operands.some(({ type }) => isExact(type)))
    return operands.map((operand) => (isTemporal(operand.type) ? convertedTo(COERCIBLE_TEXT, operand) : operand));
  return operands.map((operand) => castForComparison(hasDouble ? DOUBLE : decimalType(SCALE_MAX), operand, session));
}

export const TEXT_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  CHAR_LENGTH: characterLength,
  CHARACTER_LENGTH: characterLength,
  UPPER: upper,
  UCASE: upper,
  LOWER: lower,
  LCASE: lower,
  CONCAT: ofNullableStrings(1, (texts, session) =>
    texts.includes(null) ? null : joined(texts as string[], '', session),
  ),
  CONCAT_WS: ofNullableStrings(2, ([separator, ...texts], session) =>
    separator === null
      ? null
      : joined(
          texts.filter((text) => text !== null),
          separator!,
          session,
        ),
  ),
  QUOTE: {
    ...ofNullableStrings(1, ([text], session) => (text === null ? 'NULL' : quoted(text!, session))),
    count: [1, 1],
  },
  SUBSTRING: ofStrings(['string', 'count', 'count'], 'string', () => substring, [2, 3]),
  LEFT: ofStrings(['string', 'count'], 'string', () => left),
  RIGHT: ofStrings(['string', 'count'], 'string', () => (text, count) => skipped(text, characterCount(text) - count)),
  INSERT: ofStrings(
    ['string', 'count', 'count', 'string'],
    'string',
    (_, session) => (text, position, length, added) => {
      if (position < 1 || position > characterCount(text)) return text;
      return joined(
        [left(text, position - 1), added, length < 0 ? '' : skipped(text, position - 1 + length)],
        '',
        session,
      );
    },
  ),
  'TRIM BOTH': trimming('BOTH', 2),
  'TRIM LEADING': trimming('LEADING', 2),
  'TRIM TRAILING': trimming('TRAILING', 2),
  LTRIM: trimming('LEADING', 1),
  RTRIM: trimming('TRAILING', 1),
  REPLACE: ofStrings(
    ['string', 'string', 'string'],
    'searched',
    (_, session) => (text, from, to) => replaced(text, from, to, session),
  ),
  REVERSE: ofStrings(['string'], 'string', () => reversed),
  REPEAT: ofStrings(
    ['string', 'count'],
    'string',
    (_, session) => (text, count) =>
      text === '' || count < 1 ? '' : limited(text.length * count, REPEATED_MAX, session, () => text.repeat(count)),
  ),
  SPACE: ofStrings(
    ['count'],
    'string',
    (_, session) => (count) => limited(count, REPEATED_MAX, session, () => ' '.repeat(Math.max(0, count))),
  ),
  LPAD: padding(true),
  RPAD: padding(false),
  LOCATE: ofStrings(['string', 'string', 'count'], INT, locate, [2, 3]),
  INSTR: ofStrings(['string', 'string'], INT, (form) => {
    const find = locate(form);
    return (text, part) => find(part, text);
  }),
  STRCMP: ofStrings(
    ['string', 'string'],
    INT,
    ({ collation }) =>
      (first, second) =>
        BigInt(Math.sign(collation.compare(first, second))),
  ),
  SUBSTRING_INDEX: ofStrings(['string', 'string', 'count'], 'searched', () => substringIndex),
  FIND_IN_SET: ofStrings(['string', 'string'], INT, findInSet),
  FIELD: {
    count: [2, Infinity],
    call(operands, session) {
      const [operand, ...items] = asOneKind(operands, session);
      const tests = caseConditions(operand!, items, 'field', session);
      return deriveExpression(INT, tests, (row) =>
        BigInt(tests.findIndex(({ evaluate }) => toBoolean(evaluate(row))) + 1),
      );
    },
  },
  ELT: {
    count: [2, Infinity],
    call([position, ...texts]) {
      const { type, read, write } = stringForm(texts, 'elt');
      return deriveExpression(type, [position!, ...texts], (row): Value => {
        const number = position!.evaluate(row);
        const chosen = number === null ? undefined : texts[Number(toIntegerArgument(number, position!.type)) - 1];
        const value = chosen?.evaluate(row) ?? null;
        return value === null ? null : write(read(value, chosen!.type));
      });
    },
  },
};
