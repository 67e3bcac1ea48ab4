/** The time zones of `CONVERT_TZ`: offsets, and the names of the IANA database, whose rules come from `Intl`. */
import { type DateTime, fromMilliseconds, toMilliseconds } from '#sql/values/dates';

/** Returns how many seconds the zone's clocks are ahead of UTC, at a time in seconds since 1970. */
export type TimeZone = (seconds: number) => number;

const SECONDS_PER_DAY = 86_400;
const TIMESTAMP_SECONDS_MAX = 2 ** 31 - 1;
const [OFFSET_MINUTES_MIN, OFFSET_MINUTES_MAX] = [-(12 * 60 + 59), 13 * 60];

/** The named zones that were used, by their names in lower case. */
const NAMED = new Map<string, TimeZone>([
  ['system', () => 0],
  ['utc', () => 0],
]);

export function findTimeZone(name: string): TimeZone | undefined {
  const [, sign, hours, minutes] = /^([+-])(\d+):(\d+)$/.exec(name) ?? [];
  if (sign === undefined) return /^[a-z][\w+/-]*$/i.test(name) ? findNamed(name.toLowerCase()) : undefined;
  const offset = (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
  const isValid = Number(minutes) < 60 && offset >= OFFSET_MINUTES_MIN && offset <= OFFSET_MINUTES_MAX;
  return isValid ? () => offset * 60 : undefined;
}

function findNamed(timeZone: string): TimeZone | undefined {
  if (NAMED.has(timeZone)) return NAMED.get(timeZone);
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' });
  } catch {
    return undefined;
  }
  const zone: TimeZone = (seconds) => {
    const [, sign, hours = 0, minutes = 0, rest = 0] =
      /GMT(\D)(\d+):(\d+)(?::(\d+))?/.exec(format.format(seconds * 1_000)) ?? [];
    return (sign === '+' ? 1 : -1) * ((Number(hours) * 60 + Number(minutes)) * 60 + Number(rest));
  };
  NAMED.set(timeZone, zone);
  return zone;
}

/** As in MariaDB, a time outside of the range of its `TIMESTAMP`, 1970 to 2038, is not converted. */
export function convertTimeZone(date: DateTime, from: TimeZone, to: TimeZone): DateTime {
  const seconds = toUtc(Math.floor(toMilliseconds(date) / 1_000), from);
  if (seconds < 0 || seconds > TIMESTAMP_SECONDS_MAX || (seconds === 0 && date.microsecond === 0)) return date;
  return fromMilliseconds((seconds + to(seconds)) * 1_000, date.microsecond);
}

/**
 * When the clocks are set back, a local time occurs twice, and the first counts. When they are set forward, it may not
 * occur at all, and the moment of the change counts.
 */
function toUtc(local: number, zone: TimeZone): number {
  const [before, after] = [zone(local - SECONDS_PER_DAY), zone(local + SECONDS_PER_DAY)];
  const offset = before === after ? before : [before, after].find((tried) => zone(local - tried) === tried);
  if (offset !== undefined) return local - offset;
  let [early, late] = [local - after, local - before];
  while (late - early > 1) {
    const middle = Math.floor((early + late) / 2);
    if (zone(middle) === before) early = middle;
    else late = middle;
  }
  return late;
}
