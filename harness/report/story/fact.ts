/**
 * Chooses the line of the solution to show with a story. A fact says only what the line did in the run. Whether that
 * was the mistake is for the reader to decide.
 */
import type { ReportEventData } from '#harness/report/report-data';
import type { Clue, Place } from '#harness/story/clue';
import { isGivenFile, parseStackFrame } from '#harness/trace/stack-frame';

import { type Episode, type IndexedEvent, eventsOfKind } from './episodes';
import type { FailedRun } from './failed-run';
import { clipped, ownWrite } from './sentences';
import { type Subject, isField, namesKey } from './subject';
import type { Deed } from './topics';

const VALUE_MAX = 30;
const RAN = 'This function ran. The cause may be in what it calls, or earlier.';

/** What a line did. */
interface LineRecord {
  readonly event: IndexedEvent | undefined;
  /** The line to show, if it is not the event's own. */
  readonly lines?: ReportEventData | undefined;
  readonly claim: string;
}

/**
 * Returns the most specific fact that the run has recorded: where an error was thrown, what broke an invariant, what
 * the function `lead` did, which line did what the property forbids, or else which function handled the last step.
 *
 * @param steps the episode of each step of the story
 * @param all the episodes of the run
 */
export function findFact(
  run: FailedRun,
  subject: Subject,
  steps: readonly (Episode | undefined)[],
  all: readonly Episode[],
  lead: Place | undefined,
): Clue | undefined {
  const told = steps.filter((episode) => episode !== undefined).reverse();
  const records = [
    ...brokenInvariant(all),
    unsyncedWrite(subject, told),
    ...(lead === undefined ? [] : deedOfFunction(lead, told)),
    namedFunction(subject, all),
    ...subject.deeds.flatMap((deed) => recordsOfDeed(deed, told, subject)),
    handler(told[0] ?? all.at(-1)),
  ];
  const found = records.find(({ event }) => event?.data['line'] !== undefined);
  return factInStack(run) ?? (found && clueFor(found, steps));
}

function clueFor({ event, lines = event!.data, claim }: LineRecord, steps: readonly (Episode | undefined)[]): Clue {
  const { line, by, callerLine, callerBy } = lines;
  const step = steps.findIndex((episode) => episode?.events.includes(event!) === true && isTold(event!, episode)) + 1;
  return {
    kind: 'fact',
    claim,
    ...(step > 0 && { step }),
    place: placeAt(line, by),
    ...(callerLine !== undefined && { caller: placeAt(callerLine, callerBy) }),
  };
}

/** The step of an episode without a cause tells only of its writes and messages. */
function isTold({ kind }: IndexedEvent, { cause }: Episode): boolean {
  return cause !== 'unprompted' || (kind !== 'get' && kind !== 'next');
}

/** @param line `labs/lab1/raw-api.ts:41` */
function placeAt(line: unknown, name: unknown): Place {
  const colon = String(line).lastIndexOf(':');
  return {
    file: String(line).slice(0, colon),
    line: Number(String(line).slice(colon + 1)),
    function: String(name ?? ''),
  };
}

/** The message of an exception, a missing `await`, a leaked reader or an endless loop has a stack. */
function factInStack({ verdict, message }: FailedRun): Clue | undefined {
  const lines = message.split('\n');
  const places = lines.map((text): Place | undefined => {
    const frame = parseStackFrame(text);
    if (frame?.file.endsWith('.ts') !== true) return undefined;
    return { file: frame.file, line: frame.line, function: frame.method === '<anonymous>' ? '' : frame.method };
  });
  const first = places.findIndex((place) => place !== undefined && !isGivenFile(place.file));
  if (first < 0) return undefined;
  const [place, caller] = places.slice(first);
  const isThrown = verdict === 'crash' && !lines[first - 1]?.endsWith(':');
  const claim = isThrown ? 'The error came from this line.' : 'This is the call that the message names.';
  return { kind: 'fact', claim, place: place!, ...(caller !== undefined && { caller }) };
}

/** The last change of the field that broke the first invariant. */
function brokenInvariant(all: readonly Episode[]): LineRecord[] {
  const events = all
    .flatMap((episode) => eventsOfKind(episode, 'broken', 'change'))
    .sort((left, right) => left.index - right.index);
  const broken = events.find(({ kind }) => kind === 'broken');
  if (broken === undefined) return [];
  const isCause = ({ kind, actor, index, data }: IndexedEvent): boolean =>
    kind === 'change' &&
    actor === broken.actor &&
    index < broken.index &&
    String(broken.data['field']).startsWith(String(data['field']));
  return changed(events.findLast(isCause));
}

/**
 * A write without sync that had to be durable: one that a crash has lost, or one of Raft's hard state.
 * @param told the episodes of the story, the latest first
 */
function unsyncedWrite(subject: Subject, told: readonly Episode[]): LineRecord {
  const crash = told.findIndex(({ cause, events }) => cause === 'crash' && Number(events[0]!.data['lost']) > 0);
  const lost = crash < 0 ? [] : told.slice(crash).flatMap((episode) => ownWrite(episode, subject) ?? []);
  const ofRaft = told
    .flatMap((episode) => eventsOfKind(episode, 'write'))
    .filter(({ data }) => subject.fields[0] === 'raftState' && String(data['operations']).includes('hard state'));
  const event = [...lost.slice(0, 1), ...ofRaft].find(({ data }) => data['sync'] === false);
  return { event, claim: 'This line made the write without sync.' };
}

/** @param told the episodes of the story, the latest first */
function recordsOfDeed(deed: Deed, told: readonly Episode[], subject: Subject): LineRecord[] {
  const { key, fields, about, actors } = subject;
  const latest = (
    kinds: readonly string[],
    matches: (data: IndexedEvent['data']) => boolean,
    among: readonly Episode[] = told.slice(0, 1),
  ): IndexedEvent | undefined =>
    among.map((episode) => eventsOfKind(episode, ...kinds).findLast(({ data }) => matches(data))).find(Boolean);
  switch (deed) {
    case 'change':
      return changed(latest(['change'], ({ field }) => isField(String(field), fields[0]!)));
    case 'message': {
      const isAbout = ({ type }: IndexedEvent['data']): boolean => about!.test(String(type));
      const event =
        latest(['send', 'attempt'], (data) => isAbout(data) && actors.includes(String(data['to'])), told) ??
        latest(['send', 'attempt'], isAbout, told);
      // In lab2b, the solution sends a message that Raft has created.
      const { sentLine: line, sentBy: by = '' } = event?.data ?? {};
      const lines = line !== undefined && fields[0] === 'raftState' ? { line, by } : undefined;
      return [{ event, lines, claim: `This line sent the ${event?.data['type']}.` }];
    }
    case 'answer':
      return [{ event: latest(['change'], ({ field }) => field === 'answer'), claim: 'This line gave an answer.' }];
    case 'write': {
      const matches = (field: string): boolean =>
        key === undefined ? about?.test(field) === true : namesKey(field, key);
      // Of the lock, the value and the write record of a key, prefer the one that the verdict is about.
      const isNamed = (field: string): boolean => subject.verdict.includes(field.split(' ', 2).join(' '));
      const operation =
        latest(['change'], ({ field }) => matches(String(field)) && isNamed(String(field))) ??
        latest(['change'], ({ field }) => matches(String(field)));
      const record = clipped(String(operation?.data['field']), VALUE_MAX);
      const write = told
        .slice(0, key === undefined ? 1 : undefined)
        .flatMap((episode) => ownWrite(episode, subject) ?? []);
      return [
        decided(operation, `wrote \`${record}\``, `store \`${record}\``),
        { event: write[0], claim: 'This line made the write.' },
      ];
    }
    case 'read': {
      const event =
        latest(['get', 'next'], ({ record }) => key !== undefined && namesKey(String(record), key)) ??
        latest(['get', 'next'], () => true);
      return event === undefined ? [] : [{ event, claim: `This line ${describeDeed(event)}.` }];
    }
  }
}

function changed(event: IndexedEvent | undefined): LineRecord[] {
  const effect = `set ${event?.data['field']} to \`${clipped(String(event?.data['value']), VALUE_MAX)}\``;
  return [decided(event, effect, effect)];
}

/**
 * The line that decided on a change. A function of another file, such as `commitTo` or `putLock`, does what it is told,
 * so then it is the line that called it.
 */
function decided(event: IndexedEvent | undefined, did: string, toDo: string): LineRecord {
  const { line, by, callerLine, callerBy = '' } = event?.data ?? {};
  if (callerLine === undefined || placeAt(callerLine, '').file === placeAt(line, '').file)
    return { event, claim: `This line ${did}.` };
  return { event, lines: { line: callerLine, by: callerBy }, claim: `This line had \`${by}\` ${toDo}.` };
}

/** The last thing that a function has done in the story, itself or through a function that it calls. */
function deedOfFunction({ file, function: name }: Place, told: readonly Episode[]): LineRecord[] {
  const isIn = (line: unknown, by: unknown): boolean => by === name && placeAt(line, by).file === file;
  const events = told.flatMap((episode) => episode.events.toReversed());
  const own = events.filter(({ data }) => isIn(data['line'], data['by']));
  const deed = own.find((event) => !isCall(event));
  const ordered = events.find(({ data }) => isIn(data['callerLine'], data['callerBy']));
  if (deed !== undefined) return [{ event: deed, claim: `This line ${describeDeed(deed)}.` }];
  if (ordered === undefined) return [{ event: own[0], claim: RAN }];
  const { by, callerLine } = ordered.data;
  const claim = `This line called \`${by}\`, which ${describeDeed(ordered)}.`;
  return [{ event: ordered, lines: { line: callerLine!, by: name }, claim }];
}

function describeDeed({ kind, data: { type, record, field, value } }: IndexedEvent): string {
  if (kind === 'send' || kind === 'attempt') return `sent the ${type}`;
  if (kind === 'get' || kind === 'next') return `read \`${clipped(String(record), VALUE_MAX)}\``;
  if (kind !== 'change') return 'made the write';
  if (field === 'answer') return 'gave an answer';
  return `set ${clipped(String(field), VALUE_MAX)} to \`${clipped(String(value), VALUE_MAX)}\``;
}

function isCall({ kind, data }: IndexedEvent): boolean {
  return kind === 'change' && data['field'] === 'call';
}

function callsIn(episode: Episode): IndexedEvent[] {
  return episode.events.filter(isCall);
}

/** The last call of a function that the verdict names: `expected entriesFrom(2, 7) to be …`. */
function namedFunction({ verdict }: Subject, all: readonly Episode[]): LineRecord {
  const names = new Set(verdict.match(/\b[a-z]+[A-Z]\w*|\b\w+(?=\()/g));
  const event = all
    .slice(-1)
    .flatMap(callsIn)
    .findLast(({ data }) => names.has(String(data['value'])));
  return { event, claim: 'The failed check called this function.' };
}

/** The function through which an episode entered the solution. The given code also calls others, such as checks. */
function handler(episode: Episode | undefined): LineRecord {
  const calls = episode === undefined ? [] : callsIn(episode);
  const first = episode?.events[0];
  const name = ({ data }: IndexedEvent): string => String(data['value']);
  const event =
    calls.find((call) => String(first!.data['what']).startsWith(name(call))) ??
    calls.findLast((call) => /^(handle|tick|apply|propose|raw|kv)/.test(name(call))) ??
    (episode?.cause === 'unprompted' ? calls.at(-1) : undefined);
  return { event, claim: RAN };
}
