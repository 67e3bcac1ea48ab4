import type { createColors } from 'picocolors';

import { extraTestsOf } from '#grader/catalogue/extra-tests';
import { firstHint, offersHints } from '#grader/next/first-hint';
import { type GradedCode, hintCommand } from '#grader/run/explain/replay-command';
import { partOf } from '#grader/run/gates';
import type { TestResult } from '#grader/run/results';
import { breakCommand } from '#grader/shell-command';
import { type FailureReport, NO_REPLAY } from '#harness/report/report-data';
import { earlierTestNotice } from '#harness/report/earlier-test';
import { settingsNotice } from '#harness/report/settings-notice';
import { comparisonLines } from '#harness/report/text/comparison-table';
import { startsWithClause } from '#harness/story/clue';
import { NUMBER_WIDTH, type StoryTable, clueLines, numbered, storyTable } from '#harness/report/text/story-table';
import { wrap, wrapText } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';

import { aboutFailure } from './about-failure';
import { pagePaths } from './page-path';

export interface PreviewStyle extends Pick<GradedCode, 'course'> {
  readonly colors: ReturnType<typeof createColors>;
  /** The maximum length of a line. */
  readonly columns: number;
}

/** The commands of a failure name the graded code. */
export type FailureStyle = PreviewStyle & GradedCode;

/** What the terminal shows of a report. */
export type Explanation = Pick<FailureReport, 'story' | 'clues' | 'earlier' | 'hint' | 'debug' | 'settings'> & {
  readonly events: number;
  /** See `entryNotation`. */
  readonly notation?: readonly string[];
};

/** A failure fits on the screen of a standard terminal, unless its steps or a table of values need more. */
export const FAILURE_LINES_MAX = 24;

/** The width of the labels `FAILED`, `Repeat` and so on. */
const LABEL_WIDTH = 8;

/** The message keeps this many lines. After a table of values, it matters less. */
const MESSAGE_LINES_MIN = { alone: 5, afterTable: 2 };

/** What is left out, in this order, to make room for the steps and the message. */
const EXTRAS = ['notation', 'code before', 'reading', 'first hint', 'empty lines'] as const;

type Extras = ReadonlySet<(typeof EXTRAS)[number]>;

/**
 * Prints a failure: an earlier part that fails, the broken clause, the violated property with its story, the marked
 * lines, and the commands that help.
 */
export function printFailure(test: TestResult, explanation: Explanation | undefined, style: FailureStyle): string[] {
  // The hint of a broken clause is never left out.
  const sets = EXTRAS.map((_, i) => new Set(EXTRAS.slice(i))).filter(
    (extras) => extras.has('first hint') || !startsWithClause(explanation?.clues),
  );
  const choices = sets.map((extras) => layOut(test, explanation, extras, style));
  const story = (room: number): string[] => printStory(test, explanation, room, style);
  const wanted = story(Infinity).length;
  const room = ({ above, below }: Layout): number => FAILURE_LINES_MAX - above.length - below.length;
  const chosen = choices.find((layout) => wanted <= room(layout)) ?? choices.at(-1)!;
  return [...chosen.above, ...story(room(chosen)), ...chosen.below];
}

/** The lines around the story. */
interface Layout {
  readonly above: readonly string[];
  readonly below: readonly string[];
}

function layOut(test: TestResult, explanation: Explanation | undefined, extras: Extras, style: FailureStyle): Layout {
  const { colors, columns } = style;
  const gap = extras.has('empty lines') ? [''] : [];
  const clues = printClues(explanation, extras, style);
  const earlier = earlierTestNotice(explanation ?? {}).flatMap((text) => wrap(text, columns).map(colors.yellow));
  const notation = extras.has('notation')
    ? (explanation?.notation ?? []).flatMap((note) => numbered(undefined, wrap(note, columns - NUMBER_WIDTH)))
    : [];
  const [first, later] = startsWithClause(explanation?.clues) ? [[...earlier, ...clues], []] : [earlier, clues];
  return {
    above: [...printTitle(test, explanation, style), ...(first.length === 0 ? [] : [...gap, ...first, ...gap])],
    below: [
      ...notation.map(colors.dim),
      ...(later.length === 0 ? [] : [...gap, ...later]),
      ...gap,
      ...printCommands(test, explanation, extras, style),
    ],
  };
}

/** Prints a failure in at most `room` lines, without the commands, because its report does not exist yet. */
export function printPreview(test: TestResult, explanation: Explanation, room: number, style: PreviewStyle): string[] {
  const title = printTitle(test, explanation, style);
  const clues = printClues(explanation, new Set(), style);
  const story = printStory(test, explanation, room - title.length - clues.length, style, true);
  return [...title, ...(startsWithClause(explanation.clues) ? [...clues, ...story] : [...story, ...clues])].slice(
    0,
    room,
  );
}

function printTitle(
  test: TestResult,
  explanation: Explanation | undefined,
  { course, colors, columns }: PreviewStyle,
): string[] {
  const { seed } = test.failure!;
  const about = [
    test.id,
    ...(seed === null ? [] : [`seed ${seed}`]),
    ...(course.isWithoutPoints(partOf(test.id)) ? [] : [`0 of ${quantity(test.points, 'point')}`]),
  ];
  const room = columns - LABEL_WIDTH;
  const lines = [
    ...wrap(aboutFailure(test).title, room).map(colors.bold),
    ...wrap(about.join(', '), room).map(colors.dim),
    ...settingsNotice(explanation ?? {}).flatMap((notice) => wrap(notice, room)),
  ];
  return labelled(colors.red(colors.bold('FAILED'.padEnd(LABEL_WIDTH))), lines);
}

/** Prints the story from its first step. The last step is the message, which is shortened to fit into `room` lines. */
function printStory(
  { verdict, failure }: TestResult,
  explanation: Explanation | undefined,
  room: number,
  { colors, columns }: PreviewStyle,
  isPreview = false,
): string[] {
  // A story without actors only repeats the sentences of the message, and a stub needs no story.
  const story =
    explanation?.story.actors.length === 0 || failure!.rule === 'not implemented' ? undefined : explanation?.story;
  const message = wrapText(failure!.message, columns - NUMBER_WIDTH).split('\n');
  const hasClause = startsWithClause(explanation?.clues);
  const { header, steps } = story === undefined ? NO_STEPS : storyTable(story, columns);
  const told = steps.slice(0, -1).flat();
  const fits = 1 + told.length + message.length <= room;
  // If the message is cut, the table still has the values that differ.
  const comparison = hasClause || fits ? undefined : explanation?.story.comparison;
  const table = comparison === undefined ? [] : comparisonLines(comparison, columns);
  const min = MESSAGE_LINES_MIN[hasClause || comparison !== undefined ? 'afterTable' : 'alone'];
  const kept = Math.max(isPreview ? 2 : min + 1, room - 1 - told.length - table.length);
  const where = isPreview ? 'in the results' : failure!.report === null ? 'with --json' : 'in the report';
  const shown =
    message.length <= kept
      ? message
      : [...message.slice(0, kept - 1), `… ${message.length - kept + 1} more lines ${where}`];
  const rule = `${verdict}: ${failure!.rule}`;
  const hasRoom = header.slice(0, rule.length + 1).trim() === '';
  return [
    `${colors.red(rule)}${hasRoom ? colors.dim(header.slice(rule.length)) : ''}`,
    ...told,
    ...numbered(steps.length || undefined, shown).map(colors.red),
    ...(shown === message ? [] : table.map(colors.yellow)),
  ];
}

const NO_STEPS: StoryTable = { header: '', steps: [] };

function printClues(explanation: Explanation | undefined, extras: Extras, { colors, columns }: PreviewStyle): string[] {
  return (explanation?.clues ?? []).flatMap((clue) => {
    const { place, code, claim } = clueLines(clue, columns, extras.has('code before') ? 1 : 0);
    return [...place.map(colors.cyan), ...code, ...claim.map(colors.yellow)];
  });
}

function printCommands(
  test: TestResult,
  explanation: Explanation | undefined,
  extras: Extras,
  style: FailureStyle,
): string[] {
  const { course, colors, columns } = style;
  const { replay, report } = test.failure!;
  const { read } = aboutFailure(test);
  const room = columns - LABEL_WIDTH;
  const under = (label: string, lines: readonly string[]): string[] =>
    labelled(colors.bold(label.padEnd(LABEL_WIDTH)), lines);
  const isOfOwnLab = course.part(partOf(test.id))?.isOwnLab === true;
  const isExtra = extraTestsOf(course).some(({ id }) => id === test.id);
  const events = explanation === undefined ? '' : `All ${quantity(explanation.events, 'event')}: `;
  return [
    ...under('First', explanation?.earlier?.command ? breakCommand(explanation.earlier.command, room) : []),
    ...under('Repeat', replay === '' ? wrap(NO_REPLAY, room) : breakCommand(replay, room)),
    // TypeKV's own tests use this room for hints. Their reports and pages name the debugger.
    ...under('Debug', explanation?.debug && isExtra ? breakCommand(explanation.debug, room) : []),
    ...under(
      'Hint',
      offersHints(test, course) && explanation?.earlier?.isCause !== false
        ? printHint(test, explanation, extras, room, style)
        : [],
    ),
    // Without a report, the terminal is the only place that says what to read. An own lab may have no other help.
    ...under(
      'Read',
      read !== undefined && (extras.has('reading') || report === null || isOfOwnLab)
        ? wrap(pagePaths(read, course), room)
        : [],
    ),
    ...under('Report', report === null ? [] : [`${events}${report}`.length <= room ? `${events}${report}` : report]),
  ];
}

/** Prints the first hint if there is room for it, and the command that shows the first hint that is not printed. */
function printHint(
  test: TestResult,
  explanation: Explanation | undefined,
  extras: Extras,
  room: number,
  code: GradedCode,
): string[] {
  const hint = explanation === undefined ? firstHint(test, code.course) : explanation.hint;
  const command = (more: boolean): string[] => breakCommand(hintCommand(test.id, code, { more }), room);
  if (hint === undefined) return command(true);
  if (explanation === undefined || !extras.has('first hint')) return command(false);
  return [...wrap(hint.text, room), ...(hint.count > 1 ? command(true) : [])];
}

function labelled(label: string, lines: readonly string[]): string[] {
  return lines.map((line, i) => `${i === 0 ? label : ' '.repeat(LABEL_WIDTH)}${line}`);
}
