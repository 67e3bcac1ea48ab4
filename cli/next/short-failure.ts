/** A failure for a terminal that has no room for all of it, such as the panel of an editor. */
import { nameBrokenFunctions } from '#grader/output/other-failures';
import {
  type FailureStyle,
  SHORT_PRINTED,
  failureFacts,
  printPrinted,
  failureLabel,
} from '#grader/output/print-failure';
import type { TestResult } from '#grader/run/results';
import { abridgeAfterFinding, findingIn } from '#harness/report/abridge';
import { type FailureView, failureView } from '#harness/report/failure-view';
import { clauseSentence, secondMistake } from '#harness/report/story/clue';
import { type Comparison, aroundDifference, differs, firstDifference } from '#harness/report/story/comparison';
import { comparisonLines } from '#harness/report/text/comparison-table';
import { pointerLines, viewParagraphs } from '#harness/report/text/view-lines';
import { wrap, wrapCell, wrapText } from '#harness/report/text/wrap';
import { showPath } from '#harness/workers/loader/show-path';
import { visibleText, visibleTexts } from '#kit/visible-text';

import { type Block, growing } from './fit-lines';
import { testLines } from './print-next';
import type { Failing } from './watch-round';

/** The order in which the parts of a screen get their rows. */
export const RANK = {
  verdict: 0,
  values: 1,
  /** The message of a failure that has no table of values. */
  message: 1,
  /** What went wrong in words, and the last printed line. */
  sentence: 2,
  /** The answer to a key, or to a correction. */
  asked: 3,
  /** One of them may be the cause, and the marked call only its consequence. */
  otherFunctions: 4,
  /** What the test has found, beside a clause. */
  finding: 5,
  moreValues: 6,
  done: 7,
  cause: 8,
  details: 9,
  context: 10,
} as const;

export function shortFailure(failing: Failing, style: FailureStyle): readonly Block[] {
  const { colors, columns } = style;
  const test = visibleTexts(failing.test);
  const view = failureView(failureFacts(test, failing.explanation, style));
  const { clause, line, suspect } = view;
  const comparison = clause === undefined ? view.symptom.comparison : clause.comparison;
  return [
    wholeBlock(RANK.verdict, verdictLines(failing, style)),
    wholeBlock(RANK.context, wrap(view.title, columns).map(colors.bold)),
    noticesBlock(view, style),
    symptomBlock(view, style),
    claimBlock(view, style),
    wholeBlock(RANK.details, givenLines(view, columns)),
    valuesBlock(comparison ?? [], style),
    markBlock(pointerLines({ line }, style), pointerLines({ suspect }, style)),
    wholeBlock(RANK.otherFunctions, [...secondMistakeLines(view, columns), ...otherFunctions(failing, style)]),
    ...findingBlocks(failing, style),
    printedBlock(test, style),
    wholeBlock(RANK.context, hintLines(view, columns)),
    wholeBlock(RANK.details, testLines(view)),
  ];
}

/** The test that has failed, and the place that an editor underlines. */
export function verdictLines({ test: given, explanation }: Failing, style: FailureStyle): string[] {
  const { colors, columns } = style;
  const test = visibleTexts(given);
  const { underlined, isStub } = failureView(failureFacts(test, explanation, style));
  const label = isStub ? colors.yellow(colors.bold('TO DO ')) : colors.red(colors.bold(failureLabel(test.verdict)));
  if (underlined === undefined) return [`${label}  ${test.id}`];
  const place = `${underlined.isGuess ? 'a guess: ' : ''}${underlined.file}:${underlined.line}`;
  const fits = `FAILED  ${test.id}  ${place}`.length <= columns;
  return fits ? [`${label}  ${test.id}  ${colors.cyan(place)}`] : [`${label}  ${test.id}`, colors.cyan(place)];
}

/** One line with the other functions that have broken a clause in the shown test, or no line. */
export function otherFunctions({ test, clauses }: Failing, { course, columns }: FailureStyle): string[] {
  return course.help === 'full' ? nameBrokenFunctions(visibleTexts(test), clauses, columns) : [];
}

/** A block that is shown completely or not at all. */
function wholeBlock(rank: number, lines: readonly string[]): Block {
  return [{ rank, lines }];
}

function noticesBlock({ notices }: FailureView, { colors, columns }: FailureStyle): Block {
  const lines = notices.flatMap((notice) => wrap(notice, columns));
  return growing(lines.map(colors.yellow), () => RANK.cause);
}

function claimBlock({ clause, symptom: { story } }: FailureView, { colors, columns }: FailureStyle): Block {
  if (clause === undefined) return [];
  // The steps may have no room, so a number alone would not say that other calls have followed.
  const isEarlier = clause.isEarlier ?? (clause.step !== undefined && clause.step < story!.steps.length - 1);
  const lines = wrapCell(clauseSentence({ ...clause, isEarlier }).replaceAll('`', ''), columns, Infinity);
  return growing(lines.map(colors.bold), (count) => (count <= 2 ? RANK.sentence : RANK.details));
}

function givenLines({ clause }: FailureView, columns: number): string[] {
  if (!clause?.given) return [];
  const lines = wrapCell(clause.given.replaceAll('`', ''), columns - 2, Infinity);
  return lines.map((line) => `  ${line}`);
}

function secondMistakeLines({ clause }: FailureView, columns: number): string[] {
  return clause === undefined ? [] : secondMistake(clause).flatMap((text) => wrap(text.replaceAll('`', ''), columns));
}

function hintLines({ actions }: FailureView, columns: number): string[] {
  const hint = actions.find(({ label, isCommand }) => label === 'Hint' && !isCommand);
  return hint === undefined ? [] : wrap(`Hint: ${hint.text}`, columns);
}

/** In a terminal of ten rows, this leaves one row for a printed line. */
const MESSAGE_LINES = 6;

/** Without a clause, the message has the values. The story that leads to it needs more room. */
function symptomBlock({ symptom, clause }: FailureView, style: FailureStyle): Block {
  const { message, story } = symptom;
  // A story with a summary tells the violation in its own words, which are shorter.
  const text = story?.summary === undefined ? message : story.steps.at(-1)!.say;
  const [whole = []] = viewParagraphs(
    { symptom: { ...symptom, comparison: undefined }, notices: [], isStub: false },
    { ...style, rest: 'in the report' },
  );
  const rankOf = (count: number): number => {
    if (clause !== undefined) return count <= MESSAGE_LINES ? RANK.finding : RANK.context;
    return count <= MESSAGE_LINES && symptom.comparison === undefined ? RANK.message : RANK.moreValues;
  };
  const forms = messageForms(text.replaceAll('\t', ' '), style.columns - 2).map((lines) => ({
    lines: lines.map(style.colors.red),
    rank: rankOf(lines.length),
  }));
  return [...forms, { lines: whole, rank: RANK.context }];
}

/**
 * A message in one line, in two lines, and so on. It loses its background first, then the sentences that say what the
 * test did, and last the middle of the values or of the error.
 */
function messageForms(message: string, columns: number): string[][] {
  const linesOf = (text: string): string[] => wrapText(text, columns).split('\n');
  const all = linesOf(message);
  const finding = findingIn(abridgeAfterFinding(message, 1)).replace(/\n +at .*$/, '');
  const start = Math.max(0, finding.search(/\b[Ee]xpected |^\w*Error\b/m));
  const [own, point] = [linesOf(finding), linesOf(`${start > 0 ? '… ' : ''}${finding.slice(start)}`)];
  const cut = (lines: string[], count: number): string[] =>
    count < lines.length ? [...lines.slice(0, count - 1), `${lines[count - 1]} …`] : lines;
  const needed = linesOf(findingIn(message)).length;
  return all.map((_, i) => {
    const count = i + 1;
    if (count >= needed) return cut(all, count);
    if (count >= own.length) return own;
    if (count >= point.length) return point;
    // Half of the lines go to the found value, or else to the end.
    const head = Math.ceil(count / 2);
    const found = point.findIndex((line) => /\bfound\b/i.test(line));
    const tail = Math.min(found < 0 ? Infinity : found, point.length - (count - head));
    if (tail <= head || count === 1) return cut(point, count);
    return [...cut(point, head), ...cut(point.slice(tail), count - head)];
  });
}

function valuesBlock(comparison: Comparison, { colors, columns }: FailureStyle): Block {
  const different = comparison.filter(differs).map(({ before: _, ...value }) => aroundDifference(value));
  if (different.length === 0) return [];
  const forms = [
    { lines: firstValue(different[0]!, columns), rank: RANK.values },
    { lines: comparisonLines(different, columns).filter((line) => !/^[ ^]*$/.test(line)), rank: RANK.moreValues },
    { lines: comparisonLines(comparison, columns), rank: RANK.details },
  ];
  return forms.map(({ lines, rank }) => ({ lines: lines.map(colors.yellow), rank }));
}

/** Prints a value in two lines, which contain its first difference. */
function firstValue(value: Comparison[number], columns: number): string[] {
  const label = value.label === '' ? '' : `${wrapCell(value.label, columns / 3, 1).join('')}: `;
  const room = columns - `  expected  ${label}`.length;
  const isLong = Math.max(value.expected.length, value.yours.length) > room;
  const from = isLong ? Math.max(0, firstDifference(value) - Math.floor(room / 2)) : 0;
  const part = (text: string): string => {
    const rest = from === 0 ? text : `…${text.slice(from)}`;
    return rest.length > room ? `${rest.slice(0, room - 1)}…` : rest;
  };
  return [`  expected  ${label}${part(value.expected)}`, `  yours     ${label}${part(value.yours)}`];
}

function printedBlock(test: TestResult, style: FailureStyle): Block {
  const last = (count: number): string[] => printPrinted(test, { ...style, printed: { ...SHORT_PRINTED, count } });
  return [
    { lines: last(1), rank: RANK.sentence },
    { lines: last(2), rank: RANK.moreValues },
    { lines: last(SHORT_PRINTED.count), rank: RANK.details },
  ];
}

/** The verdict has named the place already, so the marked line is shown only as a whole. */
function markBlock(line: readonly string[], suspect: readonly string[]): Block {
  return [
    { lines: suspect, rank: RANK.cause },
    { lines: [...line, ...suspect], rank: RANK.details },
  ];
}

/** The first slip, type error and unreadable file. Each may be the cause. */
function findingBlocks({ slips = [], typeErrors, encodings = [] }: Failing, style: FailureStyle): Block[] {
  const [slip] = slips;
  const firsts = [
    slip && `Slip: ${showPath(slip.file)}:${slip.line}: ${slip.message}`,
    typeErrors[0] && `Type error: ${typeErrors[0]}`,
    encodings[0],
  ].flatMap((text) => text ?? []);
  return firsts.map((text) =>
    growing(wrap(visibleText(text), style.columns - 2).map(style.colors.yellow), (count) =>
      count === 1 ? RANK.cause : RANK.details,
    ),
  );
}
