/** When a request was sent and when it was answered, in milliseconds since the beginning of the run. */
export interface Answer {
  readonly calledAt: number;
  readonly answeredAt: number;
}

/** An interval in which a store was down, or could not reach the other stores. */
export interface Absence {
  readonly storeId: number;
  readonly from: number;
  /** The end of the interval. `Infinity` while the store is still unavailable. */
  until: number;
}

export interface Recovery {
  readonly killedAt: number;
  /**
   * The time from the kill until every probe (a client that keeps reading one part of the key space) got an answer to a
   * request that it sent after the kill. `Infinity` if some probe never did.
   */
  readonly tookMs: number;
  /** Whether a majority of each region's peers was running the whole time. */
  readonly hadMajority: boolean;
}

/**
 * Computes for each kill how long some key was unavailable.
 * @param probes the answers of each probe, in order. Each probe continuously reads a different part of the key space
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

/**
 * The maximum number of stores that were unavailable at the same time. It suffices to check the start of each absence.
 */
function absentAtOnce(absences: readonly Absence[], from: number, until: number): number {
  const during = absences.filter((absence) => absence.from <= until && absence.until >= from);
  const moments = [from, ...during.map((absence) => absence.from).filter((time) => time > from)];
  return Math.max(
    ...moments.map(
      (time) => new Set(during.filter((a) => a.from <= time && a.until >= time).map((a) => a.storeId)).size,
    ),
  );
}

/** @param share the percentile as a fraction, from 0 to 1 */
export function percentile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((left, right) => left - right);
  return sorted[Math.min(sorted.length - 1, Math.floor(share * sorted.length))] ?? NaN;
}
