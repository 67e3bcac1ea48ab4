/** Collations: the rules by which texts compare. */
import { type SqlError, sqlError, unsupported } from '#kit/sql/errors';

import {
  ASCII,
  BINARY_CHARACTER_SET,
  type CharacterSet,
  LATIN1,
  UTF8MB3,
  UTF8MB4,
  characterSetNamed,
  findCharacterSet,
  isCharacterSetName,
} from './character-sets';
import { compareText } from './compare-text';
import { asciiHashKey, weightComparator } from './weights/compare-weights';
import * as tables from './weights/tables.generated';
import { weightFunction } from './weights/weight-table';

export interface Collation {
  readonly name: string;
  /** The name in MariaDB 10.11. It differs for MySQL's `0900` collations. TypeKV accepts both names. */
  readonly mariadbName: string;
  /** The number in the protocol. */
  readonly id: number;
  readonly characterSet: CharacterSet;
  /** PAD SPACE: a text compares as if spaces followed it without end. So `'a'` equals `'a '`. */
  readonly padsSpace: boolean;
  readonly isCaseSensitive: boolean;
  /** Whether a character can have several weights, as `ß` has, or none. */
  readonly hasExpansions: boolean;
  /** Whether `sortKey` returns the text itself. */
  readonly isIdentity: boolean;
  readonly compare: (left: string, right: string) => number;
  /** Two texts have the same key if, and only if, they are equal. It is never stored. */
  readonly hashKey: (text: string) => string;
  /** A well-formed text whose code points, and so its UTF-8 bytes, compare as the collation compares the text. */
  readonly sortKey: (text: string) => string;
  /** The sort keys of all texts that match `LIKE 'prefix%'` begin with this text. */
  readonly sortKeyPrefix: (prefix: string) => string;
  /** The weights of a text, without padding. In `LIKE`, two characters match if their weights are equal. */
  readonly weights: (text: string) => string;
  /** Whether TypeKV does not have the rules of this collation: see `missingCollation`. */
  readonly isMissing?: boolean;
}

type Weigh = (text: string) => string;

const CODE_POINTS: Weigh = (text) => text;
const GENERAL = weightFunction(tables.GENERAL);
const UCA_400 = weightFunction(tables.UCA_400);
const UCA_520 = weightFunction(tables.UCA_520);
const UCA_1400 = weightFunction(tables.UCA_1400);
const LATIN1_BIN = weightFunction(tables.LATIN1_BIN);
const LATIN1_SWEDISH = weightFunction(tables.LATIN1_SWEDISH);

/**
 * Encodes weights for PAD SPACE, without the end. Padding sorts after a tab and before a letter, so it is not enough to
 * drop the spaces at the end. Each space gets a mark: `0` if the next other weight is lower than a space, and `2` if it
 * is higher. The end of the text is a space with the mark `1`.
 */
function markSpaces(weights: string, space: string): string {
  let marked = '';
  let start = 0;
  for (let first = weights.indexOf(space); first >= 0; first = weights.indexOf(space, start)) {
    marked += weights.slice(start, first);
    start = first;
    while (weights[start] === space) start++;
    if (start < weights.length) marked += (space + (weights[start]! < space ? '0' : '2')).repeat(start - first);
  }
  return marked + weights.slice(start);
}

function define(characterSet: CharacterSet, name: string, id: number, weights: Weigh, mariadbName = name): Collation {
  const padsSpace = name !== 'binary' && !mariadbName.includes('_nopad_');
  const sortKeyPrefix: Weigh = padsSpace ? (text) => markSpaces(weights(text), weights(' ')) : weights;
  const sortKey: Weigh = padsSpace ? (text) => `${sortKeyPrefix(text)}${weights(' ')}1` : weights;
  const isIdentity = sortKey === CODE_POINTS;
  return {
    name,
    mariadbName,
    id,
    characterSet,
    padsSpace,
    isCaseSensitive: !name.endsWith('_ci'),
    hasExpansions: [UCA_400, UCA_520, UCA_1400].includes(weights),
    isIdentity,
    compare: isIdentity ? compareText : weightComparator(weights, padsSpace),
    hashKey: sortKey === UCA_1400 ? asciiHashKey(weights) : sortKey,
    sortKey,
    sortKeyPrefix,
    weights,
  };
}

/**
 * The collation of new databases and connections, as in MySQL 8. MySQL uses the weights of Unicode 9. Those of Unicode
 * 14 differ for characters that were added or moved since.
 */
export const DEFAULT_COLLATION = define(UTF8MB4, 'utf8mb4_0900_ai_ci', 255, UCA_1400, 'utf8mb4_uca1400_nopad_ai_ci');
/** The collation of a type or a stored object that names none. Stored keys depend on this, so it never changes. */
export const CODE_POINT_COLLATION = define(UTF8MB4, 'utf8mb4_0900_bin', 309, CODE_POINTS, 'utf8mb4_nopad_bin');
export const BINARY_COLLATION = define(BINARY_CHARACTER_SET, 'binary', 63, CODE_POINTS);

/** All collations. The first one of each character set is its default. */
export const COLLATIONS: readonly Collation[] = [
  DEFAULT_COLLATION,
  CODE_POINT_COLLATION,
  define(UTF8MB4, 'utf8mb4_bin', 46, CODE_POINTS),
  define(UTF8MB4, 'utf8mb4_general_ci', 45, GENERAL),
  define(UTF8MB4, 'utf8mb4_unicode_ci', 224, UCA_400),
  define(UTF8MB4, 'utf8mb4_unicode_520_ci', 246, UCA_520),
  define(UTF8MB4, 'utf8mb4_uca1400_ai_ci', 2304, UCA_1400),
  define(UTF8MB3, 'utf8mb3_general_ci', 33, GENERAL),
  define(UTF8MB3, 'utf8mb3_nopad_bin', 1107, CODE_POINTS),
  define(UTF8MB3, 'utf8mb3_bin', 83, CODE_POINTS),
  define(UTF8MB3, 'utf8mb3_unicode_ci', 192, UCA_400),
  define(UTF8MB3, 'utf8mb3_unicode_520_ci', 214, UCA_520),
  define(UTF8MB3, 'utf8mb3_uca1400_ai_ci', 2048, UCA_1400),
  define(LATIN1, 'latin1_swedish_ci', 8, LATIN1_SWEDISH),
  define(LATIN1, 'latin1_nopad_bin', 1071, LATIN1_BIN),
  define(LATIN1, 'latin1_bin', 47, LATIN1_BIN),
  define(LATIN1, 'latin1_general_ci', 48, weightFunction(tables.LATIN1_GENERAL)),
  define(ASCII, 'ascii_general_ci', 11, (text) => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase())),
  define(ASCII, 'ascii_nopad_bin', 1089, CODE_POINTS),
  define(ASCII, 'ascii_bin', 65, CODE_POINTS),
  BINARY_COLLATION,
];

const BY_NAME = new Map(
  COLLATIONS.flatMap((collation) => [
    [collation.name, collation] as const,
    [collation.mariadbName, collation] as const,
  ]),
);
// MySQL does not have this name, but the text of a stored view or check can.
BY_NAME.set('utf8mb3_0900_bin', exactCollationOf(UTF8MB3));

/** Finds a collation by its name in MySQL or MariaDB, in any case. */
export function findCollation(name: string): Collation | undefined {
  return BY_NAME.get(name) ?? BY_NAME.get(name.toLowerCase().replace(/^utf8_/, 'utf8mb3_'));
}

const BY_MARIADB_ID = new Map([
  [1070, CODE_POINT_COLLATION],
  [2308, DEFAULT_COLLATION],
]);

export function findCollationById(id: number): Collation | undefined {
  return BY_MARIADB_ID.get(id) ?? COLLATIONS.find((collation) => collation.id === id);
}

/**
 * @param characterSet the character set that the collation must belong to
 * @throws SqlError ER_UNKNOWN_COLLATION for an unknown name, ER_COLLATION_CHARSET_MISMATCH for another character set
 */
export function collationNamed(name: string, characterSet?: Pick<CharacterSet, 'name'>): Collation {
  const found = findCollation(name) ?? missingCollation(name, characterSet);
  if (characterSet === undefined || found.characterSet.name === characterSet.name) return found;
  throw sqlError(
    'ER_COLLATION_CHARSET_MISMATCH',
    `COLLATION '${name}' is not valid for CHARACTER SET '${characterSet.name}'`,
  );
}

/** Collations are compared by identity, so each name has one object. */
const MISSING = new Map<string, Collation>();
const MISSING_MAX = 1_000;

/**
 * Another collation of MySQL. It can be the default of a connection, a database or a table, because a default alone
 * decides nothing. Each use of its rules is refused.
 */
function missingCollation(written: string, named: Pick<CharacterSet, 'name'> = UTF8MB4): Collation {
  const full = written.toLowerCase().replace(/^(?=uca1400_)/, `${named.name}_`);
  const [, prefix = '', rules] = /^([a-z0-9]+)_((?:\w{1,40}_)?(?:ci|cs|ks|bin|w2))$/.exec(full) ?? [];
  if (!isCharacterSetName(prefix)) throw sqlError('ER_UNKNOWN_COLLATION', `Unknown collation: '${written}'`);
  const characterSet = findCharacterSet(prefix) ?? { ...UTF8MB4, name: prefix };
  const name = `${characterSet.name}_${rules}`;
  const known = findCollation(name) ?? MISSING.get(name);
  if (known !== undefined) return known;
  const refuse = (): never => {
    throw refusal({ name, characterSet });
  };
  const { id } = defaultCollationOf(findCharacterSet(prefix) ?? UTF8MB4);
  if (MISSING.size >= MISSING_MAX) MISSING.clear();
  MISSING.set(name, { ...define(characterSet, name, id, refuse), compare: refuse, isMissing: true });
  return MISSING.get(name)!;
}

function refusal({ name, characterSet }: Pick<Collation, 'name' | 'characterSet'>): SqlError {
  if (findCharacterSet(characterSet.name) === undefined)
    return unsupported(`the character set ${characterSet.name}: use utf8mb4`);
  return unsupported(`the collation ${name}: SHOW COLLATION lists the available ones`);
}

/** @throws SqlError ER_NOT_SUPPORTED_YET if TypeKV does not have the collation */
export function requireSupported(collation: Collation): Collation {
  if (collation.isMissing) throw refusal(collation);
  return collation;
}

/**
 * Like `defaultCollationOf`, also for a character set that TypeKV does not have.
 * @throws SqlError ER_UNKNOWN_CHARACTER_SET
 */
export function defaultCollationNamed(characterSet: string): Collation {
  const isMissing = isCharacterSetName(characterSet) && findCharacterSet(characterSet) === undefined;
  return isMissing ? missingCollation(`${characterSet}_bin`) : defaultCollationOf(characterSetNamed(characterSet));
}

/** The collation of a type, a table or a database. */
export function collationOf({ collation }: { readonly collation?: string | undefined }): Collation {
  return collation === undefined ? CODE_POINT_COLLATION : collationNamed(collation);
}

/** The inverse of `collationOf`, to spread into a type. */
export function collationField(collation: Collation): { readonly collation?: string } {
  return collation === CODE_POINT_COLLATION ? {} : { collation: collation.name };
}

/** The collation of a character set that is named without one. */
export function defaultCollationOf(characterSet: CharacterSet): Collation {
  return COLLATIONS.find((collation) => collation.characterSet === characterSet)!;
}

/** The collation of a character set in which only identical texts are equal: binary, NO PAD. */
export function exactCollationOf(characterSet: CharacterSet): Collation {
  return COLLATIONS.find((each) => each.characterSet === characterSet && each.isCaseSensitive && !each.padsSpace)!;
}
