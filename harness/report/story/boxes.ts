/** What the boxes of a step contain, and what has changed in them. The page and the still picture both draw this. */
import { type Actor, type ActorState, type Cell, type RegionState, type Story, statesAfterSteps } from './story';

/** In a `strip`, all steps are side by side and small. A `figure` shows one step at a time, and has more room. */
export type SceneSize = 'strip' | 'figure';

/** The box of an actor in one step. */
export interface Box {
  readonly name: string;
  readonly state: ActorState;
  /** The state that the step begins with. */
  readonly before: ActorState;
  /** The states after all steps. The box needs room for each of them, so that it never moves. */
  readonly all: readonly ActorState[];
}

/**
 * The boxes of all clients or all machines.
 * @param index the step, from 0
 */
export function boxesAt(story: Story, kind: Actor['kind'], index: number): Box[] {
  const states = statesAfterSteps(story);
  const previous = states[(story.steps[index]!.after ?? index) - 1];
  return story.actors
    .filter((actor) => actor.kind === kind)
    .map(({ name, state }) => {
      const all = states.map((ofStep) => ofStep.get(name)!);
      return { name, state: all[index]!, before: previous?.get(name) ?? state, all };
    });
}

export function isLeader({ standing = '', isOff }: ActorState): boolean {
  return !isOff && /^lead(?:er|s)\b/.test(standing);
}

export function isCutOff({ detail = '' }: ActorState): boolean {
  return detail.endsWith('cut off');
}

/** Whether a step has added or changed a cell. @param before the cells of the same row before the step */
export function isNew(cell: Cell, before: readonly Cell[] = []): boolean {
  const identity = ({ text, note, is, index }: Cell): string => JSON.stringify([text, note, is, index]);
  return !before.some((old) => identity(old) === identity(cell));
}

/** The labels of the rows of these boxes. All boxes have their rows in this order, so that they can be compared. */
export function rowLabels(boxes: readonly Box[]): string[] {
  return [...new Set(boxes.flatMap(({ all }) => all).flatMap(({ rows }) => Object.keys(rows ?? {})))];
}

/** The places for the cells of a row in a figure, from top to bottom. */
export interface Shelf {
  readonly slots: number;
  /** The index of the first slot, if the row is a log. */
  readonly firstIndex: number | undefined;
  readonly hasNotes: boolean;
}

/** A shelf has the room that the fullest step of any box needs. */
export function shelfOf(boxes: readonly Box[], label: string): Shelf {
  const contents = boxes.flatMap(({ all }) => all).map(({ rows }) => rows?.[label] ?? []);
  const indexes = contents.flat().flatMap(({ index }) => index ?? []);
  const hasNotes = contents.flat().some(({ note }) => note !== undefined);
  if (indexes.length === 0)
    return { slots: Math.max(1, ...contents.map(({ length }) => length)), firstIndex: undefined, hasNotes };
  return { slots: Math.max(...indexes) - Math.min(...indexes) + 1, firstIndex: Math.min(...indexes), hasNotes };
}

/** The cell in each slot of a shelf; `undefined` if the slot is empty. */
export function fillShelf({ slots, firstIndex }: Shelf, cells: readonly Cell[]): (Cell | undefined)[] {
  return Array.from({ length: slots }, (_, slot) =>
    firstIndex === undefined ? cells[slot] : cells.find(({ index }) => index === firstIndex + slot),
  );
}

/** The keys at which any region of any step begins, in order. They divide each store into bands of equal height. */
export function bandStarts(boxes: readonly Box[]): string[] {
  const regions = boxes.flatMap(({ all }) => all).flatMap((state) => state.regions ?? []);
  return regions.length === 0 ? [] : [...new Set(['', ...regions.flatMap(({ start, end }) => [start, end])])].sort();
}

/** The first band of a region, from 0, and the first band after it. */
export function bandsOf({ start, end }: RegionState, starts: readonly string[]): readonly [number, number] {
  return [starts.indexOf(start), end === '' ? starts.length : starts.indexOf(end)];
}

/** The lines of text of a region: its range in words, and its facts. */
export function regionFacts({ start, end, facts }: RegionState): Cell[] {
  if (start === '') return [{ text: end === '' ? 'all keys' : `keys before ${end}` }, ...facts];
  return [{ text: end === '' ? `keys from ${start}` : `keys ${start} to ${end}` }, ...facts];
}
