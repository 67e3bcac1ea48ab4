/** Tells a violation that is the answer to one request. The request and the violation are then one step. */
import { type Episode, endIndex, eventsOfKind, inputText } from './episodes';
import type { FailedRun } from './failed-run';
import { quoted, quotedRequest, withoutValueLabel } from './sentences';
import { LITERAL, type Subject } from './subject';
import type { Witness } from './witness';

export interface WrongAnswer {
  readonly say: string;
  /** The values that would have been right, if the message names them: `"1" or nothing`. */
  readonly expected?: string;
  /** See `Story.summary`. */
  readonly summary?: string | undefined;
}

const VALUE = `(?:${LITERAL.source}|nothing)`;
const EXPECTED = new RegExp(`\\b[Ee]xpected (${VALUE}(?: or ${VALUE})*)[,:]`);
const FOUND = new RegExp(`\\b(?:returned|found) (${VALUE})\\.`);

/** @returns `undefined` unless the message is about the culprit's request, and about the answer that it got */
export function wrongAnswerIn(run: FailedRun, subject: Subject, witness: Witness): WrongAnswer | undefined {
  const { culprit } = witness;
  const answer = culprit?.cause === 'request' ? eventsOfKind(culprit, 'return')[0]?.data : undefined;
  if (culprit === undefined || answer?.['outcome'] !== 'answered') return undefined;
  const [illegal] = run.illegalOperations;
  if (illegal?.actor === culprit.actor && illegal.operation === answer['operation']) return { say: subject.verdict };
  const [expected, found] = [EXPECTED, FOUND].map((pattern) => pattern.exec(run.message)?.[1]);
  const isNamed = run.message.replace(' default/', ' ').startsWith(inputText(culprit).replace(' default/', ' '));
  const got = withoutValueLabel(String(answer['result'])).replace(/^notFound$/, 'nothing');
  if (!isNamed || expected === undefined || found !== got) return undefined;
  const request = quotedRequest(culprit, subject);
  return {
    say: `${request} returns ${quotedValue(got)} instead of ${expected.replace(LITERAL, quotedValue)}.`,
    expected,
    summary: summaryOf(witness.episodes, subject, expected, `${request} returned ${quotedValue(got)}`),
  };
}

function quotedValue(value: string): string {
  return value === 'nothing' ? value : quoted(value);
}

/** Contrasts the answer with the acknowledged write that it should have shown, if the story has that write. */
function summaryOf(told: readonly Episode[], subject: Subject, expected: string, returned: string): string | undefined {
  const read = told.at(-1)!;
  const place = inputText(read).replace(/^get /, '');
  const wanted = expected === 'nothing' ? `delete ${place}` : `put ${place}=${expected}`;
  const write = told.findLast((each) => inputText(each) === wanted && endIndex(each) < read.events[0]!.index);
  if (write === undefined || eventsOfKind(write, 'return')[0]?.data['outcome'] !== 'answered') return undefined;
  const hasCrashed = told.slice(told.indexOf(write)).some(({ cause }) => cause === 'crash');
  const when = hasCrashed ? 'After a crash' : 'Later';
  return `Your code acknowledged ${quotedRequest(write, subject)}. ${when}, ${returned}.`;
}
