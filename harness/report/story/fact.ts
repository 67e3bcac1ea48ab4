/**
 * Chooses the line of the solution to show with a story. A fact says only what the line did in the run. Whether that
 * was the mistake is for the reader to decide.
 */
import type { Clue, Place } from '#harness/story/clue';

import { type Episode, type IndexedEvent, eventsOfKind } from './episodes';
import type { FailedRun } from './failed-run';
import { chosenMessage, clipped, ownWrite } from './sentences';
import { type Subject, isField, namesKey } from './subject';
import type { Deed } from './topics';

const VALUE_MAX = 30;

/** What a line did. */
interface LineRecord {
  readonly event: IndexedEvent | undefined;
  readonly claim: string;
}

/**
 * @param steps the episode of each step of the story
 * @param all the episodes of the run
 */
export function findFact(
  run: FailedRun,
  subject: Subject,
  steps: readonly (Episode | undefined)[],
  all: readonly Episode[],
): Clue | undefined {
  const told = steps.filter((episode) => episode !== undefined).reverse();
  const [latest] = told;
  const records = [
    ...brokenInvariant(all),
    ...lostWrite(subject, told),
    ...(latest === undefined ? [] : subject.deeds.flatMap((deed) => recordsOfDeed(deed, latest, subject))),
    ...(latest === undefined ? [] : [calledFunction(latest)]),
    ...told.flatMap((episode) => subject.deeds.flatMap((deed) => recordsOfDeed(deed, episode, subject))),
  ];
  const found = records.find(({ event }) => event?.data['line'] !== undefined);
  return factInStack(run) ?? (found && clueFor(found, steps));
}

function clueFor({ event, claim }: LineRecord, steps: readonly (Episode | undefined)[]): Clue {
  const { line, by, callerLine, callerBy } = event!.data;
  const step = steps.findIndex((episode) => episode?.events.includes(event!)) + 1;
  return {
    kind: 'fact',
    claim,
    ...(step > 0 && { step }),
    place: placeAt(line, by),
    ...(callerLine !== undefined && { caller: placeAt(callerLine, callerBy) }),
  };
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

/** A stack frame of a solution. Messages show frames of given code only if they have none of the solution. */
const FRAME =
  /^\s+at (?:async )?(?:(?:\S*\.)?([^\s.]+)(?: \[as \w+\])? \()?((?!(?:.*[\\/])?(?:cluster|sql)[\\/]).+?\.ts:\d+)(?::\d+)?\)?$/;

/** The message of an exception, a missing `await`, a leaked reader or an endless loop has a stack. */
export function factInStack({ verdict, message }: Pick<FailedRun, 'verdict' | 'message'>): Clue | undefined {
  const lines = message.split('\n');
  const first = lines.findIndex((line) => FRAME.test(line));
  if (first < 0) return undefined;
  const [place, caller] = lines.slice(first, first + 2).map((line) => {
    const [, name = '', at] = FRAME.exec(line) ?? [];
    return at === undefined ? undefined : placeAt(at, name === '<anonymous>' ? '' : name);
  });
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

/** @param told the episodes of the story, the latest first */
function lostWrite(subject: Subject, told: readonly Episode[]): LineRecord[] {
  const crash = told.findIndex(({ cause, events }) => cause === 'crash' && Number(events[0]!.data['lost']) > 0);
  const write =
    crash < 0
      ? undefined
      : told
          .slice(crash)
          .map((episode) => ownWrite(episode, subject))
          .find(Boolean);
  return write?.data['sync'] === false ? [{ event: write, claim: 'This line made the write without sync.' }] : [];
}

function recordsOfDeed(deed: Deed, episode: Episode, subject: Subject): LineRecord[] {
  const { key, fields } = subject;
  const changes = eventsOfKind(episode, 'change');
  const fieldIn = ({ data }: IndexedEvent): string => String(data['field']);
  switch (deed) {
    case 'change':
      return fields.flatMap((field) => changed(changes.findLast((change) => isField(fieldIn(change), field))));
    case 'message': {
      const event = chosenMessage(episode, subject);
      return [{ event, claim: `This line sent the ${event?.data['type']}.` }];
    }
    case 'answer':
      return [
        { event: changes.findLast((change) => fieldIn(change) === 'answer'), claim: 'This line gave the answer.' },
      ];
    case 'write': {
      const operation = changes.findLast((change) =>
        key === undefined ? subject.verdict.includes(fieldIn(change)) : namesKey(fieldIn(change), key),
      );
      return [
        { event: operation, claim: `This line wrote \`${clipped(String(operation?.data['field']), VALUE_MAX)}\`.` },
        { event: ownWrite(episode, subject), claim: 'This line made the write.' },
      ];
    }
    case 'read': {
      const reads = eventsOfKind(episode, 'get', 'next');
      const event =
        reads.findLast(({ data }) => key !== undefined && namesKey(String(data['record']), key)) ?? reads.at(-1);
      return [{ event, claim: `This line read \`${clipped(String(event?.data['record']), VALUE_MAX)}\`.` }];
    }
  }
}

function changed(event: IndexedEvent | undefined): LineRecord[] {
  if (event === undefined) return [];
  return [
    { event, claim: `This line set ${event.data['field']} to \`${clipped(String(event.data['value']), VALUE_MAX)}\`.` },
  ];
}

function calledFunction({ cause, events }: Episode): LineRecord {
  return { event: cause === 'call' ? events[0] : undefined, claim: 'The test called this function.' };
}
