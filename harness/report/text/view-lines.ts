import type { FailureView, Pointer, Symptom } from '#harness/report/failure-view';
import { type LineClue, type ShownClause, clauseSentence, dedent, secondMistake } from '#harness/report/story/clue';
import { comparisonLines } from '#harness/report/text/comparison-table';
import { NUMBER_WIDTH, numbered, storyTable } from '#harness/report/text/story-table';
import { wrap, wrapCell, wrapText } from '#harness/report/text/wrap';

type Paint = (text: string) => string;

export interface ViewStyle {
  /** The maximum length of a line. */
  readonly columns: number;
  /** Default: no colours. */
  readonly colors?: Readonly<Record<'red' | 'yellow' | 'cyan' | 'bold' | 'dim', Paint>>;
  /** Where the reader finds what the view leaves out: `in the report`. */
  readonly rest: string;
}

const NO_COLORS = { red: String, yellow: String, cyan: String, bold: String, dim: String };

/** Prints the notices, the symptom, and the clause with the marked line. Each paragraph is a list of lines. */
export function viewParagraphs(
  view: Pointer & Pick<FailureView, 'notices' | 'symptom' | 'isStub'>,
  { columns, colors = NO_COLORS, rest }: ViewStyle,
): string[][] {
  const { notices, symptom } = view;
  const style = { columns, colors, rest };
  return [
    notices.flatMap((notice) => wrap(notice, columns)).map(colors.yellow),
    view.isStub ? wrap(symptom.message, columns) : symptomLines(symptom, style),
    pointerLines(view, style),
  ].filter((lines) => lines.some((text) => text !== ''));
}

export function pointerLines(
  { clause, line, suspect }: Pointer,
  { columns, colors = NO_COLORS }: Omit<ViewStyle, 'rest'>,
): string[] {
  const guess = suspect && `A guess, which can be wrong: look at ${suspect.function || 'the code'} in ${suspect.file}.`;
  return [
    ...(clause === undefined ? [] : clauseLines(clause, line, { columns, colors })),
    ...(line === undefined ? [] : markLines(line, { columns, colors })),
    ...(clause === undefined ? [] : secondMistake(clause)).flatMap((text) => wrap(text.replaceAll('`', ''), columns)),
    ...(guess === undefined ? [] : wrap(guess, columns).map(colors.cyan)),
  ];
}

type Style = Required<Omit<ViewStyle, 'rest'>>;

function symptomLines(symptom: Symptom, { columns, colors, rest }: Required<ViewStyle>): string[] {
  const { name, story, steps, message, comparison } = symptom;
  const showsSteps = story !== undefined && steps.length > 0;
  const table = showsSteps ? storyTable(story, columns, steps) : { header: '', steps: [] };
  const lines = [...nameLines(name, table.header, colors), ...table.steps.flat()];

  // Below the steps of a story, the message stands for the last step, and gets its number.
  const stepCount = showsSteps ? story.steps.length : undefined;
  const room = columns - NUMBER_WIDTH;
  lines.push(...numbered(stepCount, wrapText(message, room).split('\n')).map(colors.red));
  if (comparison !== undefined) lines.push(...comparisonLines(comparison, columns).map(colors.yellow));

  const note = omissionNote(symptom, stepCount, rest);
  if (note !== undefined) lines.push(...numbered(undefined, wrap(note, room)).map(colors.dim));
  return lines;
}

/** Prints the name of a symptom and the header of its table. They share a line if the header begins after the name. */
function nameLines(name: string, header: string, colors: Style['colors']): string[] {
  const hasRoom = header.slice(0, name.length + 1).trim() === '';
  if (hasRoom) return [colors.red(name) + colors.dim(header.slice(name.length))];
  return [colors.red(name), colors.dim(header)];
}

/**
 * Says where the reader finds the omitted steps and the whole message; `undefined` if nothing is omitted.
 * @param stepCount the length of the story; `undefined` if none of its steps is shown
 */
function omissionNote({ steps, isAbridged }: Symptom, stepCount: number | undefined, rest: string): string | undefined {
  const omitsSteps = stepCount !== undefined && steps.length + 1 < stepCount;
  if (omitsSteps && isAbridged) return `(All ${stepCount} steps and the whole message are ${rest}.)`;
  if (omitsSteps) return `(All ${stepCount} steps are ${rest}.)`;
  if (isAbridged) return `(The whole message is ${rest}.)`;
  return undefined;
}

function clauseLines(clause: ShownClause, line: LineClue | undefined, { columns, colors }: Style): string[] {
  const { given, comparison } = clause;
  const lines = clauseHeading(clause, line, { columns, colors });
  if (given !== undefined) {
    const givenLines = wrapCell(given.replaceAll('`', ''), columns - 2, Infinity);
    lines.push(...givenLines.map((text) => `  ${text}`));
  }
  if (comparison.length > 0) lines.push(...comparisonLines(comparison, columns).map(colors.yellow));
  return lines;
}

/** Prints the sentence of a clause, and its place at the right margin or below. */
function clauseHeading(clause: ShownClause, line: LineClue | undefined, { columns, colors }: Style): string[] {
  const { place } = clause;
  const sentence = clauseSentence(clause).replaceAll('`', '');
  const heading = wrapCell(sentence, columns, Infinity).map(colors.bold);
  // A marked line in the same function has a more exact place.
  if (line?.place.file === place.file && line.place.function === place.function) return heading;

  // A path stays on one line, so that a terminal can link it.
  const where = `${place.file}:${place.line}`;
  const gap = columns - sentence.length - where.length;
  if (gap >= 2) return [heading[0] + ' '.repeat(gap) + colors.cyan(where)];
  return [...heading, colors.cyan(where)];
}

/** Prints a marked line as a compiler prints an error. */
function markLines({ kind, claim, step, place, caller, excerpt }: LineClue, { columns, colors }: Style): string[] {
  const where = `${kind === 'guess' ? 'A guess, which can be wrong: ' : ''}${place.file}:${place.line}`;
  const inFunction = `${where}${place.function === '' ? '' : `, in ${place.function}`}`;
  const called = `${inFunction}${caller?.function ? `, called by ${caller.function}` : ''}`;
  const said = `${claim}${step === undefined ? '' : ` (step ${step})`}`;
  const gutter = (number: number | ''): string => `${String(number).padStart(NUMBER_WIDTH)} | `;
  const room = columns - gutter('').length;
  const source = excerpt?.lines[place.line - excerpt.firstLine];
  const code = source === undefined ? [] : wrapCell(dedent([source])[0]!, room, 2);
  const carets = Math.max(3, Math.min(Math.max(0, ...code.map(({ length }) => length)), room - said.length - 1));
  const mark = `${code.length === 0 ? '' : `${'^'.repeat(carets)} `}${said}`;
  return [
    ...wrap([called, inFunction].find(({ length }) => length <= columns) ?? where, columns).map(colors.cyan),
    ...code.map((text, i) => `${gutter(i === 0 ? place.line : '')}${text}`),
    ...wrapCell(mark, room, Infinity).map((text) => colors.yellow(`${gutter('')}${text}`)),
  ];
}
