/**
 * Chooses the line of the solution to show with a story. A mark in correct code misleads, so there is one only if the
 * check names a write or a message, and if the run shows that the line behind it is the mistake.
 */
import type { Clue, Place } from '#harness/story/clue';

import { type Episode, type IndexedEvent, eventsOfKind } from './episodes';
import type { FailedRun } from './failed-run';
import { namesEntry, ownWrite } from './sentences';
import type { Subject } from './subject';

/** What a line did. */
interface Deed {
  readonly event: IndexedEvent;
  /** The line to show, if it is not the event's own. */
  readonly lines?: IndexedEvent['data'];
  readonly claim: string;
}

const WITHOUT_SYNC = 'This line made the write without sync.';

/** @param steps the episode of each step of the story */
export function findFact(run: FailedRun, subject: Subject, steps: readonly (Episode | undefined)[]): Clue | undefined {
  const deed = findDeed(
    run,
    subject,
    steps.filter((episode) => episode !== undefined),
  );
  if (deed === undefined) return undefined;
  const { line, by, callerLine, callerBy } = deed.lines ?? deed.event.data;
  if (line === undefined) return undefined;
  const step = steps.findIndex((episode) => episode?.events.some(({ index }) => index === deed.event.index)) + 1;
  return {
    kind: 'fact',
    claim: deed.claim,
    ...(step > 0 && { step }),
    place: placeAt(line, by),
    ...(callerLine !== undefined && { caller: placeAt(callerLine, callerBy) }),
  };
}

function findDeed(run: FailedRun, subject: Subject, told: readonly Episode[]): Deed | undefined {
  const { rejects, actors } = subject;
  if (rejects === 'answer' && run.property === 'durability') return lostWrite(subject, told);
  const events = run.events.map((event, index) => ({ ...event, index })).filter(({ actor }) => actors.includes(actor));
  if (rejects === 'write') return splitBatch(subject, events);
  return rejects === 'message' ? (neverSynced(events) ?? earlyMessage(events)) : undefined;
}

/** @param line `labs/lab1/raw-api.ts:41` */
export function placeAt(line: unknown, name: unknown): Place {
  const colon = String(line).lastIndexOf(':');
  return {
    file: String(line).slice(0, colon),
    line: Number(String(line).slice(colon + 1)),
    function: typeof name === 'string' ? name : '',
  };
}

/** The write of a request that was acknowledged without a sync, before a crash that has lost writes. */
function lostWrite(subject: Subject, told: readonly Episode[]): Deed | undefined {
  const crash = told.findLastIndex(({ cause, events }) => cause === 'crash' && Number(events[0]!.data['lost']) > 0);
  const request = told.slice(0, Math.max(0, crash)).findLast((episode) => ownWrite(episode, subject) !== undefined);
  if (request === undefined || eventsOfKind(request, 'return')[0]?.data['outcome'] !== 'answered') return undefined;
  const isSynced = eventsOfKind(request, 'write').some(({ data }) => data['sync'] === true);
  return isSynced ? undefined : { event: ownWrite(request, subject)!, claim: WITHOUT_SYNC };
}

/** A batch that lacks an entry, if the next write has it. Otherwise the code that fills the batch may be wrong. */
function splitBatch({ write, index }: Subject, events: readonly IndexedEvent[]): Deed | undefined {
  const [event, next] = events.filter((each) => each.kind === 'write' && each.index >= write!);
  if (next === undefined || !namesEntry(String(next.data['operations']), index)) return undefined;
  return { event: event!, claim: `This line wrote only a part of the batch. Entry ${index} is in the next write.` };
}

/** The first write of Raft's state, if the solution has not synced any of its writes. */
function neverSynced(events: readonly IndexedEvent[]): Deed | undefined {
  const writes = events.filter(({ kind, data }) => kind === 'write' && data['line'] !== undefined);
  const event = writes.find(({ data }) => String(data['operations']).includes('hard state'));
  return event && writes.every(({ data }) => data['sync'] === false) ? { event, claim: WITHOUT_SYNC } : undefined;
}

/** A message that a function sends while its own synced write is in flight. */
function earlyMessage(events: readonly IndexedEvent[]): Deed | undefined {
  const event = events.findLast(({ kind }) => kind === 'attempt');
  if (event === undefined) return undefined;
  const last = events.findLast(({ kind, index }) => (kind === 'write' || kind === 'written') && index < event.index);
  const { sentLine: line, sentBy: by = '', type } = event.data;
  if (line === undefined || last?.data['sync'] !== true || last.data['by'] !== by) return undefined;
  return { event, lines: { line, by }, claim: `This line sent the ${type} before the write was complete.` };
}
