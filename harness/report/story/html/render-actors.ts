import {
  type Box,
  type SceneSize,
  type Shelf,
  bandStarts,
  bandsOf,
  fillShelf,
  isCutOff,
  isLeader,
  isNew,
  regionFacts,
  rowLabels,
  shelfOf,
} from '#harness/report/story/boxes';
import type { Actor, ActorState, Cell, RegionState } from '#harness/report/story/story';

import { classes, icon, inline, spoken } from './markup';

/** Draws a part of a box, and highlights what differs from `before`. */
type RenderPart = (state: ActorState, before: ActorState) => string;

/** The boxes of all clients or all machines after a step, side by side. What the step has changed is highlighted. */
export function renderActors(boxes: readonly Box[], kind: Actor['kind'], size: SceneSize): string {
  const starts = bandStarts(boxes);
  const drawn = boxes.map((box) => {
    const labels = rowLabels(boxes).filter((label) => box.all.some(({ rows }) => Object.hasOwn(rows ?? {}, label)));
    const parts: RenderPart[] = [
      (state, before) => renderHead(box.name, state, before),
      ...(starts.length === 0 ? [] : [regionsPart(starts)]),
      ...labels.map((label) => rowPart(label, size === 'figure' ? shelfOf(boxes, label) : rowShape(box, label))),
    ];
    const marks = [box.state.isOff && 'off', isLeader(box.state) && 'leader', isCutOff(box.state) && 'cut-off'];
    return `<div ${classes('actor', ...marks)}>${parts.map((part) => withFixedSize(box, part)).join('')}</div>`;
  });
  return boxes.length === 0 ? '' : `<div ${classes('actors', `${kind}s`)}>${drawn.join('')}</div>`;
}

/**
 * Draws a part of a box after one step. Boxes must not move between steps, but only the browser knows how texts wrap.
 * So the part lies on invisible copies from the other steps, and is always as large as the largest of them.
 */
function withFixedSize({ state, before, all }: Box, render: RenderPart): string {
  const copies = new Set(all.map((other) => render(other, other)));
  const invisible = copies.size === 1 ? [] : [...copies].map((copy) => `<div class="story-space">${copy}</div>`);
  return `<div class="story-part">${render(state, before)}${invisible.join('')}</div>`;
}

function renderHead(name: string, state: ActorState, before: ActorState): string {
  const { title, standing, detail, isOff } = state;
  const line = (kind: string, text: string | undefined, old: string | undefined, mark?: string | false): string =>
    text ? ` <span ${classes(kind, mark, text !== old && 'changed')}>${inline(text)}</span>` : '';
  return `<div class="story-head"><b>${inline(title || name)}</b>\
${line('standing', standing, before.standing, isOff ? 'down' : isLeader(state) && 'leads')}\
${line('detail', detail, before.detail)}</div>`;
}

/** In a strip, a `brief` value is beside its label, a `single` cell fills its row, a `sequence` has narrow cells. */
type RowShape = 'brief' | 'single' | 'sequence';

/** The maximum number of characters of a value that is beside its label. */
const BRIEF_MAX = 6;

function rowShape({ all }: Box, label: string): RowShape {
  const contents = all.map(({ rows }) => rows?.[label] ?? []);
  if (contents.some((cells) => cells.length > 1)) return 'sequence';
  return contents.flat().every(({ text, note }) => text.length <= BRIEF_MAX && !note) ? 'brief' : 'single';
}

function rowPart(label: string, shape: RowShape | Shelf): RenderPart {
  return ({ rows }, { rows: oldRows }) => {
    const [cells, before = []] = [rows?.[label], oldRows?.[label]];
    if (label === '') return cells === undefined ? '' : renderCells('beliefs', cells, before);
    if (typeof shape !== 'string') return renderShelf(label, shape, cells ?? [], before);
    // The story has not said yet what the row holds.
    if (cells === undefined) return '';
    // A cell that is gone cannot be highlighted, so the label of its row is.
    const hasShrunk = cells.length < before.length;
    const empty = `<div class="story-cells"><span ${classes('empty', hasShrunk && 'changed')}>empty</span></div>`;
    return `<div ${classes('row', shape)}><span ${classes('label', hasShrunk && 'changed')}>\
${shape === 'brief' ? '' : icon(label.split(' of ')[0]!)}${inline(label)}</span> \
${cells.length === 0 ? empty : renderCells(false, cells, before)}</div>`;
  };
}

function renderShelf(label: string, shelf: Shelf, cells: readonly Cell[], before: readonly Cell[]): string {
  const old = fillShelf(shelf, before);
  const slots = fillShelf(shelf, cells).map((cell, slot) => {
    const index = shelf.firstIndex === undefined ? '' : `<i aria-hidden="true">${shelf.firstIndex + slot}</i>`;
    const none = label === 'lock' && slot === 0 ? 'none' : '';
    const empty = `<span ${classes('empty', old[slot] && 'changed')}>${none}</span>`;
    return `<div class="story-slot">${index}${cell === undefined ? empty : renderCell(cell, before)}</div>`;
  });
  const kind = (label === 'lock' || label === 'versions') && label;
  return `<div ${classes('row', 'shelf', kind)}><span class="story-label">${icon(label)}${inline(label)}</span> \
<div class="story-slots">${slots.join('')}</div></div>`;
}

function regionsPart(starts: readonly string[]): RenderPart {
  return ({ regions = [] }, { regions: before = [] }) => {
    const drawn = regions.map((region) =>
      renderRegion(
        region,
        starts,
        before.find(({ name }) => name === region.name),
      ),
    );
    return `<div ${classes('ranges', `bands-${starts.length}`)}>${drawn.join('')}</div>`;
  };
}

function renderRegion(region: RegionState, starts: readonly string[], before: RegionState | undefined): string {
  const { name, tint, log = [], data = [] } = region;
  const [from, to] = bandsOf(region, starts);
  return `<div ${classes('region', `tint-${tint}`, `from-${from + 1}`, `to-${to + 1}`)}><b>${inline(name)}</b> \
${renderCells('facts', regionFacts(region), before && regionFacts(before))}\
${log.length === 0 ? '' : renderCells('entries', log, before?.log, '<small>log</small> ')}\
${data.length === 0 ? '' : renderCells('data', data, before?.data ?? data)}</div>`;
}

function renderCells(kind: string | false, cells: readonly Cell[], before?: readonly Cell[], label = ''): string {
  return `<div ${classes('cells', kind)}>${label}${cells.map((cell) => renderCell(cell, before)).join('')}</div>`;
}

const MEANINGS: Readonly<Record<NonNullable<Cell['is']>, string>> = {
  pending: 'not final',
  safe: 'safe',
  lost: 'lost',
  bad: 'wrong',
};

function renderCell(cell: Cell, before: readonly Cell[] | undefined): string {
  const { text, note, is, tint, isBlamed } = cell;
  const isChanged = isNew(cell, before);
  const remarks = [is && MEANINGS[is], isBlamed && 'the reason', isChanged && 'changed'].filter(Boolean);
  const marks = [is, tint !== undefined && `tint-${tint}`, isBlamed && 'blamed', isChanged && 'changed'];
  return `<span ${classes('cell', ...marks)}>\
<b>${inline(text)}</b>${note ? ` <small>${inline(note)}</small>` : ''}\
${remarks.length === 0 ? '' : spoken(` (${remarks.join(', ')})`)}</span> `;
}
