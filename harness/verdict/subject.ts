import type { Diagnosis } from './cause';

/**
 * What a failed check is about, as plain JSON. The story of a failure is derived from it, and never from the message.
 * It is not part of the trace, so it changes no trace hash.
 */
export interface CheckSubject {
  /** Named as in the report: `store 1`, `node 2`, `client 3`. */
  readonly actors?: readonly string[] | undefined;
  /**
   * The values in a check of `typekv/lab`; see `valuesIn`. `asked` is the argument with which the test has inspected a
   * node, or the key of the model. `yours` is missing if the check has found no answer.
   */
  readonly values?: Readonly<{ asked: readonly string[]; expected: readonly string[]; yours?: readonly string[] }>;
  /** The values that only one of the two sides has. Two long texts are cut around their first difference. */
  readonly difference?: Readonly<{ expected: readonly string[]; yours: readonly string[] }>;
  /** The virtual time at which a check of `typekv/lab` has last passed. */
  readonly acceptedAtMicros?: number | undefined;
  readonly region?: number | undefined;
  /** A client's key, as `printEnds` prints it. */
  readonly key?: string | undefined;
  /** The start timestamp of the transaction that went wrong, as `printTimestamp` prints it. */
  readonly transaction?: string | undefined;
  /** An index of the log. */
  readonly index?: number | undefined;
  /** The fields of the actors' state that are wrong, named as in the notes of the state: `commit`, `members`. */
  readonly fields?: readonly string[] | undefined;
  /** The `name` of the notes of an earlier call, such as the proposal that was not answered. */
  readonly call?: string | undefined;
  /** Other requests of clients that prove the violation. */
  readonly requests?: readonly { readonly actor: string; readonly operation: number }[] | undefined;
  /**
   * What the check rejects: the last `write` of the actors that has completed, the `message` that is being sent, or the
   * `answer` to their last request.
   */
  readonly rejects?: 'write' | 'message' | 'answer' | undefined;
  /**
   * The write that a scripted test rejects when it looks back on the writes of its last store, counted from 1. The
   * report ends with the call that has made this write.
   */
  readonly writeNumber?: number | undefined;
  readonly comparison?: readonly ComparedValues[] | undefined;
  /** The place in the literature that states the rule. Only reports show it. */
  readonly references?: string | undefined;
}

/** An expected value and the value that the check has found, both printed. `label` may be empty. */
export interface ComparedValues {
  readonly label: string;
  readonly expected: string;
  readonly yours: string;
}

/** Is called only if the check fails. It also returns what the check knows about the mistake and its harm. */
export type DescribeSubject = () => CheckSubject & Diagnosis;

/** The maximum length of a list in a subject, and of a text. A solution can return values of any size. */
export const SUBJECT_LIMITS = { items: 8, characters: 1_000 } as const;

/** The descriptions of the running calls of `withSubject`, the outermost first. */
const enclosing: DescribeSubject[] = [];

/** Runs checks that have a part of their subject in common. `run` must be synchronous. */
export function withSubject<Result>(describe: DescribeSubject, run: () => Result): Result {
  enclosing.push(describe);
  try {
    return run();
  } finally {
    enclosing.pop();
  }
}

/**
 * The subject of a check that fails now: its own fields, and those of the enclosing calls of `withSubject`. Never
 * throws, because an explanation must not change a verdict.
 */
export function currentSubject(own: DescribeSubject | undefined): Diagnosis & { readonly subject?: CheckSubject } {
  try {
    const described = [...enclosing, own].map((describe) => describe?.());
    const { cause, error, stack, unsafe, ...fields }: ReturnType<DescribeSubject> = Object.assign({}, ...described);
    const subject: unknown = JSON.parse(JSON.stringify(fields, withinLimits));
    const isKnown = isSubject(subject) && Object.keys(subject).length > 0;
    const diagnosis = { ...(cause && { cause }), ...(typeof error === 'string' && { error }), ...(stack && { stack }) };
    return { ...(isKnown && { subject }), ...diagnosis, ...(unsafe === true && { unsafe }) };
  } catch {
    // The solution has returned a value that cannot be printed.
    return {};
  }
}

function withinLimits(_: string, value: unknown): unknown {
  const { items, characters } = SUBJECT_LIMITS;
  if (Array.isArray(value)) return value.slice(0, items);
  return typeof value === 'string' && value.length > characters ? `${value.slice(0, characters - 1)}…` : value;
}

type Test = (value: unknown) => boolean;

const isText: Test = (value) => typeof value === 'string' && value.length <= SUBJECT_LIMITS.characters;

function listOf(isItem: Test): Test {
  return (value) => Array.isArray(value) && value.length <= SUBJECT_LIMITS.items && value.every((item) => isItem(item));
}

function objectWith(tests: Readonly<Record<string, Test>>): Test {
  return (value) =>
    typeof value === 'object' &&
    value !== null &&
    Object.keys(value).every((name) => Object.hasOwn(tests, name)) &&
    Object.entries(tests).every(([name, test]) => test((value as Record<string, unknown>)[name]));
}

function optional(test: Test): Test {
  return (value) => value === undefined || test(value);
}

const FIELDS: Readonly<Record<keyof CheckSubject, Test>> = {
  actors: optional(listOf(isText)),
  values: optional(objectWith({ asked: listOf(isText), expected: listOf(isText), yours: optional(listOf(isText)) })),
  difference: optional(objectWith({ expected: listOf(isText), yours: listOf(isText) })),
  acceptedAtMicros: optional(Number.isFinite),
  region: optional(Number.isSafeInteger),
  key: optional(isText),
  transaction: optional(isText),
  index: optional(Number.isSafeInteger),
  fields: optional(listOf(isText)),
  call: optional(isText),
  requests: optional(listOf(objectWith({ actor: isText, operation: Number.isSafeInteger }))),
  rejects: optional((value) => value === 'write' || value === 'message' || value === 'answer'),
  writeNumber: optional(Number.isSafeInteger),
  comparison: optional(listOf(objectWith({ label: isText, expected: isText, yours: isText }))),
  references: optional(isText),
};

export function isSubject(value: unknown): value is CheckSubject {
  return objectWith(FIELDS)(value);
}
