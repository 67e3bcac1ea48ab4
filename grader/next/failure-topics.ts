import type { TestFailure } from '#grader/run/results';

/** Maps patterns in failure messages to the topics by which groups of hints are labelled. */
const TOPICS: readonly (readonly [message: RegExp, topic: string])[] = [
  [/found the error undefined/, 'answers'],
  [/ before its write had completed\. /, 'early answers'],
  // A request handler threw a TypeKVError instead of returning it in its response.
  [
    /found that the request throws (?:it|the error)|was thrown, and nothing caught it\.[^]*\n\s+at (?:async )?raw[A-Z]/,
    'thrown errors',
  ],
  [/expected no open snapshots|expected that the reader is closed/, 'open readers'],
];

/** Matches the code of an unexpected error, whether it was thrown or returned in a response. */
const UNEXPECTED = /(?:found the error "|RequestError: |INVALID_ARGUMENT: |^The error ")([A-Z]\w+): (.*)/;

/** Returns the topics of a failure for `findSection`, the most specific first. */
export function topicsOf({ message, rule }: Pick<TestFailure, 'message' | 'rule'>): readonly string[] {
  const known = TOPICS.filter(([pattern]) => pattern.test(message)).map(([, topic]) => topic);
  const [, code = '', text = ''] = UNEXPECTED.exec(message) ?? [];
  // The hint for `UnknownColumnFamily` is about an empty `cf` field, so it does not fit a message that names a
  // non-empty column family.
  const isExplained =
    code !== '' && (code !== 'UnknownColumnFamily' || /^there is no column family \\?"\\?"/.test(text));
  return [...(isExplained ? [code] : []), ...known, rule];
}
