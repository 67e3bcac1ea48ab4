import { describeEvent } from '#harness/report/model/describe-event';
import { changesDisk } from '#harness/report/model/first-view';
import { lowerBound } from '#harness/report/model/interval-index';
import type { ReportEvent } from '#harness/report/report-data';
import { DISK_KINDS } from '#harness/trace/vocabulary';
import { syncsFiles } from '#harness/report/model/files';

import { fit, font, type Frame, GUTTER, inSight, opacityOf } from './frame';

/**
 * Draws tick marks above a lane's band: for the solution's log lines and, if they are shown, for disk and timer events.
 */
export function drawTicks(frame: Frame, times: readonly number[]): void {
  const { context, layout, palette, view, x } = frame;
  const { from, to } = view.window;
  for (let i = lowerBound(times, from); i < times.length && times[i]! <= to; i++) {
    const event = view.events[i]!;
    const lane = layout.byActor.get(event.actor);
    const mark = lane && markOf(event, view.showsDiskAt(i));
    const at = x(event.at);
    if (lane === undefined || mark === undefined || at < GUTTER) continue;
    context.globalAlpha = opacityOf(frame, i);
    context.fillStyle = palette.color(mark.color);
    context.fillRect(at - mark.width / 2, lane.bandTop - 3 - mark.height, mark.width, mark.height);
  }
  context.globalAlpha = 1;
}

/** A call of the test, or one between Raft and the code above it. */
function isCall({ kind, data }: ReportEvent): boolean {
  return kind === 'call' || (kind === 'raft' && data.call !== 'start' && data.call !== 'follow');
}

function isFault({ kind, data }: ReportEvent): boolean {
  return kind === 'fault' || (kind === 'file done' && data.error !== undefined);
}

function markOf(event: ReportEvent, disk: boolean): { color: string; width: number; height: number } | undefined {
  if (isCall(event)) return { color: 'ink', width: 3, height: 7 };
  if (event.kind === 'log' || event.kind === 'output') return { color: 'blue', width: 4, height: 4 };
  if (isFault(event)) return { color: 'red', width: 3, height: 9 };
  if (!disk) return undefined;
  if (event.kind === 'file' && syncsFiles(event.data)) return { color: 'slow', width: 1.5, height: 9 };
  if (event.kind === 'write') return { color: event.data.sync === true ? 'slow' : 'edge', width: 1.5, height: 9 };
  return DISK_KINDS.has(event.kind) || event.kind === 'timer' ? { color: 'edge', width: 1, height: 5 } : undefined;
}

/**
 * Draws text labels above the tick marks of events, where there is space. Labelled events are calls,
 * faults that act at one moment, and disk writes if they are shown.
 */
export function drawLabels(frame: Frame, times: readonly number[]): void {
  const { context, layout, palette, view, width, x } = frame;
  context.font = font(10.5);
  const indexes = labelledInView(frame, times);
  indexes.forEach((index, i) => {
    const event = view.events[index]!;
    const lane = layout.byActor.get(event.actor);
    const left = x(event.at);
    if (lane === undefined || left < GUTTER) return;
    const next = indexes.slice(i + 1).find((other) => view.events[other]!.actor === event.actor);
    const room = Math.min(width, next === undefined ? width : x(view.events[next]!.at)) - left - 10;
    const text = fit(context, event.kind === 'call' ? event.data.what : describeEvent(view.run, index), room);
    context.globalAlpha = opacityOf(frame, index);
    if (isFault(event)) {
      // Cover the messages behind the text.
      context.fillStyle = palette.color('card');
      context.fillRect(left + 2, lane.bandTop - 15, context.measureText(text).width + 4, 13);
    }
    context.fillStyle = palette.color(isFault(event) ? 'red' : 'soft');
    context.fillText(text, left + 4, lane.bandTop - 5);
  });
  context.globalAlpha = 1;
}

function labelledInView({ view }: Frame, times: readonly number[]): number[] {
  const { from, to } = view.window;
  const found: number[] = [];
  for (let i = lowerBound(times, from); i < times.length && times[i]! <= to; i++) {
    const event = view.events[i]!;
    if (isCall(event) || isFault(event) || (view.showsDiskAt(i) && changesDisk(view.run, i))) found.push(i);
  }
  return found;
}

/** The selected event: a line through all lanes, and a ring on its lane. */
export function drawSelection(frame: Frame): void {
  const { context, layout, palette, view, width, x } = frame;
  if (view.selected === undefined) return;
  const event = view.events[view.selected]!;
  const at = x(event.at);
  if (!inSight(frame, at, at)) return;
  context.fillStyle = palette.color('blue');
  context.fillRect(at - 0.75, layout.lanesTop, 1.5, layout.height - layout.lanesTop);
  const lane = layout.byActor.get(event.actor);
  if (lane !== undefined) {
    context.beginPath();
    context.arc(at, (lane.bandTop + lane.bandBottom) / 2, 6, 0, 2 * Math.PI);
    context.fillStyle = palette.color('card');
    context.fill();
    context.strokeStyle = palette.color('blue');
    context.lineWidth = 3;
    context.stroke();
  }
  context.font = font(11, 600);
  const text = view.place(event.at);
  const wide = context.measureText(text).width + 10;
  const left = Math.min(width - wide, Math.max(GUTTER, at - wide / 2));
  context.fillStyle = palette.color('blue');
  context.beginPath();
  context.roundRect(left, layout.height - 20, wide, 17, 4);
  context.fill();
  context.fillStyle = palette.color('card');
  context.fillText(text, left + 5, layout.height - 7.5);
}
