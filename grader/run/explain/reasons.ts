import type { FailureKind } from './basic-first';
import { inOrderOfWork } from './order-of-work';

export interface FailureOfTest extends FailureKind {
  readonly message: string;
}

/**
 * Groups failures by their reason: two are alike if they differ only in values, such as a node, an entry or a key, and
 * failed at the same place of the solution. The failures of a group, and the groups by their first failures, are in the
 * order in which to work on them; see `inOrderOfWork`. So the first failure of the first group is the one to work on
 * now.
 */
export function groupByReason<Failed>(
  failed: readonly Failed[],
  failureOf: (failed: Failed) => FailureOfTest,
): Failed[][] {
  const groups = new Map<string, Failed[]>();
  for (const each of inOrderOfWork(failed, failureOf)) {
    const key = reasonOf(failureOf(each));
    groups.set(key, [...(groups.get(key) ?? []), each]);
  }
  return [...groups.values()];
}

/** What failures with one reason have in common. */
export function reasonOf({ property, message }: Pick<FailureOfTest, 'property' | 'message'>): string {
  const [text] = message.split('\n', 1);
  if (EARLY_ANSWER.test(message)) return `early answer\n${firstFrame(message)}`;
  const [loop] = ENDLESS_LOOP.exec(message) ?? [];
  if (loop !== undefined) return loop;
  if (message.includes(OPEN_READER)) return OPEN_READER;
  const [misspelled] = MISSPELLED.exec(message) ?? [];
  if (misspelled !== undefined) return misspelled;
  return wrongResponse(message) ?? `${property}\n${withoutValues(text!)}\n${placeOf(property, message)}`;
}

/** The error in a response that should have none. `undefined` if the field is missing. */
const ERROR_IN_RESPONSE =
  /(?:found the error "?|RequestError: |\{ error: '|The last call to the engine failed: )([A-Z]\w+(?=: )|undefined)/;

/** A loop is one reason, whether it waits for events or not. */
const ENDLESS_LOOP = /The loop that begins at \S+ does not end/;

/** An open reader is one reason, in every test that notices it. */
const OPEN_READER = 'A reader was opened here and not closed:';

/** A misspelled name is one reason, wherever it is called. */
const MISSPELLED = /^Did you mean \w+ instead of \w+ /m;

/** Whatever the wrong result is, the missing `await` is its cause. */
const EARLY_ANSWER = / was answered before its write had completed\. /;

/** The form that every response must have: `get "a": expected a response with …, found …` */
const FORM_OF_RESPONSE = /: expected (a response .*?), found/;

/** If a response itself is wrong, it does not matter which test asked for it, and what this test is about. */
function wrongResponse(message: string): string | undefined {
  const [, error] = ERROR_IN_RESPONSE.exec(message) ?? [];
  return error === undefined ? FORM_OF_RESPONSE.exec(message)?.[1] : `error ${error}`;
}

/** The innermost frame. Of an endless loop the function: the stack names the line that the loop had reached. */
function placeOf(property: string, message: string): string {
  const place = firstFrame(message) ?? '';
  if (property !== 'spinning') return place;
  return place.replace(/:\d+\)$/, '');
}

/** `rawGet (labs/lab1/raw-api.ts:33:5)`; `undefined` if the message has no stack. */
export function firstFrame(message: string): string | undefined {
  return /^\s+at (.*)$/m.exec(message)?.[1];
}

function withoutValues(text: string): string {
  return text.replace(/"[^"]*"/g, '"…"').replace(/\d+/g, '#');
}
