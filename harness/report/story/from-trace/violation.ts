/** Words the last step of a story. */
import { printValue } from '#harness/checkers/compare';
import { abridge, abridgeAfterFinding, withoutMiddle } from '#harness/report/abridge';
import { type Comparison, aroundDifference, differs } from '#harness/report/story/comparison';
import { SENTENCE_MAX } from '#harness/report/story/story';

import { type Reaction, namesKey, requestIn } from './reactions';
import { quotedRequest } from './sentences';
import type { Telling } from './telling';
import { capitalized, quoted } from './wording';

/** The number of lines that a message may take in a step. */
const MESSAGE_LINES = 4;

/** The first whole sentences of a message. The first difference of the comparison stands for the others. */
export function withoutDetails(message: string, comparison: Comparison = []): string {
  const start = (comparison.some(differs) ? abridge : abridgeAfterFinding)(message, MESSAGE_LINES);
  const row = start === message.trimEnd() ? undefined : comparison.map(aroundDifference).find(differs);
  const difference =
    row && `${row.label === '' ? 'Expected' : `At ${row.label}: expected`} ${row.expected}, found ${row.yours}.`;
  // The items of a list are indented.
  const lines = start
    .split('\n')
    .map((line, i, all) => line.trim() + (line.startsWith(' ') ? (all[i + 1]?.startsWith(' ') ? ';' : '.') : ''));
  return capitalized(withoutMiddle((difference ? [...lines, difference] : lines).join(' '), 3 * SENTENCE_MAX));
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
  const shown = aroundDifference(values);
  const [expected, yours] = [shown.expected, shown.yours].map((text) =>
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
