/** A `TIME` is a duration: from -838:59:59 to 838:59:59. */
export const TIME_MAX_US = ((838 * 60 + 59) * 60 + 59) * 1_000_000;

const DELIMITED = /^\s*(-?)(?:(\d+) )?(\d{1,3}):(\d{1,2})(?::(\d{1,2})(?:\.(\d*))?)?\s*$/;
const COMPACT = /^\s*(-?)(\d{1,7})(?:\.(\d*))?\s*$/;

/**
 * Reads a `TIME`.
 * @returns microseconds; `undefined` if the text is not a time
 */
export function parseTime(text: string): number | undefined {
  const compact = COMPACT.exec(text);
  if (compact !== null) {
    const digits = compact[2]!.padStart(7, '0');
    return microseconds(compact[1]!, digits.slice(0, 3), digits.slice(3, 5), digits.slice(5), compact[3]);
  }
  const [, sign, days = '0', hours, minutes, seconds = '0', fraction] = DELIMITED.exec(text) ?? [];
  if (sign === undefined) return undefined;
  return microseconds(sign, String(Number(days) * 24 + Number(hours)), minutes!, seconds, fraction);
}

function microseconds(
  sign: string,
  hours: string,
  minutes: string,
  seconds: string,
  fraction = '',
): number | undefined {
  if (Number(minutes) > 59 || Number(seconds) > 59) return undefined;
  const whole = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000_000;
  const all = whole + Number(fraction.slice(0, 6).padEnd(6, '0'));
  return sign === '-' ? -all : all;
}

/**
 * Prints a `TIME` of `us` microseconds.
 * @param scale the number of digits of the fraction of a second
 */
export function formatTime(us: number, scale: number): string {
  const all = Math.abs(us);
  const [seconds, fraction] = [Math.floor(all / 1_000_000), all % 1_000_000];
  const parts = [Math.floor(seconds / 3_600), Math.floor(seconds / 60) % 60, seconds % 60].map((part) =>
    String(part).padStart(2, '0'),
  );
  const decimals = scale > 0 ? `.${String(fraction).padStart(6, '0').slice(0, scale)}` : '';
  return `${us < 0 ? '-' : ''}${parts.join(':')}${decimals}`;
}
