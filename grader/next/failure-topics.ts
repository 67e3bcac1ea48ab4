import type { TestFailure } from '#grader/run/results';

/** What the messages of failures say, and the topic that a group of hints names for it. */
const TOPICS: readonly (readonly [message: RegExp, topic: string])[] = [
  [/found the error undefined/, 'answers'],
  [/ was answered before its write had completed\. /, 'early answers'],
  // A request throws a TypeKVError, which it should answer.
  [
    /found that the request throws (?:it|the error)|was thrown, and nothing caught it\.[^]*\n\s+at (?:async )?raw[A-Z]/,
    'thrown errors',
  ],
  [/expected no open snapshots|expected that the reader is closed/, 'open readers'],
];

/** The code of an error that no test expected, in an answer or thrown. */
const UNEXPECTED = /(?:found the error "|RequestError: |INVALID_ARGUMENT: |^The error ")([A-Z]\w+): (.*)/;

/** The topics of a failure for `findSection`, the most exact first. */
export function topicsOf({ message, rule }: Pick<TestFailure, 'message' | 'rule'>): readonly string[] {
  const known = TOPICS.filter(([pattern]) => pattern.test(message)).map(([, topic]) => topic);
  const [, code = '', text = ''] = UNEXPECTED.exec(message) ?? [];
  // With the name of another family, an empty `cf` is not the cause.
  const isExplained =
    code !== '' && (code !== 'UnknownColumnFamily' || /^there is no column family \\?"\\?"/.test(text));
  return [...(isExplained ? [code] : []), ...known, rule];
}
