import { Decimal } from '#kit/sql/decimal';

/**
 * A double as MySQL prints it: the fewest digits that give the same number again; `1e20`, not `1e+20`.
 * @param scale a fixed number of digits after the point
 */
export function formatDouble(value: number, scale?: number): string {
  if (scale !== undefined)
    return Math.abs(value) < 1e21 ? value.toFixed(scale) : Decimal.parse(String(value))!.toString();
  if (value === 0) return '0';
  const [digits, exponent] = value.toExponential().split('e') as [string, string];
  const power = Number(exponent);
  if (power >= 15 || power < -15) return `${digits}e${power}`;
  const text = String(value);
  // JavaScript uses an exponent earlier than MySQL.
  return text.includes('e') ? value.toFixed(Math.max(0, digits.replace(/^-?\d\.?/, '').length - power)) : text;
}
