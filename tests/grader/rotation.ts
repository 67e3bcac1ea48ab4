/**
 * The nightly tests cannot grade all variations in one night, so they grade a rotating sample. The rotation has seven
 * nights, and each item of a list runs in one of them.
 */
export const NIGHTS = 7;

const DAY_MS = 86_400_000;

/** The number of whole days since 1970, in UTC. */
export function dayNumber(now: Date): number {
  return Math.floor(now.getTime() / DAY_MS);
}

/** A night of the rotation, from 1 to `NIGHTS`, or all nights together. */
export type Night = number | 'all';

/**
 * Returns the night that `setting` names, or else the night of the day in UTC.
 *
 * @param setting the value of the environment variable `NIGHT`
 * @throws Error if the setting is neither a night nor `all`
 */
export function chooseNight(setting: string | undefined, now: Date): Night {
  if (setting === undefined || setting === '') return (dayNumber(now) % NIGHTS) + 1;
  if (setting === 'all') return setting;
  const night = Number(setting);
  if (Number.isInteger(night) && night >= 1 && night <= NIGHTS) return night;
  throw new Error(`NIGHT=${setting}: expected a number from 1 to ${NIGHTS}, or all.`);
}

/** The items of one night. Neighbours in a list take about equally long, so they go to different nights. */
export function sample<Item>(items: readonly Item[], night: Night): readonly Item[] {
  return items.filter((_, i) => night === 'all' || (i % NIGHTS) + 1 === night);
}
