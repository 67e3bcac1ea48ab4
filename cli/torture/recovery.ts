/** An answer to a request, in milliseconds since the beginning of the run. */
export interface Answer {
  readonly calledAt: number;
  readonly answeredAt: number;
}

/** A store did not run, or could not reach the others, for this time. */
export interface Absence {
  readonly storeId: number;
  readonly from: number;
  /** `Infinity` while it lasts. */
  until: number;
}

export interface Recovery {
  readonly killedAt: number;
  /** The time until every probe had an answer to a request that it sent after the kill. `Infinity` if one had none. */
  readonly tookMs: number;
  /** Whether a majority of each region ran all the time. */
  readonly hadMajority: boolean;
}

/**
 * How long some key had no answer after each kill.
 * @param probes the answers of each probe, in their order. Each reads another part of the key space, again and again
 * @param replicas the number of peers of each region
 */
export function recoveries(
  kills: readonly number[],
  probes: readonly (readonly Answer[])[],
  absences: readonly Absence[],
  replicas: number,
): Recovery[] {
  return kills.map((killedAt) => {
    const tookMs = Math.max(...probes.map((answers) => firstAfter(answers, killedAt) - killedAt));
    const away = absentAtOnce(absences, killedAt, killedAt + tookMs);
    return { killedAt, tookMs, hadMajority: 2 * (replicas - away) > replicas };
  });
}

/** The answers are in the order of their calls, so a binary search finds the first one. */
function firstAfter(answers: readonly Answer[], time: number): number {
  let [low, high] = [0, answers.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (answers[middle]!.calledAt < time) low = middle + 1;
    else high = middle;
  }
  return answers[low]?.answeredAt ?? Infinity;
}

/** The maximum number of stores that were away at the same time. It can only grow when one goes away. */
function absentAtOnce(absences: readonly Absence[], from: number, until: number): number {
  const during = absences.filter((absence) => absence.from <= until && absence.until >= from);
  const moments = [from, ...during.map((absence) => absence.from).filter((time) => time > from)];
  return Math.max(
    ...moments.map(
      (time) => new Set(during.filter((a) => a.from <= time && a.until >= time).map((a) => a.storeId)).size,
    ),
  );
}

/** The value at a share of the sorted list, from 0 to 1. */
export function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((left, right) => left - right);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? NaN;
}
