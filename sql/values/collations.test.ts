import { createHash } from 'node:crypto';

import { bytesOf, compareBytes } from '#kit/bytes';

import { COLLATIONS, type Collation, collationNamed, findCollation, findCollationById } from './collations';

/** All texts of up to three of these characters. They include some that sort before a space, or have no weight. */
const CHARACTERS = ['', '\0', '\t', ' ', 'a', 'A', 'ß', '😀', '😁'];
const TEXTS = [...new Set(CHARACTERS.flatMap((a) => CHARACTERS.flatMap((b) => CHARACTERS.map((c) => a + b + c))))];

/** The definition of PAD SPACE: texts compare as if they were padded to the same length. */
function paddedWeights({ weights, padsSpace }: Collation, text: string): Uint8Array {
  const own = weights(text);
  return bytesOf(padsSpace ? own + weights(' ').repeat(12 - [...own].length) : own);
}

test.each(COLLATIONS)('the sort keys of $name have the order of the padded weights', (collation) => {
  const sorted = TEXTS.map((text) => ({ text, padded: paddedWeights(collation, text) })).toSorted((a, b) =>
    compareBytes(a.padded, b.padded),
  );
  const wrong = sorted.slice(1).filter((next, i) => {
    const { text, padded } = sorted[i]!;
    const expected = Math.sign(compareBytes(padded, next.padded));
    const byKeys = compareBytes(bytesOf(collation.sortKey(text)), bytesOf(collation.sortKey(next.text)));
    return Math.sign(byKeys) !== expected || Math.sign(collation.compare(text, next.text)) !== expected;
  });
  expect(wrong.map(({ text }) => text)).toEqual([]);
});

test.each(COLLATIONS)('in $name, the sort key of a text begins with the key prefix of its start', (collation) => {
  const startsOf = (text: string): string[] => [0, 1, 2, 3].map((length) => [...text].slice(0, length).join(''));
  const wrong = TEXTS.filter((text) =>
    startsOf(text).some((start) => !collation.sortKey(text).startsWith(collation.sortKeyPrefix(start))),
  );
  expect(wrong).toEqual([]);
});

test('texts have the same hash key if they have the same sort key, and only then', () => {
  const { hashKey, sortKey } = collationNamed('utf8mb4_0900_ai_ci');
  const texts = [...TEXTS, 'SS', '😁', ...Array.from({ length: 0x3000 }, (_, i) => String.fromCodePoint(i))];
  const count = (keyOf: (text: string) => string): number => new Set(texts.map(keyOf)).size;
  const pairs = count((text) => JSON.stringify([hashKey(text), sortKey(text)]));
  expect([count(hashKey), count(sortKey)]).toEqual([pairs, pairs]);
});

test('sort keys never change, because indexes store them', () => {
  let text = ' \t a ';
  for (let codePoint = 0; codePoint <= 0x10ffff; codePoint += codePoint < 0x3400 ? 1 : 61)
    if (codePoint < 0xd800 || codePoint > 0xdfff) text += String.fromCodePoint(codePoint);
  const hashes = COLLATIONS.map(
    ({ name, sortKey }) => `${name} ${createHash('sha256').update(sortKey(text)).digest('hex').slice(0, 12)}`,
  );
  expect(hashes).toEqual([
    'utf8mb4_0900_ai_ci 702f1f3dad9e',
    'utf8mb4_0900_bin 2b9346d1695d',
    'utf8mb4_bin 852b8da8c52d',
    'utf8mb4_general_ci 88f43340cf43',
    'utf8mb4_unicode_ci 14b1692b7fb9',
    'utf8mb4_unicode_520_ci ab7332afd8f3',
    'utf8mb4_uca1400_ai_ci 8ec2676a4150',
    'utf8mb3_general_ci 88f43340cf43',
    'utf8mb3_nopad_bin 2b9346d1695d',
    'utf8mb3_bin 852b8da8c52d',
    'utf8mb3_unicode_ci 14b1692b7fb9',
    'utf8mb3_unicode_520_ci ab7332afd8f3',
    'utf8mb3_uca1400_ai_ci 8ec2676a4150',
    'latin1_swedish_ci 1b1003aa9662',
    'latin1_nopad_bin aa11bce5645a',
    'latin1_bin 5c143be0b285',
    'latin1_general_ci 79211003cae1',
    'ascii_general_ci d4ff3a8e9d5c',
    'ascii_nopad_bin 2b9346d1695d',
    'ascii_bin 852b8da8c52d',
    'binary 2b9346d1695d',
  ]);
});

test.each([
  ['utf8mb4_general_ci', 'Ärger ', 'arger', 'ß', 'ss'],
  ['utf8mb4_unicode_ci', 'Straße ', 'STRASSE', 'ł', 'l'],
  ['utf8mb4_unicode_520_ci', 'ł', 'L', '😀', '😁'],
  ['utf8mb4_0900_ai_ci', 'É', 'e', 'a', 'a '],
  ['utf8mb4_bin', 'a', 'a ', 'A', 'a'],
  ['latin1_swedish_ci', 'ü', 'Y', 'z', 'å'],
  ['latin1_bin', '€', '€ ', '€', 'é'],
])('in %s, %j equals %j, and %j differs from %j', (name, first, same, second, other) => {
  const { compare } = collationNamed(name);
  expect(compare(first, same)).toBe(0);
  expect(compare(second, other)).not.toBe(0);
});

test('a collation is found by its names in MySQL and MariaDB, and by its id', () => {
  for (const collation of COLLATIONS) {
    expect(findCollation(collation.mariadbName.toUpperCase())).toBe(collation);
    expect(findCollationById(collation.id)).toBe(collation);
  }
  expect(findCollation('utf8_general_ci')?.name).toBe('utf8mb3_general_ci');
});

test('another collation of MySQL is refused by name when it is used, and any other name is unknown', () => {
  expect(() => collationNamed('utf8mb4_turkish_ci').compare('a', 'b')).toThrow(
    'does not support the collation utf8mb4_turkish_ci',
  );
  expect(() => collationNamed('sjis_bin').sortKey('a')).toThrow('does not support the character set sjis');
  expect(() => collationNamed('nonsense')).toThrow("Unknown collation: 'nonsense'");
});
