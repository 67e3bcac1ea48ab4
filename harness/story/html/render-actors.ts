import { type Actor, type ActorState, type Cell, type Story, statesAfterSteps } from '#harness/story/story';

import { classes, inline, spoken } from './markup';

/** The states of one actor: before the story, and after each step. */
type History = readonly ActorState[];

/**
 * The boxes of all clients or all machines after a step, side by side. What the step has changed is highlighted.
 * @param index the step, from 0
 */
export function renderActors(story: Story, kind: Actor['kind'], index: number): string {
  const states = statesAfterSteps(story);
  const actors = story.actors.filter((actor) => actor.kind === kind);
  const histories = actors.map(({ name, state }) => [state, ...states.map((all) => all.get(name)!)]);
  // All boxes have their rows in the same order, so that the reader can compare them.
  const labels = [...new Set(histories.flat().flatMap(({ rows }) => Object.keys(rows ?? {})))];
  const boxes = actors.map(({ name }, i) => renderActor(name, labels, histories[i]!, index));
  return boxes.length === 0 ? '' : `<div ${classes('actors', `${kind}s`)}>${boxes.join('')}</div>`;
}

function renderActor(name: string, allLabels: readonly string[], history: History, index: number): string {
  const labels = allLabels.filter((label) => history.some(({ rows }) => Object.hasOwn(rows ?? {}, label)));
  const head = withFixedSize(
    history,
    index,
    (state, before) => `<div class="story-head"><b>${inline(name)}</b> ${renderStanding(state, before)}</div>`,
  );
  const rows = labels.map((label) => {
    const shape = rowShape(history.map(({ rows: all }) => all?.[label] ?? []));
    return withFixedSize(history, index, (state, before) =>
      renderRow({ label, shape }, state.rows?.[label], before.rows?.[label]),
    );
  });
  return `<div ${classes('actor', history[index + 1]!.isOff && 'off')}>${head}${rows.join('')}</div>`;
}

/**
 * Draws a part of a box after one step. Boxes must not move between steps, but only the browser knows how texts wrap.
 * So the part lies on invisible copies from the other steps, and is always as large as the largest of them.
 */
function withFixedSize(
  history: History,
  index: number,
  render: (state: ActorState, before: ActorState) => string,
): string {
  const copies = new Set(history.slice(1).map((state) => render(state, state)));
  const invisible = copies.size === 1 ? [] : [...copies].map((copy) => `<div class="story-space">${copy}</div>`);
  return `<div class="story-part">${render(history[index + 1]!, history[index]!)}${invisible.join('')}</div>`;
}

function renderStanding({ standing, isOff }: ActorState, before: ActorState): string {
  if (!standing) return '';
  const isChanged = standing !== before.standing;
  return `<span ${classes('standing', isOff ? 'down' : isChanged && 'changed')}>${inline(standing)}</span>`;
}

interface Row {
  readonly label: string;
  /** A `brief` value is beside its label. A `single` cell fills its row. A `sequence` has narrow cells. */
  readonly shape: 'brief' | 'single' | 'sequence';
}

/** The maximum number of characters of a value that is beside its label. */
const BRIEF_MAX = 6;

/** @param contents the cells of a row in all steps */
function rowShape(contents: readonly (readonly Cell[])[]): Row['shape'] {
  if (contents.some((cells) => cells.length > 1)) return 'sequence';
  return contents.flat().every(({ text, note }) => text.length <= BRIEF_MAX && !note) ? 'brief' : 'single';
}

/** @param cells `undefined` if the story has not said yet what the row holds */
function renderRow({ label, shape }: Row, cells: readonly Cell[] | undefined, before: readonly Cell[] = []): string {
  if (cells === undefined) return '';
  const old = new Set(before.map(identity));
  const shown = cells.map((cell) => renderCell(cell, !old.has(identity(cell))));
  if (label === '') return `<div ${classes('cells', 'beliefs')}>${shown.join('')}</div>`;
  // A cell that is gone cannot be highlighted, so the label of its row is.
  const hasShrunk = cells.length < before.length;
  const content = shown.join('') || `<span ${classes('empty', hasShrunk && 'changed')}>empty</span>`;
  return `<div ${classes('row', shape)}><span ${classes('label', hasShrunk && 'changed')}>${inline(label)}</span> \
<div class="story-cells">${content}</div></div>`;
}

function identity({ text, note, is }: Cell): string {
  return JSON.stringify([text, note, is]);
}

const MEANINGS: Readonly<Record<NonNullable<Cell['is']>, string>> = {
  pending: 'not final',
  safe: 'safe',
  lost: 'lost',
  bad: 'wrong',
};

function renderCell({ text, note, is }: Cell, isChanged: boolean): string {
  const remarks = [...(is === undefined ? [] : [MEANINGS[is]]), ...(isChanged ? ['changed'] : [])];
  return `<span ${classes('cell', is, isChanged && 'changed')}><b>${inline(text)}</b>\
${note ? ` <small>${inline(note)}</small>` : ''}\
${remarks.length === 0 ? '' : spoken(` (${remarks.join(', ')})`)}</span> `;
}
