import { wrapCell } from '#harness/report/text/wrap';
import { comparisonLines } from '#harness/report/text/comparison-table';
import { type BrokenClause, type Clue, dedent } from '#harness/story/clue';
import { type ActorState, type Story, statesAfterSteps } from '#harness/story/story';

/** The width of a step's number with its margins: `  3  `. */
export const NUMBER_WIDTH = 5;

const COLUMNS_MAX = 3;
/** The columns may make the steps this many lines longer. */
const LINES_FOR_COLUMNS = 1;
const GAP = '  ';

export interface StoryTable {
  /** The titles of the columns of state, aligned above them. Empty if there is no room for any. */
  readonly header: string;
  /** The lines of each step. */
  readonly steps: readonly (readonly string[])[];
}

/** Prints the steps of a story. The state that changes stands beside them, if there is room. */
export function storyTable(story: Story, width: number): StoryTable {
  const sentences = story.steps.map(({ say }) => say);
  const told = story.steps.flatMap(({ isBroken }, i) => (isBroken === true ? [] : [sentences[i]!]));
  const linesAt = (room: number): number => told.flatMap((text) => wrapCell(text, room, Infinity)).length;
  const whole = width - NUMBER_WIDTH;
  let [room, cells] = [whole, ['', ...sentences].map(() => '')];
  for (const column of stateColumns(story).slice(0, COLUMNS_MAX)) {
    const own = Math.max(...column.map((text) => text.length));
    const left = room - own - GAP.length;
    if (left < whole / 2 || linesAt(left) > linesAt(whole) + LINES_FOR_COLUMNS) break;
    [room, cells] = [left, cells.map((text, i) => `${text}${GAP}${column[i]!.padEnd(own)}`)];
  }
  const beside = (line: string, state: string): string => `${line.padEnd(NUMBER_WIDTH + room)}${state}`.trimEnd();
  return {
    header: beside('', cells[0]!),
    steps: sentences.map((sentence, i) => {
      if (story.steps[i]!.isBroken === true) return numbered(i + 1, wrapCell(sentence, whole, Infinity));
      const [first, ...rest] = numbered(i + 1, wrapCell(sentence, room, Infinity));
      return [beside(first!, cells[i + 1]!), ...rest];
    }),
  };
}

/** Indents the lines of a step, and puts its number before the first. */
export function numbered(number: number | undefined, lines: readonly string[]): string[] {
  return lines.map((line, i) => `${(i === 0 ? `  ${number ?? ''}` : '').padEnd(NUMBER_WIDTH)}${line}`);
}

/** For each row of a machine whose cells are not the same in all steps: its title, and its text in each step. */
function stateColumns(story: Story): string[][] {
  const states = statesAfterSteps(story);
  const machines = story.actors.filter(
    ({ kind, name }) => kind === 'machine' && labels(states.at(-1)!.get(name)).length > 0,
  );
  return machines.flatMap(({ name }) =>
    labels(states.at(-1)!.get(name))
      .map((label) => [
        machines.length === 1 && story.namesColumns !== true ? label : `${name} ${label}`,
        ...states.map((state) => {
          const cells = state.get(name)?.rows?.[label] ?? [];
          return cells.map(({ text, is }) => (is === 'lost' ? 'lost' : text)).join(' ') || '-';
        }),
      ])
      .filter(([label, ...texts]) => label === 'disk' || new Set(texts).size > 1),
  );
}

function labels(state: ActorState | undefined): string[] {
  return Object.keys(state?.rows ?? {});
}

export interface ClueLines {
  /** The file, the line and the function, with what it did if it broke a clause. */
  readonly place: readonly string[];
  /** The marked line, or what the function of a broken clause got. */
  readonly code: readonly string[];
  /** The mark below the line, with the claim, or the table of a broken clause. */
  readonly claim: readonly string[];
}

/** Prints a clue as a compiler prints an error. @param before the number of lines to show before the marked one */
export function clueLines(clue: Clue, width: number, before: number): ClueLines {
  if (clue.kind === 'clause') return clauseLines(clue, width);
  const { kind, claim, step, place, caller, excerpt } = clue;
  const inFunction = place.function === '' ? '' : `, in ${place.function}`;
  const where = `${kind === 'guess' ? 'A guess, which can be wrong: ' : ''}${place.file}:${place.line}${inFunction}`;
  const called = `${where}${caller?.function ? `, called by ${caller.function}` : ''}`;
  const said = `${claim}${step === undefined ? '' : ` (step ${step})`}`;
  const marked = place.line - (excerpt?.firstLine ?? 0);
  const lines = dedent((excerpt?.lines ?? []).slice(Math.max(0, marked - before), marked + 1));
  const gutter = (number: number | ''): string => `${String(number).padStart(NUMBER_WIDTH)} | `;
  const room = width - gutter('').length;
  const shown = lines.map((line) => (line.length > room ? `${line.slice(0, room - 1)}…` : line));
  const start = Math.max(0, Math.min(shown.at(-1)?.search(/\S/) ?? 0, room - said.length - 4));
  const carets = Math.max(3, Math.min((shown.at(-1)?.length ?? 0) - start, room - start - said.length - 1));
  const mark = `${shown.length === 0 ? '' : `${'^'.repeat(carets)} `}${said}`;
  return {
    place: called.length <= width ? [called] : wrapCell(where, width, 2),
    code: shown.map((line, i) => `${gutter(place.line - shown.length + 1 + i)}${line}`.trimEnd()),
    claim: wrapCell(mark, room - start, 2).map((line) => `${gutter('')}${' '.repeat(start)}${line}`),
  };
}

function clauseLines({ claim, place, given, comparison }: BrokenClause, width: number): ClueLines {
  const [what, where] = [claim.replaceAll('`', ''), `${place.file}:${place.line}`];
  const gap = width - what.length - where.length;
  return {
    // The path stays on one line, so that a terminal can link it.
    place: gap >= 2 ? [`${what}${' '.repeat(gap)}${where}`] : [...wrapCell(what, width, 2), where],
    code: given === '' ? [] : wrapCell(given.replaceAll('`', ''), width, Infinity),
    claim: comparison.length === 0 ? [] : comparisonLines(comparison, width),
  };
}
