/** The boxes of a story: the condition of a node, and the fields and the keys of its disk that the steps change. */
import { isClientActor } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';
import { clipped } from '#harness/report/story/sentences';
import type { ActorState, Cell } from '#harness/story/story';
import { eventsOfKind, namesKey } from '#harness/report/story/episodes';
import { ofKind } from '#harness/trace/trace';

import type { Reaction } from './reactions';

const FIELDS_MAX = 2;
const KEYS_MAX = 2;
const TEXT_MAX = 48;

/** @param past the events of the run up to the moment that is described */
export function stateOf(actor: string, past: readonly ReportEvent[], told: readonly Reaction[]): ActorState {
  const events = past.filter((event) => event.actor === actor);
  if (isClientActor(actor)) return { rows: { '': clientCells(events) } };
  const own = told.filter(({ node }) => node === actor);
  const fields = [...new Set(own.flatMap(({ changes }) => [...changes.keys()]))].slice(-FIELDS_MAX);
  const written = own.flatMap((each) => eventsOfKind(each, 'write')).flatMap(({ data }) => data.batch ?? []);
  const keys = [...new Set(written.flatMap((operation) => operation.keys ?? []))];
  const last = events.findLast(({ kind }) => ['start', 'crash', 'pause', 'resume'].includes(kind));
  const description = events.findLast(({ kind }) => kind === 'description' || kind === 'crash');
  const cellsOf = (field: string): Cell[] => {
    const value = description?.kind === 'description' ? description.data[field] : undefined;
    return value === undefined ? [] : [{ text: clipped(String(value), TEXT_MAX) }];
  };
  const off = { crash: 'down', pause: 'paused' }[last?.kind as string];
  return {
    standing: off ?? (last?.kind === 'start' && (last.data.incarnation ?? 1) > 1 ? 'restarted' : ''),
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
  return [{ text: last.data.outcome === 'answered' ? clipped(`got ${last.data.result}`, TEXT_MAX) : 'no answer' }];
}

/** The last write of a key, and whether it is durable. */
function diskCells(key: string, events: readonly ReportEvent[]): Cell[] {
  const write = ofKind(events, 'write').findLast(({ data }) => namesKey(data.batch, key));
  const value = write?.data.batch?.findLast((operation) => namesKey(operation, key))?.value;
  const text = clipped(`${key} = ${value ?? 'nothing'}`, TEXT_MAX);
  if (write === undefined) return [{ text }];
  const end = ofKind(events.slice(events.indexOf(write)), 'crash', 'written').find(
    ({ kind, data }) => kind === 'crash' || data.number === write.data.number,
  );
  if (end === undefined) return [{ text, is: 'pending', note: 'in flight' }];
  if (end.kind === 'written') return [{ text, is: 'safe' }];
  // The trace has only the number of writes that have survived a crash.
  return [end.data.inFlightSurvived === 0 ? { text, is: 'lost' } : { text, note: 'in flight at the crash' }];
}
