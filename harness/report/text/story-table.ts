import { withoutMiddle } from '#harness/report/abridge';
import { type ActorState, type Story, statesAfterSteps } from '#harness/report/story/story';
import { wrapCell } from '#harness/report/text/wrap';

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

/**
 * Prints the steps of a story. The state that changes stands beside them, if there is room.
 * @param numbers the steps to print, from 1. Default: all.
 */
export function storyTable(
  story: Story,
  width: number,
  numbers: readonly number[] = story.steps.map((_, i) => i + 1),
): StoryTable {
  const sentences = story.steps.map(({ say, isBroken }) => (isBroken === true ? say : withoutMiddle(say)));
  const told = numbers.flatMap((number) => (story.steps[number - 1]!.isBroken === true ? [] : sentences[number - 1]!));
  const linesAt = (room: number): number => told.flatMap((text) => wrapCell(text, room, Infinity)).length;
  const whole = width - NUMBER_WIDTH;
  let [room, cells] = [whole, ['', ...sentences].map(() => '')];
  for (const column of stateColumns(story, numbers).slice(0, COLUMNS_MAX)) {
    const own = Math.max(...column.map((text) => text.length));
    const left = room - own - GAP.length;
    if (left < whole / 2 || linesAt(left) > linesAt(whole) + LINES_FOR_COLUMNS) break;
    [room, cells] = [left, cells.map((text, i) => `${text}${GAP}${column[i]!.padEnd(own)}`)];
  }
  const beside = (line: string, state: string): string => `${line.padEnd(NUMBER_WIDTH + room)}${state}`.trimEnd();
  return {
    header: beside('', cells[0]!),
    steps: numbers.map((number) => {
      const [i, sentence] = [number - 1, sentences[number - 1]!];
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

/**
 * For each row of a machine whose cells differ between the shown steps: its title, and its text in each step. The state
 * of an innocent machine would mislead if it stood alone, so it only follows that of a blamed one.
 */
function stateColumns(story: Story, numbers: readonly number[]): string[][] {
  const states = statesAfterSteps(story);
  const machines = story.actors.filter(({ kind }) => kind === 'machine').map(({ name }) => name);
  const machineColumns = (name: string): string[][] => {
    const columns: string[][] = [];
    for (const label of labels(states.at(-1)!.get(name))) {
      const title = machines.length === 1 ? label : `${name} ${label}`;
      const texts = states.map((state) => rowText(state.get(name), label));
      const shownTexts = new Set(numbers.map((number) => texts[number - 1]));
      if (title === 'disk' || shownTexts.size > 1) columns.push([title, ...texts]);
    }
    return columns;
  };

  const { blamed = machines } = story;
  const blamedColumns = blamed.flatMap(machineColumns);
  if (blamedColumns.length === 0) return [];
  const innocent = machines.filter((name) => !blamed.includes(name));
  return [...blamedColumns, ...innocent.flatMap(machineColumns)];
}

function labels(state: ActorState | undefined): string[] {
  return Object.keys(state?.rows ?? {});
}

/** The cells of one row of a state, or `-` if the row is empty. */
function rowText(state: ActorState | undefined, label: string): string {
  const cells = state?.rows?.[label] ?? [];
  const texts = cells.map((cell) => (cell.is === 'lost' ? 'lost' : cell.text));
  return texts.join(' ') || '-';
}
