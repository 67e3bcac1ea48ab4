/** Tells a violation that is the answer to one request. The request and the violation are then one step. */
import { printValue } from '#harness/checkers/compare';
import type { RequestFacts } from '#harness/trace/facts';

import { type Episode, answerIn, endIndex, namesKey, requestIn } from './episodes';
import { quoted, quotedRequest } from './sentences';
import type { Subject } from './subject';

/** A key or value, as `printBytes` prints it. A sentence shows it as code. */
const LITERAL = /(?:"(?:[^"\\]|\\.)*"|0x[\da-f]*)(?:… \(\d+ bytes\))?/g;

export interface WrongAnswer {
  readonly say: string;
  /** The values that would have been right: `"1" or nothing`. */
  readonly expected: string;
  /** See `Story.summary`. */
  readonly summary: string | undefined;
}

/**
 * @param told the episodes of the story
 * @returns `undefined` unless the check rejects the value that the last of them has read
 */
export function wrongAnswerIn(subject: Subject, told: readonly Episode[]): WrongAnswer | undefined {
  const [read, [values] = []] = [told.at(-1), subject.comparison];
  if (subject.rejects !== 'answer' || read?.cause !== 'request' || values?.label !== '') return undefined;
  const [expected, yours] = [values.expected, values.yours].map((text) =>
    text.replace(LITERAL, (each) => quoted(each)),
  );
  const request = quotedRequest(read, subject);
  return {
    say: `${request} returns ${yours} instead of ${expected}.`,
    expected: values.expected,
    summary: summaryOf(told, subject, values.expected, `${request} returned ${yours}`),
  };
}

/** Contrasts the answer with the acknowledged write that it should have shown, if the story has that write. */
function summaryOf(told: readonly Episode[], subject: Subject, expected: string, returned: string): string | undefined {
  const read = told.at(-1)!;
  const asked = requestIn(read);
  const isExpected = ({ verb, family, keys, value = printValue(undefined) }: RequestFacts): boolean =>
    (verb === 'put' || verb === 'delete') &&
    family === asked.family &&
    namesKey(asked, keys?.[0]) &&
    value === expected;
  const write = told.findLast((each) => isExpected(requestIn(each)) && endIndex(each) < read.events[0]!.index);
  if (asked.verb !== 'get' || write === undefined || answerIn(write)?.outcome !== 'answered') return undefined;
  const hasCrashed = told.slice(told.indexOf(write)).some(({ cause }) => cause === 'crash');
  const when = hasCrashed ? 'After a crash' : 'Later';
  return `Your code acknowledged ${quotedRequest(write, subject)}. ${when}, ${returned}.`;
}
