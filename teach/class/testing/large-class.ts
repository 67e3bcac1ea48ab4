import { EDITION } from '#grader/catalogue/course';
import { testsOf } from '#grader/catalogue/suites';
import { VERSION } from '#grader/version';
import { PARTS } from '#kit/parts';
import type { ClassResults, ClassTest, SubmissionResult, SubmissionTest } from '#teach/class/results';

const FIRST =
  'Ada Björn Chloé Đorđe Élodie Fátima Günther Hồng İpek João Kwame Łukasz Māra Niamh Øyvind Priya Zoë'.split(' ');
const LAST =
  'Ångström Brânză Çelik Dvořák García-Márquez Hernández Ibáñez Jørgensen Kovač Müller Nguyễn O’Neill Péter'.split(' ');

/**
 * Names that can break a careless page: right-to-left, without spaces, markup, very long, a direction mark, an emoji.
 */
const UNUSUAL = [
  'محمد الأحمد',
  'שרה לוי (group 2)',
  '王小明',
  '<script>document.title = "changed"</script>',
  `Maria ${'de la Concepción y '.repeat(5)}Pérez`,
  'a\u202egnp.exe',
  '👩‍💻 & "friends"',
];

const REASONS = [
  ['durability', 'get write/"x" returned "x#". Expected "x2": put "x2" was acknowledged.'],
  [
    'exception',
    "TypeError: Cannot read properties of undefined (reading 'value')\n    at rawGet (labs/lab1/raw-api.ts:#:5)",
  ],
  ['not implemented', 'not implemented yet: lab1: rawScan'],
] as const;

/**
 * Generates made-up results for a class of `count` students and the tests of these parts. The result is deterministic.
 */
export function largeClass(count: number, parts: readonly string[]): ClassResults {
  const tests = PARTS.filter(({ name }) => parts.includes(name))
    .flatMap((part) => testsOf(part, EDITION))
    .map(({ id, part, title, points, references }): ClassTest => ({ id, part, name: title, points, references }));
  const submissions = Array.from({ length: count }, (_, i) => submissionOf(i, tests));
  return {
    schema: 1,
    version: VERSION,
    account: [],
    options: { parts, assumed: [], seeds: null, seedBase: 1 },
    possible: tests.reduce((sum, { points }) => sum + points, 0),
    tests,
    submissions,
  };
}

function submissionOf(i: number, tests: readonly ClassTest[]): SubmissionResult {
  const key = `student-${String(i).padStart(3, '0')}`;
  const name =
    i % 9 === 4
      ? UNUSUAL[Math.floor(i / 9) % UNUSUAL.length]!
      : `${FIRST[i % FIRST.length]} ${LAST[(i * 7) % LAST.length]}`;
  const about = {
    key,
    name,
    source: `${name}.zip`,
    notes: [],
    filesHash: key,
    folder: `submissions/${key}`,
    earned: 0,
    tests: [],
  };
  if (i % 50 === 3)
    return { ...about, state: 'unreadable', reason: 'The archive is damaged: its end is missing.', filesHash: null };
  if (i % 50 === 7) return { ...about, state: 'no verdict', reason: 'The machine had no memory left.' };
  const results = tests.map((test, at) => testResult(test, key, (i * 31 + at * at * 17) % 97, i));
  const notes = i % 40 === 5 ? ['There is no lab2a/.'] : [];
  return {
    ...about,
    state: 'graded',
    reason: null,
    notes,
    earned: results.reduce((sum, { earned }) => sum + earned, 0),
    tests: results,
  };
}

/** @param luck a pseudo-random number from 0 to 96 that decides the result */
function testResult({ id, points }: ClassTest, key: string, luck: number, i: number): SubmissionTest {
  const common = { id, seedsRun: 5, events: 1_200, traceHash: '0123456789abcdef' };
  if (luck < 40 + (i % 57)) return { ...common, verdict: 'pass', earned: points };
  const [rule, message] = REASONS[luck % REASONS.length]!;
  const [part, name] = id.split('/');
  const failure = {
    seed: 2,
    rule,
    message: message.replaceAll('#', String(luck)),
    unsafe: rule === 'durability',
    replay: `npx typekv grade ${part} --test ${name} --seed 2`,
    docs: `docs/${part}.md`,
    report: rule === 'not implemented' ? null : `submissions/${key}/reports/${part}-${name}-2.html`,
  };
  return { ...common, verdict: 'violation', earned: 0, failure };
}
