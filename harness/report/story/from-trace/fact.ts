/**
 * Chooses the line of the solution to show with a story. A mark in correct code misleads, so there is one only if the
 * check names a write or a message, and if the run shows that the line behind it is the mistake.
 */
import type { Clue, Place } from '#harness/report/story/clue';
import { ofKind } from '#harness/trace/trace';
import type { LineFields } from '#harness/trace/vocabulary';

import { ownWrite } from './deeds';
import { type IndexedEvent, type Reaction, earlySend, eventsOfKind } from './reactions';
import type { FailedRun, Subject } from './subject';

/** What a line did. */
interface Mark {
  readonly event: IndexedEvent<'write' | 'attempt' | 'send'>;
  /** The line to show, if it is not the event's own. */
  readonly lines?: LineFields;
  readonly claim: string;
  readonly isGuess?: boolean;
}

const WITHOUT_SYNC = 'This line made the write without sync.';

/** @param steps the reaction of each step of the story */
export function findClue(run: FailedRun, subject: Subject, steps: readonly (Reaction | undefined)[]): Clue | undefined {
  const told = steps.filter((reaction) => reaction !== undefined);
  const mark = findMark(run, subject, told);
  if (mark === undefined) return undefined;
  const { line, by, callerLine, callerBy } = mark.lines ?? mark.event.data;
  if (line === undefined) return undefined;
  const step = steps.findIndex((reaction) => reaction?.events.some(({ index }) => index === mark.event.index)) + 1;
  return {
    kind: mark.isGuess === true ? 'guess' : 'fact',
    claim: mark.claim,
    ...(step > 0 && { step }),
    place: placeAt(line, by),
    ...(callerLine !== undefined && { caller: placeAt(callerLine, callerBy) }),
  };
}

function findMark(run: FailedRun, subject: Subject, told: readonly Reaction[]): Mark | undefined {
  const { rejects, actors } = subject;
  if (subject.level.tellsEarlySends) return sentBeforeCrash(told);
  if (rejects === 'answer' && run.property === 'durability') return lostWrite(subject, told);
  const events = run.events.map((event, index) => ({ ...event, index })).filter(({ actor }) => actors.includes(actor));
  if (rejects === 'write') return splitBatch(subject, events);
  return rejects === 'message' ? (neverSynced(events) ?? earlyMessage(events)) : undefined;
}

/** @param line `labs/lab1/raw-api.ts:41` */
function placeAt(line: string, name = ''): Place {
  const colon = line.lastIndexOf(':');
  return { file: line.slice(0, colon), line: Number(line.slice(colon + 1)), function: name };
}

/** The write of a request that was acknowledged without a sync, before a crash that has lost writes. */
function lostWrite(subject: Subject, told: readonly Reaction[]): Mark | undefined {
  const crash = told.findLastIndex(({ events: [first] }) => first?.kind === 'crash' && (first.data.lost ?? 0) > 0);
  const request = told.slice(0, Math.max(0, crash)).findLast((reaction) => ownWrite(reaction, subject) !== undefined);
  if (request === undefined || request.end?.data.outcome !== 'answered') return undefined;
  const isSynced = eventsOfKind(request, 'write').some(({ data }) => data.sync === true);
  return isSynced ? undefined : { event: ownWrite(request, subject)!, claim: WITHOUT_SYNC };
}

/** A message that was sent during a write that a crash has hit. Some protocols may do that, so it is a guess. */
function sentBeforeCrash(told: readonly Reaction[]): Mark | undefined {
  const hit = told.flatMap(({ cause, interrupted }) => (cause === 'crash' ? interrupted! : []));
  const [event] = told.flatMap((each) => (hit.includes(each) && earlySend(each)) || []);
  const { line, by, sentLine = line, sentBy = by, type } = event?.data ?? {};
  const claim = `This line sent the ${type} before the write was durable.`;
  return event && { event, lines: { line: sentLine, by: sentBy }, claim, isGuess: true };
}

/** A batch that lacks an entry, if the next write has it. Otherwise the code that fills the batch may be wrong. */
function splitBatch({ write, index }: Subject, events: readonly IndexedEvent[]): Mark | undefined {
  const [event, next] = ofKind(events, 'write').filter((each) => each.index >= write!);
  const hasEntry = next?.data.batch?.some(
    (each) => each.verb === 'put' && each.record === 'entry' && each.index === index,
  );
  if (hasEntry !== true) return undefined;
  return { event: event!, claim: `This line wrote only a part of the batch. Entry ${index} is in the next write.` };
}

/** The first write of Raft's state, if the solution has not synced any of its writes. */
function neverSynced(events: readonly IndexedEvent[]): Mark | undefined {
  const writes = ofKind(events, 'write').filter(({ data }) => data.line !== undefined);
  const event = writes.find(({ data }) =>
    data.batch?.some(({ verb, record }) => verb === 'put' && record === 'raft state'),
  );
  return event && writes.every(({ data }) => data.sync === false) ? { event, claim: WITHOUT_SYNC } : undefined;
}

/** A message that a function sends while its own synced write is in flight. */
function earlyMessage(events: readonly IndexedEvent[]): Mark | undefined {
  const event = ofKind(events, 'attempt').at(-1);
  if (event === undefined) return undefined;
  const last = events.findLast(({ kind, index }) => (kind === 'write' || kind === 'written') && index < event.index);
  const { sentLine: line, sentBy: by = '', type } = event.data;
  if (line === undefined || last?.kind !== 'write' || !last.data.sync || last.data.by !== by) return undefined;
  return { event, lines: { line, by }, claim: `This line sent the ${type} before the write was complete.` };
}
