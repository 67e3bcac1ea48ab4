import type { CauseKind, Diagnosis } from '#harness/verdict/cause';
import { columnFamilyIndex } from '#kit/column-family-index';
import { type TypeKVError, errorText } from '#kit/errors';

/** Maps the causes of failures to the topics by which groups of hints are labelled. */
const TOPICS = new Map<CauseKind, string>([
  ['malformed response', 'answers'],
  ['early answer', 'early answers'],
  ['missing await', 'early answers'],
  ['error not returned', 'thrown errors'],
  ['open reader', 'open readers'],
]);

/** Returns the topics of a failure for `findSection`, the most specific first. */
export function topicsOf({ rule, cause, stack = [] }: Diagnosis & { readonly rule: string }): readonly string[] {
  if (cause === undefined) return [rule];
  const { kind, name, error } = cause;
  const hasCode = kind === 'unexpected error' || kind === 'uncaught error';
  // The hint for `UnknownColumnFamily` is about an empty `cf` field, so it does not fit any other column family.
  const isExplained = hasCode && (name !== 'UnknownColumnFamily' || error === errorOfEmptyFamily());
  // A request handler must return a TypeKVError in its response.
  const leftHandler = kind === 'uncaught error' && stack.some(({ method }) => /^raw[A-Z]/.test(method));
  const topic = TOPICS.get(leftHandler ? 'error not returned' : kind);
  return [isExplained ? name : undefined, topic, rule].filter((each) => each !== undefined);
}

function errorOfEmptyFamily(): string | undefined {
  try {
    return void columnFamilyIndex('');
  } catch (error) {
    return errorText(error as TypeKVError);
  }
}
