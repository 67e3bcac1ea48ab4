import type { FailureView, Pointer, Symptom } from '#harness/report/failure-view';
import { comparisonLines } from '#harness/report/text/comparison-table';
import { NUMBER_WIDTH, numbered, storyTable } from '#harness/report/text/story-table';
import { wrap, wrapCell, wrapText } from '#harness/report/text/wrap';
import { type LineClue, type ShownClause, clauseSentence, dedent } from '#harness/story/clue';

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
    symptom === undefined || view.isStub ? wrap(symptom?.message ?? '', columns) : symptomLines(symptom, style),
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
    ...(guess === undefined ? [] : wrap(guess, columns).map(colors.cyan)),
  ];
}

type Style = Required<Omit<ViewStyle, 'rest'>>;

function symptomLines(symptom: Symptom, { columns, colors, rest }: Required<ViewStyle>): string[] {
  const { name, story, steps, message, isAbridged, comparison } = symptom;
  const table = story === undefined || steps.length === 0 ? undefined : storyTable(story, columns, steps);
  const header = table?.header ?? '';
  const hasRoom = header.slice(0, name.length + 1).trim() === '';
  const count = table === undefined ? undefined : story!.steps.length;
  const omitted = count === undefined ? 0 : count - 1 - steps.length;
  const missing = [...(omitted > 0 ? [`All ${count} steps`] : []), ...(isAbridged ? ['the whole message'] : [])];
  const note = `(${missing.join(' and ')} ${omitted > 0 ? 'are' : 'is'} ${rest}.)`.replace('(t', '(T');
  return [
    `${colors.red(name)}${hasRoom ? colors.dim(header.slice(name.length)) : ''}`,
    ...(hasRoom ? [] : [colors.dim(header)]),
    ...(table?.steps.flat() ?? []),
    ...numbered(count, wrapText(message, columns - NUMBER_WIDTH).split('\n')).map(colors.red),
    ...(comparison === undefined ? [] : comparisonLines(comparison, columns).map(colors.yellow)),
    ...(missing.length === 0 ? [] : numbered(undefined, wrap(note, columns - NUMBER_WIDTH)).map(colors.dim)),
  ];
}

function clauseLines(clause: ShownClause, line: LineClue | undefined, { columns, colors }: Style): string[] {
  const { place, given, comparison } = clause;
  const [what, where] = [clauseSentence(clause).replaceAll('`', ''), `${place.file}:${place.line}`];
  const gap = columns - what.length - where.length;
  // The marked line has a more exact place. A path stays on one line, so that a terminal can link it.
  const isPlaced = line?.place.file === place.file && line.place.function === place.function;
  const heading = wrapCell(what, columns, Infinity).map(colors.bold);
  return [
    ...(isPlaced
      ? heading
      : gap >= 2
        ? [heading[0] + ' '.repeat(gap) + colors.cyan(where)]
        : [...heading, colors.cyan(where)]),
    ...(given === undefined
      ? []
      : wrapCell(given.replaceAll('`', ''), columns - 2, Infinity).map((text) => `  ${text}`)),
    ...(comparison.length === 0 ? [] : comparisonLines(comparison, columns).map(colors.yellow)),
  ];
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
