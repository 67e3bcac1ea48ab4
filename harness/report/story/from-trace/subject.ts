import type { FailureReport, ReportEvent } from '#harness/report/report-data';
import type { CheckSubject } from '#harness/verdict/subject';
import type { Failure } from '#harness/verdict/verdict';
import { ofKind } from '#harness/trace/trace';

import { type Level, chooseLevel } from './levels';
import { type Reaction, endIndex, eventsOfKind, requestIn } from './reactions';
import type { Topic, TopicName } from './topics';

/** What a story is derived from. The message is only displayed, as the last step. */
export type FailedRun = Pick<Failure, 'subject'> &
  Pick<FailureReport, 'verdict' | 'property' | 'message' | 'events' | 'faults' | 'illegalOperations' | 'anomaly'> & {
    /** The topic of the property, if it has one. */
    readonly topic: TopicName | undefined;
  };

/** What a violation is about: the subject of the failed check, completed with the topic of its property. */
export interface Subject extends Omit<Topic, 'level'>, Omit<CheckSubject, 'fields'> {
  /** Only those that take part in the run. */
  readonly actors: readonly string[];
  /** The position in the run of the write that the check rejects. */
  readonly write: number | undefined;
  /** The column family of all requests in the story, which it leaves out. Empty if they name none. */
  readonly family?: string | undefined;
  /** The fields of the run's states for which `progress` stands in `fields`. */
  readonly progressFields: ReadonlySet<string>;
  /** Whether the test calls the solution itself. */
  readonly isScripted: boolean;
  readonly level: Level;
}

/** @param all the reactions of the run, in which to look for the key if a check of transactions names none */
export function subjectIn(run: FailedRun, all: readonly Reaction[] = []): Subject {
  const { topic: name, subject = {}, events } = run;
  const [illegal] = run.illegalOperations;
  const { level, topic } = chooseLevel(events, name);
  const { region, rejects, call, fields = [] } = subject;
  const present = new Set(events.map(({ actor }) => actor));
  const called = ofKind(events, 'call', 'result').findLast(({ data }) => call !== undefined && data.name === call);
  // A fake peer is an actor that is named after its region.
  const named = [...(subject.actors ?? []), `region ${region}`, called?.actor ?? ''];
  const actors = named.filter((actor) => present.has(actor));
  const request = ofKind(events, 'invoke', 'call').findLast(
    ({ kind, actor, data }) =>
      rejects === 'answer' || (kind === 'invoke' && actor === illegal?.actor && data.operation === illegal.operation),
  );
  return {
    ...topic,
    ...subject,
    actors,
    level,
    // Nodes that start by themselves are called directly only for an inspection.
    isScripted: ofKind(events, 'call').length > 0 && ofKind(events, 'started').length === 0,
    key: subject.key ?? contestedKey(all, request) ?? request?.data.request?.keys?.[0],
    write: rejects === 'write' ? lastCompletedWrite(events, actors) : numberedWrite(events, subject),
    fields: [...new Set([...fields, ...topic.fields])],
    progressFields: new Set(ofKind(events, 'state').flatMap(({ data }) => data.progressFields ?? [])),
    ...(call !== undefined && { deeds: ['answer'] }),
    ...(rejects === 'write' && { deeds: ['write'] }),
  };
}

/**
 * The key to show if a check of transactions names none. Of the keys of the request that went wrong, it is the one that
 * another transaction has changed last.
 * @param rejected the request whose answer the check rejects. Default: the one that broke a clause, or the last one
 */
function contestedKey(all: readonly Reaction[], rejected: ReportEvent | undefined): string | undefined {
  const requests = all.filter((each) => requestIn(each).transaction !== undefined);
  // If a test calls the handlers itself, its story follows these calls, and needs no key.
  const ofClients = requests.filter(({ cause }) => cause === 'request');
  const broken = ofClients.find((each) => eventsOfKind(each, 'clause').length > 0) ?? ofClients.at(-1);
  const request =
    rejected === undefined ? broken : requests.find(({ events: [first] }) => first!.data === rejected.data);
  if (request === undefined) return undefined;
  const { transaction, keys = [] } = requestIn(request);
  const others = all.filter((each) => each.index < endIndex(request) && requestIn(each).transaction !== transaction);
  const records = others.flatMap((each) => eventsOfKind(each, 'write')).flatMap(({ data }) => data.batch ?? []);
  return records.flatMap((record) => record.keys ?? []).findLast((key) => keys.includes(key)) ?? keys[0];
}

function lastCompletedWrite(events: FailedRun['events'], actors: readonly string[]): number {
  const end = ofKind(events, 'written').findLast(({ actor }) => actors.includes(actor));
  return events.findLastIndex(
    ({ kind, actor, data }) => kind === 'write' && actor === end?.actor && data.number === end.data.number,
  );
}

function numberedWrite(events: FailedRun['events'], { writeNumber }: CheckSubject): number | undefined {
  if (writeNumber === undefined) return undefined;
  return events.findLastIndex(({ kind, data }) => kind === 'write' && data.number === writeNumber);
}

/** Whether a field of a `state` or `status` event is `field`. */
export function isField(name: string, field: string, { progressFields }: Subject): boolean {
  return field === 'progress' ? progressFields.has(name) : name === field;
}
