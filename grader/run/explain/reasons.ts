import type { FailureKind } from './basic-first';
import { inOrderOfWork } from './order-of-work';

export interface FailureOfTest extends FailureKind {
  readonly message: string;
}

/**
 * Groups failures by their reason. Two failures have the same reason if they happened at the same place in the
 * solution, and their messages differ only in values such as a node, an entry or a key. Groups and their members are
 * sorted by `inOrderOfWork`, so the first failure of the first group is the one to fix first.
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

/** Returns the grouping key that failures with the same reason share. */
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

/**
 * Matches, in a failure message, the error code of a response that should have had no error. The code is `undefined` if
 * the response lacks its `error` field.
 */
const ERROR_IN_RESPONSE =
  /(?:found the error "?|RequestError: |\{ error: '|The last call to the engine failed: )([A-Z]\w+(?=: )|undefined)/;

/** All failures from one endless loop share a reason, whether or not the loop awaits events. */
const ENDLESS_LOOP = /The loop that begins at \S+ does not end/;

/** All failures from one leaked reader share a reason, whichever test detects it. */
const OPEN_READER = 'A reader was opened here and not closed:';

/** All failures from one misspelled name share a reason, wherever it is called. */
const MISSPELLED = /^Did you mean \w+ instead of \w+ /m;

/** All failures from a missing `await` share a reason, whatever the wrong result is. */
const EARLY_ANSWER = / before its write had completed\. /;

/** Matches the message about a malformed response: `get "a": expected a response with …, found …` */
const FORM_OF_RESPONSE = /: expected (a response .*?), found/;

/** Returns the reason for an invalid response. It is independent of the test that sent the request. */
function wrongResponse(message: string): string | undefined {
  const [, error] = ERROR_IN_RESPONSE.exec(message) ?? [];
  return error === undefined ? FORM_OF_RESPONSE.exec(message)?.[1] : `error ${error}`;
}

/**
 * Returns the place of a failure: its innermost frame. For an endless loop it is only the function, because the line is
 * arbitrary.
 */
function placeOf(property: string, message: string): string {
  const place = firstFrame(message) ?? '';
  if (property !== 'spinning') return place;
  return place.replace(/:\d+\)$/, '');
}

/**
 * Returns the first stack frame in a message, such as `rawGet (labs/lab1/raw-api.ts:33:5)`; `undefined` if it has no
 * stack.
 */
export function firstFrame(message: string): string | undefined {
  return /^\s+at (.*)$/m.exec(message)?.[1];
}

function withoutValues(text: string): string {
  return text.replace(/"[^"]*"/g, '"…"').replace(/\d+/g, '#');
}
