import { stringify } from 'csv-stringify/sync';

import { unsafeProperties } from '#grader/run/unsafe';
import { visibleText } from '#kit/visible-text';

import { nameWithId } from './describe';
import type { ClassResults, SubmissionResult } from './results';

/**
 * The results as a table for spreadsheets and gradebooks: one row per submission, with its points by part and test. The
 * file begins with a byte-order mark, because Excel would otherwise assume another encoding.
 */
export function classCsv(results: ClassResults): string {
  const parts = results.options.parts.filter((part) => results.tests.some((test) => test.part === part));
  const header = [
    'name',
    'key',
    'state',
    'points',
    ...parts,
    ...results.tests.map(({ id }) => id),
    'notes',
    'type errors',
    ...Object.keys(LAST_COLUMNS),
  ];
  const rows = results.submissions.map((submission) => rowOf(submission, results, parts));
  return csvText([header, ...rows]);
}

export function csvText(rows: readonly (readonly Cell[])[]): string {
  return `\ufeff${csvLines(rows)}`;
}

export function csvLines(rows: readonly (readonly Cell[])[], delimiter = ',', lineEnd = '\r\n'): string {
  // A spreadsheet may expect another delimiter than ours, so a text with any unusual character is quoted.
  return stringify([...rows], {
    delimiter,
    record_delimiter: lineEnd,
    quoted_match: /[^\w ./:-]/,
    cast: { string: asText },
  });
}

export type Cell = string | number | undefined;

/** The columns after `type errors`. Add a new column at the end: spreadsheets refer to columns by their position. */
const LAST_COLUMNS: Readonly<Record<string, (submission: SubmissionResult) => Cell>> = {
  score: ({ score }) => score,
  'days late': ({ lateness }) => lateness?.days,
  id: ({ id }) => id,
  email: ({ email }) => email,
  login: ({ login }) => login,
  members: ({ members }) => members?.map(nameWithId).join('; '),
  attempt: ({ attempt }) => attempt?.number,
  'handed in': ({ attempt }) => attempt?.time,
  repository: ({ repository }) => repository?.address,
  commit: ({ repository }) => repository?.commit,
  source: ({ source }) => source,
  unsafe: ({ tests }) => unsafeProperties(tests).join('; '),
  withheld: ({ isWithheld }) => isWithheld && 'not confirmed',
};

/** The row of a submission. Without a grade, its points are empty rather than 0. */
function rowOf(submission: SubmissionResult, { tests }: ClassResults, parts: readonly string[]): Cell[] {
  const { name, key, state, earned, reason, notes, typeErrors } = submission;
  const earnedBy = new Map(submission.tests.map((test) => [test.id, test.earned]));
  const hasPoints = state === 'graded';
  const pointsOf = (part: string): number =>
    tests.reduce((sum, test) => sum + (test.part === part ? (earnedBy.get(test.id) ?? 0) : 0), 0);
  const points = [earned, ...parts.map(pointsOf), ...tests.map(({ id }) => earnedBy.get(id) ?? 0)];
  const about = [...(reason === null ? [] : [reason]), ...notes].join(' ');
  const last = Object.values(LAST_COLUMNS).map((cellOf) => cellOf(submission));
  return [
    name,
    key,
    state,
    ...points.map((value) => (hasPoints ? value : undefined)),
    about,
    typeErrors?.length,
    ...last,
  ];
}

/** Matches text that a spreadsheet would run as a formula, even if it is quoted (OWASP, CSV Injection). */
const FORMULA = /^[\s\ufeff]*[=+\-@\uff1d\uff0b\uff0d\uff20]/;

/** `-5` is a number, not a formula. */
const NUMBER = /^[+-]?\d+(?:\.\d+)?$/;

/**
 * A text in one line, which no spreadsheet runs as a formula. The option `escape_formulas` of csv-stringify misses a
 * formula after a space, and changes the text `-5`.
 */
export function asText(value: string): string {
  const text = visibleText(value).replace(/[\n\t]+/g, ' ');
  return FORMULA.test(text) && !NUMBER.test(text) ? `'${text}` : text;
}
