/**
 * Chooses the wait to mark after a run has failed. One wait that never ends keeps many others waiting: those of its
 * callers, and those of other requests. These are correct code, so the search begins with the waits that do not
 * depend on another one.
 */
import type { LineClue, Place } from '#harness/report/story/clue';
import type { RunResult } from '#harness/scenario/run-scenario';

import type { OwnPromise, PendingWaits, Site } from './pending-waits';

/**
 * While events are left, one of them may still end a wait. It is a suspect only after this virtual time, in which a
 * cluster can elect several leaders.
 */
const SUSPECT_AFTER_MS = 2_000;

interface Suspect extends Site {
  /** Completes "This line waits for". */
  readonly what: () => string;
}

type EndedRun = Pick<RunResult, 'failure' | 'isIdle' | 'part' | 'virtualMs'>;

/** Returns a fact if the wait is known never to end, and a guess if it is only likely to be the cause. */
export function findEndlessWait(waits: PendingWaits, run: EndedRun): LineClue | undefined {
  const { failure, isIdle } = run;
  if (failure === undefined) return undefined;
  // A crash ends no wait of its node, and neither does the end of a case.
  const isCurrent = ({ moment }: Site): boolean => moment.isAlive() && moment.part === run.part;
  const awaits = [...waits.awaits].filter(isCurrent);

  // Such an `await` is a mistake whatever the test has noticed, for example that an answer is missing.
  const hopeless = awaits.find(({ promise }) => waits.unresolved.get(promise)?.keepsResolvers === false);
  if (hopeless !== undefined) {
    const place = hopeless.place();
    const promise = describePromise(waits.unresolved.get(hopeless.promise)!, place);
    return { kind: 'fact', claim: `This line waits forever for ${promise}: nothing can call its \`resolve\`.`, place };
  }

  if (failure.verdict !== 'stuck' || failure.cause?.kind === 'endless messages') return undefined;
  const isSuspect = ({ moment }: Site): boolean => isIdle || run.virtualMs - moment.atMs >= SUSPECT_AFTER_MS;
  const suspects = suspectsByKind(waits, isCurrent, run)
    .map((ofKind) => ofKind.filter(isSuspect))
    .find(({ length }) => length > 0);
  return suspects && chooseSuspect(suspects, run);
}

/** A wait of a later kind is often only the result of one of an earlier kind. */
function suspectsByKind(waits: PendingWaits, isCurrent: (site: Site) => boolean, run: EndedRun): Suspect[][] {
  const awaits = [...waits.awaits].filter(isCurrent);
  const forOwnPromises = awaits.flatMap((wait) => {
    const own = waits.unresolved.get(wait.promise);
    return own ? { ...wait, what: () => `${describePromise(own, wait.place())}, whose \`resolve\` is not called` } : [];
  });
  const forGivenCode = awaits.flatMap((wait) => (wait.given?.isPending ? { ...wait, what: wait.given.describe } : []));
  // If events are left, a pending promise that no line awaits is usual: it may stand for a request to a dead leader.
  const returned = [...waits.unresolved.values()]
    .filter((own) => isCurrent(own) && (run.isIdle || !own.keepsResolvers))
    .map((own) => ({ ...own, what: () => 'its new promise, whose `resolve` is not called' }));
  const innermost = awaits
    .filter(({ isOuter }) => run.isIdle && !isOuter)
    .map((wait) => ({ ...wait, what: () => 'a promise that no event is left to resolve' }));
  return [forOwnPromises, returned, forGivenCode, innermost];
}

/** Of several lines, it chooses the one that has begun to wait last, because the others may be waiting for it. */
function chooseSuspect(suspects: readonly Suspect[], { isIdle, virtualMs }: EndedRun): LineClue {
  const lines = suspects.map(({ place }) => printPlace(place()));
  const different = [...new Set(lines)];
  const { place, what, moment } = suspects[lines.indexOf(different.at(-1)!)]!;
  const claim = isIdle
    ? `This line waits forever for ${what()}.`
    : `This line has waited ${Math.round(virtualMs - moment.atMs)} ms for ${what()}.`;
  return { kind: isIdle && different.length === 1 ? 'fact' : 'guess', claim, place: place() };
}

function describePromise(own: OwnPromise, awaitedAt: Place): string {
  const created = printPlace(own.place());
  return created === printPlace(awaitedAt) ? 'its new promise' : `the promise that was created at ${created}`;
}

function printPlace({ file, line }: Place): string {
  return `${file}:${line}`;
}
