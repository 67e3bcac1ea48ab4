/**
 * An explanation never costs a grade. Each stage that only explains runs through `optional`. If it fails, the grade
 * continues without it, and this process notes the omission until a screen names it or a worker's answer carries it to
 * the parent.
 */

/** What the reader misses if a stage fails. */
const STAGES = {
  place: 'the lines of your code',
  confirmation: 'the story and the report',
  shrinking: 'the shrinking',
  contracts: 'the search for a wrong call',
  story: 'the story',
  guess: 'the guess',
  slips: 'the search for slips',
  costs: 'the advice about costs',
  earlierParts: 'the check of earlier parts',
  hints: 'the hints',
  preview: 'the preview',
  report: 'the report',
  details: 'the details of the failure',
  marks: 'the marks for the editor',
} as const;

export type Stage = keyof typeof STAGES;

export interface Omission {
  readonly stage: Stage;
  /** The error, or the limit that was reached. */
  readonly reason: string;
  /** Whether a limit ended the stage. A solution can cause that, so it is not a bug of TypeKV. */
  readonly isAtLimit?: boolean;
}

/** If this environment variable is set, an error in a stage is thrown. Our own tests set it, so that no bug hides. */
export const STRICT_VARIABLE = 'TYPEKV_STRICT';

const omissions = new Map<Stage, Omission>();

/** @returns `undefined` if `work` throws */
export function optional<Result>(stage: Stage, work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    omitAfter(stage, error);
    return undefined;
  }
}

/** Like `optional`. It still rejects if a watch ends its round, because then no result is wanted. */
export async function optionalAsync<Result>(
  stage: Stage,
  work: () => Promise<Result> | undefined,
): Promise<Result | undefined> {
  try {
    return await work();
  } catch (error) {
    if (isAbort(error)) throw error;
    omitAfter(stage, error);
    return undefined;
  }
}

export function isAbort(error: unknown): boolean {
  return (error as Error | undefined)?.name === 'AbortError';
}

function omitAfter(stage: Stage, error: unknown): void {
  if (isStrict()) throw error;
  omit({ stage, reason: String(error) });
}

/** Notes omissions that another process has caused. Only the first one of each stage is kept. */
export function omit(...found: readonly Omission[]): void {
  for (const omission of found) {
    const { stage, reason, isAtLimit = false } = omission;
    if (!isAtLimit && isStrict()) throw new Error(`The stage "${stage}" has failed: ${reason}`);
    if (!omissions.has(stage)) omissions.set(stage, omission);
  }
}

function isStrict(): boolean {
  return (process.env[STRICT_VARIABLE] ?? '') !== '';
}

/** Returns the omissions so far, and forgets them. */
export function takeOmissions(): readonly Omission[] {
  const taken = [...omissions.values()];
  omissions.clear();
  return taken;
}

/** Validates what a process has sent in which a solution has run. */
export function areOmissions(value: unknown): value is readonly Omission[] {
  const isOmission = (each: Partial<Omission> | undefined): boolean =>
    typeof each?.stage === 'string' && Object.hasOwn(STAGES, each.stage) && typeof each.reason === 'string';
  return Array.isArray(value) && Array.from(value).every(isOmission);
}

const REASON_LENGTH_MAX = 200;

/**
 * Says in one line what is missing, and gives the first reason.
 * @param all default: the omissions of this process so far
 * @returns no line if nothing is missing
 */
export function describeOmissions(all: readonly Omission[] = [...omissions.values()]): string[] {
  if (all.length === 0) return [];
  const missing = all.map(({ stage }) => STAGES[stage]).join(', ');
  const reason = all[0]!.reason.split('\n', 1)[0]!.slice(0, REASON_LENGTH_MAX);
  return [`TypeKV had to leave out ${missing}. This costs no points. (${reason})`];
}
