/**
 * Each failing test adds this many simulation events to the grade's budget for shrinking failures. That is about as
 * many events as the test would have run if it had passed.
 */
const EVENTS_PER_FAILING_TEST = 40_000;

/** The minimum shrinking budget of a grade: about ten seconds of one core. */
const EVENTS_MIN = 300_000;

/** The budget of one failure: at most 20 seconds of one core. */
const EVENTS_MAX_PER_FAILURE = 400_000;

/**
 * Failures with the same reason share a shrinking budget. The first failure gets this fraction of it, and the others
 * share the rest.
 */
const FIRST_SHARE = 1 / 2;

/**
 * Returns how many events shrinking may use for each failure. Budgets count events and not time, so that a report is
 * the same on every machine. Each reason gets an equal share. Within a reason the first failure gets the most, because
 * it is the one that is shown.
 *
 * @param reasons the failures, grouped by their reason
 */
export function shrinkBudgets<Failed>(reasons: readonly (readonly Failed[])[]): Map<Failed, number> {
  const budgets = new Map<Failed, number>();
  const total = Math.max(EVENTS_MIN, reasons.flat().length * EVENTS_PER_FAILING_TEST);
  for (const failures of reasons) {
    const [first, ...others] = failures;
    const share = total / reasons.length;
    const ofFirst = others.length === 0 ? share : share * FIRST_SHARE;
    budgets.set(first!, Math.min(EVENTS_MAX_PER_FAILURE, Math.floor(ofFirst)));
    for (const other of others)
      budgets.set(other, Math.min(EVENTS_MAX_PER_FAILURE, Math.floor((share - ofFirst) / others.length)));
  }
  return budgets;
}
