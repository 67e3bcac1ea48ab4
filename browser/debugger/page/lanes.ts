import type { PendingEvent } from '#cli/debug/messages';
import { textWidth } from '#browser/debugger/page/text-width';
import { isClientActor } from '#harness/report/model/event-data';

/** The name of the diagram's lane for actions of the test script, which belong to no store or client. */
export const TEST_LANE = 'test';

const ROW = 27;
const LANE_MIN = 44;
const MARGIN = 8;
/** The height of the row with the step numbers, in pixels. */
const TOP = 22;
/** The limits for the extra height of a store's lane, which leaves room for the lines of messages. */
const EXTRA_MIN = 14;
const EXTRA_MAX = 80;
/** The gap between the line that marks the present and the pending events, in pixels. */
const GAP = 18;
/** The width of a timer that shares its row with another event, in pixels. */
const TIMER_WIDTH = 128;

/** The position of an actor's lane. All values are in pixels. */
export interface Lane {
  readonly actor: string;
  readonly top: number;
  readonly height: number;
}

export interface Place {
  readonly event: PendingEvent;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  /** Whether the event shares its row with another event. It is then drawn small, and shows only its time. */
  readonly isSmall: boolean;
}

export interface Geometry {
  readonly width: number;
  readonly height: number;
  /** The right edge of the actors' names. */
  readonly left: number;
  /** The x coordinate of the line between the past and the pending events. */
  readonly now: number;
  readonly lanes: readonly Lane[];
  /** The positions of the pending events, from top to bottom. */
  readonly places: readonly Place[];
}

/**
 * Arranges the events of a lane in rows. The timer is rarely selected, so it shares the row of the last other event.
 */
function rowsOf(events: readonly PendingEvent[], canShare: boolean): readonly (readonly PendingEvent[])[] {
  const timers = events.filter(({ kind }) => kind === 'timer');
  const others = events.filter(({ kind }) => kind !== 'timer');
  if (!canShare || others.length === 0) return events.map((event) => [event]);
  return [
    ...others.slice(0, -1).map((event) => [event]),
    [others.at(-1)!, ...timers.slice(0, 1)],
    ...timers.slice(1).map((timer) => [timer]),
  ];
}

/**
 * Lays out lanes and events in a picture of a given width. Lanes never shrink, so that the picture does not jump
 * between steps.
 */
export class Lanes {
  private readonly heights = new Map<string, number>();

  place(
    actors: readonly string[],
    pending: readonly PendingEvent[],
    { width, height }: { width: number; height: number },
  ): Geometry {
    const names = Math.min(Math.max(110, width / 5), 22 + Math.max(...actors.map((actor) => textWidth(actor) * 1.2)));
    const now = Math.round(names + (width - names) * (width < 600 ? 0.34 : 0.5));
    const space = width - now - GAP - 8;
    const rows = actors.map((actor) =>
      rowsOf(
        pending.filter((event) => laneOf(event) === actor),
        space > 2.5 * TIMER_WIDTH,
      ),
    );
    const lanes = this.lanes(
      actors,
      rows.map(({ length }) => length),
      height,
    );
    const places = lanes.flatMap(({ top }, i) =>
      rows[i]!.flatMap((row, y) =>
        row.map((event, x) => {
          const isSmall = x > 0;
          const wide = isSmall ? TIMER_WIDTH : space - (row.length - 1) * (TIMER_WIDTH + 4);
          const left = now + GAP + (isSmall ? space - TIMER_WIDTH : 0);
          return { event, left, top: top + MARGIN / 2 + 2 + y * ROW, width: wide, isSmall };
        }),
      ),
    );
    const last = lanes.at(-1)!;
    return { width, height: last.top + last.height + 4, left: names, now, lanes, places };
  }

  private lanes(actors: readonly string[], rows: readonly number[], available: number): readonly Lane[] {
    const heights = actors.map((actor, i) => {
      const min = actor === TEST_LANE ? ROW + MARGIN : LANE_MIN;
      const height = Math.max(min, rows[i]! * ROW + MARGIN, this.heights.get(actor) ?? 0);
      this.heights.set(actor, height);
      return height;
    });
    // Give the remaining height to the stores' lanes, because most messages are drawn between them.
    const stores = actors.filter(isStore).length;
    const left = available - TOP - 4 - heights.reduce((sum, height) => sum + height, 0);
    const more = Math.min(EXTRA_MAX, Math.max(EXTRA_MIN, Math.floor(left / Math.max(1, stores))));
    let top = TOP;
    return actors.map((actor, i) => {
      const lane = { actor, top, height: heights[i]! + (isStore(actor) ? more : 0) };
      top += lane.height;
      return lane;
    });
  }
}

export function laneOf({ kind, actor }: PendingEvent): string {
  return kind === 'test' ? TEST_LANE : actor;
}

function isStore(actor: string): boolean {
  return actor !== TEST_LANE && !isClientActor(actor);
}
