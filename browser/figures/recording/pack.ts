import type { Frame, Press } from '#browser/figures/messages';
import type { Box } from '#browser/figures/scene';
import type { ReportEvent } from '#harness/report/report-data';

/** The recorded runs of a scene, small enough for a repository and a page. */
export interface Recording {
  /** Virtual milliseconds per second. */
  readonly speed: number;
  readonly runs: readonly PackedRun[];
  /** The dictionary of texts and boxes. Rows refer to its entries by index. */
  readonly words: readonly Word[];
}

export interface PackedRun {
  readonly label: string;
  /**
   * One row per event: the microseconds since the previous row, the index of its kind in `KINDS`, its actor, and its
   * data. A dictionary word is written as −1 − its index, to distinguish it from a number.
   */
  readonly rows: readonly Row[];
}

export type Row = readonly number[];
export type Word = string | Box;

/** The kinds of events that a picture shows, each with the data fields that it needs. */
const KINDS: readonly (readonly [kind: string, ...data: string[]])[] = [
  ['start'],
  ['crash'],
  ['status', 'role', 'term'],
  ['send', 'message', 'to', 'type', 'summary'],
  ['receive', 'message'],
  ['drop', 'message'],
  ['invoke', 'operation', 'what'],
  ['return', 'operation', 'result', 'outcome'],
];
/** Whether a reader sees this event. */
export function isShownKind(kind: string): boolean {
  return KINDS.some(([name]) => name === kind);
}

/**
 * The kind numbers of the rows that record boxes, button presses and texts. These are not trace events, so their
 * numbers follow the indexes of `KINDS`.
 */
const BOXES = KINDS.length;
const PRESS = BOXES + 1;
const TEXTS = BOXES + 2;

/** Compresses the runs of one scene with a shared dictionary. */
export class Packer {
  private readonly words = new Map<string, number>();

  pack(frames: readonly Frame[]): readonly Row[] {
    const rows: Row[] = [];
    const shown = new Map<string, string>();
    let last = 0;
    let texts = '';
    const add = (at: number, kind: number, ...data: readonly (Word | number)[]): void => {
      rows.push([at - last, kind, ...data.map((value) => (typeof value === 'number' ? value : this.numberOf(value)))]);
      last = at;
    };
    for (const { now, events, presses, boxes, tableTitle, outcome } of frames) {
      for (const { at, label, actor = '' } of presses) add(at, PRESS, actor, label);
      for (const { at, actor, kind, data } of events) {
        const number = KINDS.findIndex(([name]) => name === kind);
        if (number >= 0) add(at, number, actor, ...KINDS[number]!.slice(1).map((name) => valueOf(data[name])));
      }
      for (const [actor, its] of Object.entries(boxes)) {
        const text = JSON.stringify(its);
        if (shown.get(actor) !== text) add(now, BOXES, actor, ...its);
        shown.set(actor, text);
      }
      // The last frame always gets a row, so that the recording lasts as long as the run.
      if (texts !== tableTitle + outcome || now === frames.at(-1)!.now) add(now, TEXTS, tableTitle, outcome);
      texts = tableTitle + outcome;
    }
    return rows;
  }

  /** The dictionary of all runs that were packed. */
  get list(): readonly Word[] {
    return [...this.words.keys()].map((text) => JSON.parse(text) as Word);
  }

  private numberOf(word: Word): number {
    const text = JSON.stringify(word);
    const number = this.words.get(text) ?? this.words.size;
    this.words.set(text, number);
    return -1 - number;
  }
}

function valueOf(value: string | number | boolean = ''): string | number {
  return typeof value === 'number' && value >= 0 ? value : String(value);
}

/** Decodes the packed rows of a recorded run into frames, one for each point in time at which something happened. */
export function unpack(rows: readonly Row[], words: readonly Word[]): readonly Frame[] {
  const frames: Frame[] = [];
  let boxes: Frame['boxes'] = {};
  let texts = { tableTitle: '', outcome: '' };
  let now = 0;
  let [events, presses]: [ReportEvent[], Press[]] = [[], []];
  const close = (): void => {
    frames.push({ now, events, presses, boxes, ...texts, buttons: [] });
    [events, presses] = [[], []];
  };
  for (const [since, kind, ...numbers] of rows) {
    if (since! > 0) close();
    now += since!;
    const [who, ...data] = numbers.map((number) => (number < 0 ? words[-1 - number]! : number));
    const actor = who as string;
    if (kind === BOXES) boxes = { ...boxes, [actor]: data as Box[] };
    else if (kind === TEXTS) texts = { tableTitle: actor, outcome: data[0] as string };
    else if (kind === PRESS) presses.push({ at: now, button: '', actor: actor || undefined, label: data[0] as string });
    else {
      const [name, ...fields] = KINDS[kind!]!;
      events.push({
        at: now,
        actor,
        kind: name,
        data: Object.fromEntries(fields.map((field, i) => [field, data[i] as string | number])),
      });
    }
  }
  close();
  return frames;
}
