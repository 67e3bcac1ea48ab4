/**
 * Draws the step of a figure's question as an SVG file, for Markdown. A Git host shows such a file without a style
 * sheet of the page and without HTML, so this file lays out the same boxes and arrows as the page does.
 */
import {
  type Box,
  bandStarts,
  bandsOf,
  boxesAt,
  fillShelf,
  isCutOff,
  isLeader,
  isNew,
  regionFacts,
  rowLabels,
  shelfOf,
} from '#harness/report/story/boxes';
import { type Figure, stillStep } from '#harness/report/story/figure';
import { escapeMarkup } from '#harness/report/story/html/escape';
import { ICONS } from '#harness/report/story/html/markup';
import { TIPS } from '#harness/report/story/html/render-messages';
import { type Route, planRoutes } from '#harness/report/story/routes';
import type { Cell, RegionState, Step } from '#harness/report/story/story';
import { TOKENS } from '#harness/theme/tokens';

import { Drawing, type Frame, estimateWidth, wrap } from './drawing';

const WIDTH = 720;
const MARGIN = 22;
const BETWEEN = 16;
const PADDING = 10;
const LINE = 19;
const SLOT = { plain: 34, withNote: 44, between: 6 };

export function drawStill(figure: Figure): string {
  const index = stillStep(figure);
  const step = figure.steps[index]!;
  const [clients, machines] = [boxesAt(figure, 'client', index), boxesAt(figure, 'machine', index)];
  const width = Math.min(WIDTH - 2 * MARGIN, Math.max(380, 316 * Math.max(clients.length, machines.length)));
  const scene = { x: (WIDTH - width) / 2, width };
  const drawing = new Drawing();
  const top = drawBoxes(drawing, clients, { ...scene, y: MARGIN }, true);
  const gap = { ...scene, y: top, height: clients.length === 0 ? 70 : 108 };
  const bottom = drawBoxes(drawing, machines, { ...scene, y: top + gap.height }, false) + MARGIN;
  drawGap(drawing, step, planRoutes(figure.actors, step.messages ?? [], 'figure'), gap);
  const height = drawSentence(drawing, index + 1, step.say, bottom);
  const frame = new Drawing();
  frame.rectangle(
    { x: 0.5, y: 0.5, width: WIDTH - 1, height: height - 1 },
    { fill: 'card', stroke: 'line', radius: 14 },
  );
  frame.add(`<path d="M1 ${bottom}V14.5Q1 1 14.5 1H${WIDTH - 14.5}Q${WIDTH - 1} 1 ${WIDTH - 1} 14.5V${bottom}z" \
style="fill:var(--stage)"/>`);
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" \
viewBox="0 0 ${WIDTH} ${height}" role="img"><title>${escapeMarkup(figure.title)}</title>
<style>${TOKENS}</style>\n${frame.markup}${drawing.markup}</svg>\n`;
}

/** @returns the y below the boxes */
function drawBoxes(drawing: Drawing, boxes: readonly Box[], row: Omit<Frame, 'height'>, areClients: boolean): number {
  const column = row.width / boxes.length;
  const width = Math.min(column - BETWEEN, areClients ? 210 : Infinity);
  const contents = boxes.map((box, i) => {
    const x = row.x + (i + 0.5) * column - width / 2;
    const content = new Drawing();
    const inner = { x: x + PADDING, y: row.y + PADDING, width: width - 2 * PADDING };
    const afterHead = drawHead(content, box, boxes, inner, areClients || boxes.length > 3);
    const afterRegions = drawRegions(content, box, boxes, { ...inner, y: afterHead });
    return { box, x, content, bottom: drawRows(content, box, boxes, { ...inner, y: afterRegions }) + PADDING };
  });
  const bottom = Math.max(row.y, ...contents.map((each) => each.bottom));
  for (const { box, x, content } of contents) {
    const { isOff } = box.state;
    const outline = isOff ? { stroke: 'red', isDashed: true } : { fill: 'card', stroke: 'edge' };
    const look = {
      ...outline,
      ...(isLeader(box.state) && { stroke: 'ink', strokeWidth: 2.5 }),
      ...(isCutOff(box.state) && { stroke: 'red', isDashed: true }),
    };
    drawing.rectangle({ x, y: row.y, width, height: bottom - row.y }, { ...look, radius: areClients ? 22 : 10 });
    drawing.add(content.markup);
  }
  return bottom;
}

type Place = Omit<Frame, 'height'>;

function drawHead(drawing: Drawing, box: Box, all: readonly Box[], { x, y, width }: Place, isCentred: boolean): number {
  const { title, standing, detail, isOff } = box.state;
  const isStacked =
    isCentred || all.some(({ name, state }) => estimateWidth(`${name}${state.standing ?? ''}`, 16) > width);
  const place = isStacked ? { x: x + width / 2, anchor: 'middle' as const } : { x };
  drawing.text(title || box.name, { ...place, y: y + 10, size: 16, isBold: true });
  if (isStacked && all.some(({ state }) => state.standing)) y += 22;
  if (standing) {
    const badge = isOff ? 'red' : isLeader(box.state) ? 'ink' : undefined;
    const middle = isStacked ? place.x : x + width - estimateWidth(standing, 13) / 2 - 7;
    const changed = standing === box.before.standing ? undefined : 'yellow-soft';
    drawing.pill(
      standing,
      { x: middle, y: y + 10, size: 13, color: badge ? 'on' : 'soft', isBold: badge !== undefined },
      badge ?? changed,
    );
  }
  if (all.some(({ state }) => state.detail)) y += 21;
  if (detail) drawing.text(detail, { ...place, y: y + 10, size: 13, color: isCutOff(box.state) ? 'red' : 'soft' });
  return y + 21;
}

function drawRows(drawing: Drawing, box: Box, all: readonly Box[], { x, y, width }: Place): number {
  for (const label of rowLabels(all)) {
    const [cells, before] = [box.state.rows?.[label], box.before.rows?.[label]];
    if (cells === undefined) continue;
    if (label === '') {
      for (const cell of cells) {
        const color = cell.is === 'safe' ? 'green' : cell.is === 'bad' || cell.is === 'lost' ? 'red' : 'ink';
        const look = { x: x + width / 2, y: y + 13, size: 14, color, isBold: color !== 'ink', room: width };
        drawing.pill(cell.text, look, isNew(cell, before) ? 'yellow-soft' : undefined);
        y += 23;
      }
      continue;
    }
    const icon = ICONS.get(label);
    if (icon !== undefined) drawing.path(icon, 'soft', `translate(${x} ${y + 7}) scale(.85)`);
    drawing.text(label, { x: x + (icon === undefined ? 0 : 19), y: y + 14, size: 13, color: 'soft', room: width });
    const shelf = shelfOf(all, label);
    const height = shelf.hasNotes && label !== 'lock' ? SLOT.withNote : SLOT.plain;
    y += 21;
    for (const [slot, cell] of fillShelf(shelf, cells).entries()) {
      const frame = { x, y: y + SLOT.between, width, height };
      if (cell === undefined) drawing.rectangle(frame, { fill: 'stage' });
      else drawCell(drawing, cell, frame, { isChanged: isNew(cell, before), isLock: label === 'lock' });
      const middle = { y: frame.y + height / 2, size: 12, color: 'soft' };
      if (cell === undefined && label === 'lock')
        drawing.text('none', { ...middle, x: x + width / 2, anchor: 'middle' });
      if (shelf.firstIndex !== undefined && box === all[0])
        drawing.text(`${shelf.firstIndex + slot}`, { ...middle, x: x - PADDING - 7, anchor: 'end', isCode: true });
      y += SLOT.between + height;
    }
  }
  return y;
}

interface CellMarks {
  readonly isChanged: boolean;
  readonly isLock?: boolean;
}

function drawCell(drawing: Drawing, cell: Cell, frame: Frame, marks: CellMarks): void {
  const { text, note, is, isBlamed } = cell;
  // A change is yellow, but it must not hide that a value is lost or bad.
  const isYellow = marks.isChanged && colorOfMeaning(cell) !== 'red';
  const { fill, stroke, color } = cellColors(cell, { isYellow, isLock: marks.isLock === true });
  const isPending = is === 'pending';
  const isThick = isBlamed || (isYellow && !isPending);
  drawing.rectangle(frame, { fill, stroke, strokeWidth: isThick ? 3 : 1.5, isDashed: isPending });

  const middle = frame.y + frame.height / 2;
  const look = { x: frame.x + frame.width / 2, anchor: 'middle' as const, color, room: frame.width - 6 };
  const valueLook = { ...look, size: frame.height < SLOT.plain ? 12.5 : 15, isBold: true, isCode: !marks.isLock };
  if (note === undefined) {
    drawing.text(text, { ...valueLook, y: middle });
  } else if (frame.height < SLOT.withNote) {
    drawing.text(`${text}, ${note}`, { ...valueLook, y: middle });
  } else {
    drawing.text(text, { ...valueLook, y: middle - 8 });
    drawing.text(note, { ...look, y: middle + 10, size: 12.5 });
  }
}

/** The colours of a cell's background, outline and text. A later rule overrides an earlier one. */
function cellColors(
  cell: Cell,
  { isYellow, isLock }: Record<'isYellow' | 'isLock', boolean>,
): Record<'fill' | 'stroke' | 'color', string> {
  const meaning = colorOfMeaning(cell);
  let colors = { fill: isYellow ? 'yellow-soft' : 'card', stroke: 'edge', color: 'ink' };
  if (meaning !== undefined) colors = { fill: `${meaning}-soft`, stroke: meaning, color: meaning };
  if (isLock) colors = { fill: 'ink', stroke: 'ink', color: 'on' };
  if (isYellow) colors.stroke = 'yellow';
  if (cell.isBlamed) colors.stroke = 'blue';
  return colors;
}

function colorOfMeaning({ is, tint }: Cell): string | undefined {
  if (is === 'lost' || is === 'bad') return 'red';
  if (tint) return `tint-${tint}`;
  if (is === 'safe') return 'green';
  return undefined;
}

function drawRegions(drawing: Drawing, box: Box, all: readonly Box[], place: Place): number {
  const starts = bandStarts(all);
  if (starts.length === 0) return place.y;
  const needed = (region: RegionState): number => {
    const [from, to] = bandsOf(region, starts);
    const data = (region.data?.length ?? 0) * 32;
    return (drawRegion(new Drawing(), region, undefined, { ...place, y: 0, height: 0 }) + data + 10) / (to - from);
  };
  const band = Math.ceil(Math.max(40, ...all.flatMap(({ state }) => (state.regions ?? []).map(needed))));
  for (const region of box.state.regions ?? []) {
    const [from, to] = bandsOf(region, starts);
    const frame = { ...place, y: place.y + 8 + from * band, height: (to - from) * band - 4 };
    drawRegion(
      drawing,
      region,
      box.before.regions?.find(({ name }) => name === region.name),
      frame,
    );
  }
  return place.y + 4 + starts.length * band;
}

/** @returns the y below the region's log */
function drawRegion(drawing: Drawing, region: RegionState, before: RegionState | undefined, frame: Frame): number {
  const { name, log = [], data = [] } = region;
  const color = `tint-${region.tint}`;
  const [left, width] = [frame.x + 8, frame.width - 16];
  drawing.rectangle(frame, { fill: `${color}-soft`, stroke: color });
  drawing.text(name, { x: left, y: frame.y + 16, size: 15, isBold: true, color });
  let [x, y] = [left + 26, frame.y + 16];
  for (const { text } of regionFacts(region))
    drawing.text(text, { x: left, y: (y += LINE), size: 13, color, room: width });
  y += 14;
  if (log.length > 0) drawing.text('log', { x: left, y: y + 12, size: 13, color });
  for (const cell of log) {
    const cellWidth = Math.min(width, estimateWidth(cell.text, 12.5, true) + 12);
    if (x + cellWidth > left + width) [x, y] = [left, y + 28];
    drawCell(drawing, cell, { x, y, width: cellWidth, height: 24 }, { isChanged: isNew(cell, before?.log) });
    x += cellWidth + 5;
  }
  for (const [i, cell] of data.entries()) {
    const slot = { x: left, y: frame.y + frame.height - 4 - (data.length - i) * 32, width, height: 28 };
    drawCell(drawing, cell, slot, { isChanged: isNew(cell, before?.data ?? data) });
  }
  return y + (log.length > 0 ? 28 : 0);
}

function drawGap(drawing: Drawing, { fault }: Step, routes: readonly Route[], gap: Frame): void {
  const lanes = routes.length + (fault === undefined ? 0 : 1);
  const laneY = (lane: number): number => gap.y + gap.height / 2 + (lane - (lanes - 1) / 2) * (lanes > 2 ? 28 : 34) - 4;
  const at = (percent: number): number => Math.round(gap.x + (gap.width * percent) / 100);
  const labels = new Drawing();
  for (const [i, { wires, is, label, x }] of routes.entries()) {
    const [y, color] = [laneY(lanes - routes.length + i), is === undefined ? 'blue' : is === 'ok' ? 'green' : 'red'];
    for (const wire of wires) {
      const [from, to] = wire.map((end) => ({ x: at(end.x), y: gap.y + (end.isAbove ? 0 : gap.height) })) as [
        Point,
        Point,
      ];
      drawing.path(wirePath(from, to, y), color, '', is === 'lost');
      drawing.add(`<circle cx="${from.x}" cy="${from.y}" r="3.5" style="fill:var(--${color})"/>`);
      drawing.path(
        is === 'lost' ? TIPS.lost : TIPS.arrived,
        color,
        `translate(${to.x} ${to.y}) scale(1 ${Math.sign(y - to.y)})`,
      );
    }
    const half = estimateWidth(label, 13, true) / 2 + 14;
    const middle = Math.min(WIDTH - half, Math.max(half, at(x)));
    labels.pill(label, { x: middle, y, size: 13, color: 'on', isBold: true, isCode: true }, color, 26);
  }
  if (fault !== undefined)
    labels.pill(fault, { x: at(50), y: laneY(0), size: 14, color: 'red', isBold: true }, 'stage');
  drawing.add(labels.markup);
}

type Point = Pick<Frame, 'x' | 'y'>;

/** From the sender to the lane at `y`, along it, and to the receiver, with round corners. */
function wirePath(from: Point, to: Point, y: number): string {
  const radius = Math.min(8, Math.abs(to.x - from.x) / 2);
  const across = Math.sign(to.x - from.x) * radius;
  const near = (end: Point): number => y + Math.sign(end.y - y) * radius;
  return `M${from.x} ${from.y}V${near(from)}Q${from.x} ${y} ${from.x + across} ${y}\
H${to.x - across}Q${to.x} ${y} ${to.x} ${near(to)}V${to.y + Math.sign(y - to.y) * 2}`;
}

/** @returns the y below the sentence */
function drawSentence(drawing: Drawing, number: number, say: string, top: number): number {
  const lines = wrap(say.replaceAll('`', ''), 17, WIDTH - 90);
  drawing.rectangle({ x: 20, y: top + 16, width: 24, height: 24 }, { fill: 'ink', radius: 12 });
  drawing.text(`${number}`, { x: 32, y: top + 28, size: 13, isBold: true, color: 'on', anchor: 'middle' });
  for (const [i, line] of lines.entries()) drawing.text(line, { x: 54, y: top + 28 + i * 24, size: 17 });
  return top + 32 + lines.length * 24;
}
