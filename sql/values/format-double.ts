import { Decimal } from '#kit/sql/decimal';

/** A `FLOAT` has 24 bits, which are enough for 6 decimal digits. */
const FLOAT_DIGITS = 6;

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

/** Formats a `FLOAT`: 19.99, although the stored number is 19.989999771118164. */
export function formatFloat(value: number, scale?: number): string {
  return formatDouble(scale === undefined ? roundToFloatDigits(value) : value, scale);
}

/** `toPrecision` rounds a tie away from zero, but MySQL rounds it to an even digit. */
function roundToFloatDigits(value: number): number {
  const [digits, exponent] = value.toExponential().split('e') as [string, string];
  const isTieAfterEven = /^-?\d\.\d{4}[02468]5$/.test(digits);
  return Number(isTieAfterEven ? `${digits.slice(0, -1)}e${exponent}` : value.toPrecision(FLOAT_DIGITS));
}
