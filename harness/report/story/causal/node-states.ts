/** The boxes of a story: the condition of a node, and the fields and the keys of its disk that the steps change. */
import { isClientActor } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';
import { clipped } from '#harness/report/story/sentences';
import type { ActorState, Cell } from '#harness/story/story';

import { type Reaction, eventsIn } from './reactions';

const FIELDS_MAX = 2;
const KEYS_MAX = 2;
const TEXT_MAX = 48;

/** A write as the trace prints it: `put "x"={version: 2}`, `delete "x"`. */
const WRITE = /^\w+ ("(?:[^"\\]|\\.)*")(?:=(.*))?$/s;

/** @param past the events of the run up to the moment that is described */
export function stateOf(actor: string, past: readonly ReportEvent[], told: readonly Reaction[]): ActorState {
  const events = past.filter((event) => event.actor === actor);
  if (isClientActor(actor)) return { rows: { '': clientCells(events) } };
  const own = told.filter(({ node }) => node === actor);
  const fields = [...new Set(own.flatMap(({ changes }) => [...changes.keys()]))].slice(-FIELDS_MAX);
  const keys = [
    ...new Set(own.flatMap((each) => eventsIn(each, 'write').flatMap((write) => recordIn(write)[0] ?? []))),
  ];
  const last = events.findLast(({ kind }) => ['start', 'crash', 'pause', 'resume'].includes(kind));
  const description = events.findLast(({ kind }) => kind === 'description' || kind === 'crash');
  const cellsOf = (field: string): Cell[] => {
    const value = description?.kind === 'description' ? description.data[field] : undefined;
    return value === undefined ? [] : [{ text: clipped(String(value), TEXT_MAX) }];
  };
  const off = { crash: 'down', pause: 'paused' }[last?.kind as string];
  return {
    standing: off ?? (Number(last?.data['incarnation']) > 1 ? 'restarted' : ''),
    isOff: off !== undefined,
    rows: {
      ...Object.fromEntries(fields.map((field) => [field, cellsOf(field)])),
      ...(keys.length > 0 && { disk: keys.slice(-KEYS_MAX).flatMap((key) => diskCells(key, events)) }),
    },
  };
}

function clientCells(events: readonly ReportEvent[]): Cell[] {
  const last = events.findLast(({ kind }) => kind === 'invoke' || kind === 'return');
  if (last?.kind !== 'return') return last === undefined ? [] : [{ text: 'waits', is: 'pending' }];
  return [
    { text: last.data['outcome'] === 'answered' ? clipped(`got ${last.data['result']}`, TEXT_MAX) : 'no answer' },
  ];
}

function recordIn({ data }: ReportEvent): readonly (string | undefined)[] {
  return WRITE.exec(String(data['operations']))?.slice(1) ?? [];
}

/** The last write of a key, and whether it is durable. */
function diskCells(key: string, events: readonly ReportEvent[]): Cell[] {
  const start = events.findLastIndex((event) => event.kind === 'write' && recordIn(event)[0] === key);
  if (start < 0) return [{ text: clipped(`${key} = nothing`, TEXT_MAX) }];
  const write = events[start]!;
  const text = clipped(`${key} = ${recordIn(write)[1] ?? 'nothing'}`, TEXT_MAX);
  const end = events
    .slice(start)
    .find(({ kind, data }) => kind === 'crash' || (kind === 'written' && data['number'] === write.data['number']));
  if (end === undefined) return [{ text, is: 'pending', note: 'in flight' }];
  if (end.kind === 'written') return [{ text, is: 'safe' }];
  // The trace has only the number of writes that have survived a crash.
  return [end.data['inFlightSurvived'] === 0 ? { text, is: 'lost' } : { text, note: 'in flight at the crash' }];
}
