import { Decimal } from '#kit/sql/decimal';

export const FLOAT_MAX = 3.4028234663852886e38;
/** A `FLOAT` has 24 bits, and 9 decimal digits identify it. */
const FLOAT_DIGITS_MAX = 9;

/**
 * Formats a double as MySQL does: with the fewest digits that parse back to the same number, and with an exponent like
 * `1e20` instead of `1e+20`.
 * @param scale a fixed number of digits after the point
 */
export function formatDouble(value: number, scale?: number): string {
  if (scale !== undefined) return formatFixed(value, scale);
  if (value === 0) return '0';
  const [digits, exponent] = value.toExponential().split('e') as [string, string];
  const power = Number(exponent);
  const fractionDigits = digits.replace(/^-?\d\.?/, '').length - power;
  if ((power >= 15 && fractionDigits <= 0) || power < -15) return `${digits}e${power}`;
  const text = String(value);
  // JavaScript switches to exponent notation for small numbers sooner than MySQL does.
  return text.includes('e') ? Decimal.parse(text)!.toString() : text;
}

/** Digits beyond those that identify the double are zeros. */
function formatFixed(value: number, scale: number): string {
  const shortest = Decimal.parse(String(value));
  return shortest !== undefined && shortest.scale <= scale ? shortest.round(scale).toString() : value.toFixed(scale);
}

/**
 * Formats a `FLOAT` with the fewest digits from which a column stores the same number again: 19.99, although that
 * number is 19.989999771118164. MariaDB prints at most 6 digits, so its dumps lose the others.
 */
export function formatFloat(value: number, scale?: number): string {
  if (scale !== undefined) return formatDouble(value, scale);
  const stored = Math.fround(value);
  for (let digits = 1; digits <= FLOAT_DIGITS_MAX; digits++) {
    const rounded = Number(stored.toPrecision(digits));
    if (Math.fround(rounded) === stored && Math.abs(rounded) <= FLOAT_MAX) return formatDouble(rounded);
  }
  return formatDouble(value);
}
