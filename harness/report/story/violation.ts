/** Words the last step of a story. */
import { printValue } from '#harness/checkers/compare';
import { type Comparison, differs } from '#harness/story/comparison';
import { SENTENCE_MAX } from '#harness/story/story';

import type { Telling } from './deeds';
import { type Reaction, namesKey, requestIn } from './reactions';
import { quotedRequest } from './sentences';
import { capitalized, clipped, quoted } from './wording';

/** A line of a message up to this length is only a heading of its details: `Found:`. */
const HEADING_MAX = 20;

/**
 * A message in one line. Its details are indented, and are left out unless a colon announces them. If they are too
 * long, the first difference of the comparison stands for them.
 */
export function withoutDetails(message: string, comparison: Comparison = []): string {
  const lines = message.split('\n');
  const start = lines.findIndex((line, i) => i > 0 && line.startsWith(' '));
  const head = start < 0 ? lines : lines.slice(0, start);
  const details = lines.slice(head.length).map((line) => line.trim());
  const told = (...parts: string[]): string => capitalized(clipped(parts.join(' '), 2 * SENTENCE_MAX));
  if (details.length === 0 || !head.at(-1)!.endsWith(':')) return told(...head);
  if (message.length <= SENTENCE_MAX) return told(...head, details.join('; '));
  if (head.length > 1 && head.at(-1)!.length <= HEADING_MAX && comparison.length === 0)
    return told(...head.slice(0, -1));
  const row = comparison.find(differs);
  const first = `${details[0]}${details.length > 1 ? `; and ${details.length - 1} more` : ''}`;
  return told(...head, row === undefined ? first : `${row.label}: expected ${row.expected}, found ${row.yours}.`);
}

export interface WrongAnswer {
  readonly say: string;
  /** The values that would have been right: `"1" or nothing`. */
  readonly expected: string;
  /** See `Story.summary`. */
  readonly summary: string | undefined;
}

/** `undefined` unless the check rejects the value that a request has read. */
export function wrongAnswerIn(telling: Telling): WrongAnswer | undefined {
  const { subject, focus } = telling;
  const [read, [values] = []] = [focus?.request, subject.comparison];
  if (subject.rejects !== 'answer' || read === undefined || values?.label !== '') return undefined;
  const [expected, yours] = [values.expected, values.yours].map((text) =>
    text === printValue(undefined) ? text : quoted(text),
  );
  const request = quotedRequest(read, subject);
  const write = expectedWrite(read, values.expected, telling);
  const hasCrashed = telling.told.some(({ cause, index }) => cause === 'crash' && index > (write?.index ?? 0));
  const when = hasCrashed ? 'After a crash' : 'Later';
  return {
    say: `${request} returns ${yours} instead of ${expected}.`,
    expected: values.expected,
    summary: write && `Your code acknowledged ${quotedRequest(write, subject)}. ${when}, ${request} returned ${yours}.`,
  };
}

/** The acknowledged write whose value a get should have returned, if the story has it. */
function expectedWrite(read: Reaction, expected: string, { told }: Telling): Reaction | undefined {
  const asked = requestIn(read);
  return told.findLast((each) => {
    const { verb, family, keys, value = printValue(undefined) } = requestIn(each);
    const isSame = family === asked.family && namesKey(asked, keys?.[0]) && value === expected;
    const isAcknowledged = each.end?.data.outcome === 'answered' && each.end.index < read.events[0]!.index;
    return asked.verb === 'get' && (verb === 'put' || verb === 'delete') && isSame && isAcknowledged;
  });
}
