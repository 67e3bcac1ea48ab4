/**
 * Goal: copies are found, however they are disguised, and independent solutions are not reported.
 * Method: compare five independently written solutions of lab1, and copies of them.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';

import { EDITION_TESTS, REFERENCE, type SimilarPair, type SkippedFile, findSimilar } from './find-similar';
import { groupsOf } from './groups';
import type { CodeFiles } from './normalize';
import { readCode } from './read-code';

const FOLDER = join(__dirname, 'testing', 'solutions');
const independent = new Map(readdirSync(FOLDER).map((name) => [name, readCode(join(FOLDER, name), ['lab1'], EDITION)]));
const given: CodeFiles = new Map();
const some = independent.get('error-helper')!;

const mapped = (files: CodeFiles, change: (text: string) => string): CodeFiles =>
  new Map([...files].map(([name, text]) => [name, change(text)]));

/** A disguised copy: other names, values, types, comments and braces, and the functions in reverse order. */
function disguised(files: CodeFiles): CodeFiles {
  return mapped(files, (text) => {
    const [imports, ...functions] = text.split(/\n\n(?=export |function )/);
    const changed = functions.map((each) =>
      each
        .replace(/\b(?:response|reader|value|it|next|err|op|engine|batch)\b/g, (name) => `my${name.toUpperCase()}`)
        .replace(/'[^']*'/g, '"other"')
        .replace(/\n( *)/g, '\n\n$1$1 /* my own work */ ')
        .replace(/const (\w+) =/g, 'let $1: unknown ='),
    );
    return [imports, ...changed.reverse()].join('\n\n');
  });
}

/** A function with some dozen fingerprints, which differs for each number. */
function invented(number: number): string {
  let state = number + 1;
  const operator = (): string => '+-*/%&|^<>'[(state = (state * 48_271) % 2_147_483_647) % 10]!;
  const calls = Array.from({ length: 18 }, () => `g(a ${operator()} b)`);
  return `export function f${number}() { return ${calls.join(' + ')}; }`;
}

const ownFile = (student: number, length: number): string =>
  Array.from({ length }, (_, i) => invented(1_000 * student + i)).join('\n');

const namesOf = (pairs: readonly SimilarPair[]): unknown[][] => pairs.map(({ left, right }) => [left, right]);

test('solutions that were written independently are not similar', () => {
  expect(findSimilar({ submissions: independent, given })).toEqual([]);
  const reference = readCode(join(__dirname, '..', '..', '..', 'reference'), ['lab1'], EDITION);
  expect(findSimilar({ submissions: independent, given, reference })).toEqual([]);
});

test('a copy is found although names, values, types, comments, format and order differ, and matches are shown', () => {
  const pairs = findSimilar({ submissions: new Map([...independent, ['zoe', disguised(some)]]), given });
  expect(namesOf(pairs)).toEqual([['error-helper', 'zoe']]);
  expect(pairs[0]!.share).toBe(1);
  const scan = pairs[0]!.places.find(({ left }) => left.text.includes('rawScan'))!;
  expect(scan.left).toMatchObject({ file: 'lab1/raw-api.ts', line: 69 });
  expect(scan.left.text).toMatch(/^export async function rawScan.*\n}$/s);
  expect(scan.right.text).toContain('myREADER.iterator');
});

test('a copy in which one function of four is new is found', () => {
  const other = independent.get('flat')!.get('lab1/raw-api.ts')!;
  const [scan] = /export async function rawScan.*/s.exec(other)!;
  const edited = mapped(some, (text) => text.replace(/export async function rawScan.*/s, () => scan));
  const pairs = findSimilar({ submissions: new Map([...independent, ['zoe', edited]]), given });
  expect(namesOf(pairs)).toEqual([['error-helper', 'zoe']]);
});

test('code that students were given says nothing', () => {
  const submissions = new Map([
    ['ada', some],
    ['ben', some],
  ]);
  expect(findSimilar({ submissions, given })).toHaveLength(1);
  expect(findSimilar({ submissions, given: some })).toEqual([]);
});

test('copies of the reference are named as such, and are no pairs', () => {
  const submissions = new Map([...independent, ['yan', some], ['zoe', disguised(some)]]);
  submissions.delete('error-helper');
  const pairs = findSimilar({ submissions, given, reference: some });
  expect(new Set(namesOf(pairs))).toEqual(
    new Set([
      ['yan', REFERENCE],
      ['zoe', REFERENCE],
    ]),
  );
});

test('code of the tests is found amid much work of the student, and its copies are no pairs', () => {
  const tests = new Map([['grader/parts/lab1/tests/model.ts', some.get('lab1/raw-api.ts')!]]);
  const copy = (i: number): CodeFiles => mapped(disguised(tests), (text) => `${text}\n${ownFile(i, 20)}`);
  const submissions = new Map([
    ['yan', copy(1)],
    ['zoe', copy(2)],
    ['ada', independent.get('flat')!],
  ]);
  const pairs = findSimilar({ submissions, given, tests });
  expect(new Set(pairs.map(({ left, right, places }) => [left, right, places[0]!.right.file]))).toEqual(
    new Set([
      ['yan', EDITION_TESTS, 'grader/parts/lab1/tests/model.ts'],
      ['zoe', EDITION_TESTS, 'grader/parts/lab1/tests/model.ts'],
    ]),
  );
});

test('what most of the class has counts little', () => {
  // All students have the same request handlers, but each has a different storage.
  const storages = [...independent.values()].map((files) => files.get('lab1/standalone-storage.ts')!);
  const own = [...independent.values()].map((files) => files.get('lab1/raw-api.ts')!);
  const submissions = new Map(
    Array.from({ length: 40 }, (_, i) => {
      return [
        `student-${i}`,
        new Map([
          ['a.ts', own[0]!],
          ['b.ts', storages[0]!],
          ['c.ts', ownFile(i, 1)],
        ]),
      ];
    }),
  );
  expect(findSimilar({ submissions, given })).toEqual([]);
});

/** The sizes of the groups in a class whose first students have copies, and whose others have written their own. */
function groupSizes(size: number, copies: number, copy: (student: number) => CodeFiles): number[] {
  const codeOf = (i: number): CodeFiles => (i < copies ? copy(i) : new Map([['lab1/raw-api.ts', ownFile(i, 1)]]));
  const submissions = new Map(Array.from({ length: size }, (_, i) => [`student-${i}`, codeOf(i)]));
  return groupsOf(findSimilar({ submissions, given })).map(({ members }) => members.length);
}

const small: CodeFiles = new Map([['lab1/raw-api.ts', independent.get('flat')!.get('lab1/raw-api.ts')!]]);

test.each([
  [10, 2],
  [10, 6],
  [10, 10],
  [100, 30],
])('in a class of %i, %i copies are one group, also if some are disguised', (size, copies) => {
  expect(groupSizes(size, copies, (i) => (i % 2 === 0 ? small : disguised(small)))).toEqual([copies]);
});

test('many copies of one file are found beside files that the students have written themselves', () => {
  const copy = (i: number): CodeFiles => new Map([...some, ['lab1/own.ts', ownFile(i, 1)]]);
  expect([groupSizes(40, 2, copy), groupSizes(40, 20, copy)]).toEqual([[2], [20]]);
});

test('a submission is compared with those of earlier terms, but these not with each other', () => {
  const earlier = new Map(
    [...independent].flatMap(([name, code]) => [2025, 2026].map((year) => [`${name} in ${year}`, code])),
  );
  const pairs = findSimilar({ submissions: new Map([['zoe', disguised(some)]]), earlier, given });
  expect(namesOf(pairs)).toEqual([
    ['zoe', 'error-helper in 2025'],
    ['zoe', 'error-helper in 2026'],
  ]);
});

test('files that no compiler can read are like empty ones, and are reported', () => {
  const strange = ['('.repeat(100_000), '`${'.repeat(1_000), '\u0000\ufffd', 'class {', 'a'.repeat(400_000)];
  const submissions = new Map(strange.map((text, i) => [`student-${i}`, new Map([['a.ts', text]])]));
  const skipped: SkippedFile[] = [];
  expect(findSimilar({ submissions, given }, (file) => skipped.push(file))).toEqual([]);
  expect(skipped).toEqual(expect.arrayContaining([0, 4].map((i) => ({ owner: `student-${i}`, file: 'a.ts' }))));
  expect(skipped.filter(({ owner }) => ['student-2', 'student-3'].includes(owner))).toEqual([]);
});
