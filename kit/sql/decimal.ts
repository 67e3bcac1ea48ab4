/** The greatest number of digits, and of digits after the point, as in MySQL. */
export const PRECISION_MAX = 65;
export const SCALE_MAX = 30;

/** MySQL computes decimals in groups of 9 digits. A quotient has whole groups. */
const GROUP_DIGITS = 9;

const PATTERN = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/;

/** An exact decimal number: `unscaled / 10^scale`. */
export class Decimal {
  constructor(
    readonly unscaled: bigint,
    readonly scale: number,
  ) {}

  /** @returns `undefined` if the text is not a number */
  static parse(text: string): Decimal | undefined {
    const [, sign, whole = '', fraction = '', exponent = '0'] = PATTERN.exec(text) ?? [];
    if (sign === undefined || whole.length + fraction.length === 0) return undefined;
    const magnitude = BigInt(whole + fraction);
    const scale = fraction.length - Number(exponent);
    if (Math.abs(scale) > 400) return undefined;
    const unscaled = sign === '-' ? -magnitude : magnitude;
    return scale >= 0 ? new Decimal(unscaled, scale) : new Decimal(unscaled * power(-scale), 0);
  }

  static of(value: bigint): Decimal {
    return new Decimal(value, 0);
  }

  /** Rounds to `scale` digits after the point. Ties are rounded away from zero. */
  round(scale: number): Decimal {
    if (scale >= this.scale) return new Decimal(this.unscaled * power(scale - this.scale), scale);
    const divisor = power(this.scale - scale);
    const half = this.unscaled < 0n ? -divisor / 2n : divisor / 2n;
    return new Decimal((this.unscaled + half) / divisor, scale);
  }

  /** Cuts off all but `scale` digits after the point. */
  truncate(scale: number): Decimal {
    return scale >= this.scale ? this.round(scale) : new Decimal(this.unscaled / power(this.scale - scale), scale);
  }

  add(other: Decimal): Decimal {
    const scale = Math.max(this.scale, other.scale);
    return new Decimal(this.round(scale).unscaled + other.round(scale).unscaled, scale);
  }

  negate(): Decimal {
    return new Decimal(-this.unscaled, this.scale);
  }

  multiply(other: Decimal): Decimal {
    const product = new Decimal(this.unscaled * other.unscaled, this.scale + other.scale);
    return product.scale > SCALE_MAX ? product.round(SCALE_MAX) : product;
  }

  /**
   * Divides as MySQL does: the quotient has at least `moreDigits` more digits after the point than this number.
   * @param other must not be 0
   */
  divide(other: Decimal, moreDigits: number): Decimal {
    const groups = [this.scale, other.scale].map((scale) => Math.ceil(scale / GROUP_DIGITS) * GROUP_DIGITS);
    const [own, others] = groups as [number, number];
    const more = Math.max(0, moreDigits - (own - this.scale) - (others - other.scale));
    const scale = Math.ceil((own + others + more) / GROUP_DIGITS) * GROUP_DIGITS;
    return new Decimal((this.unscaled * power(scale + other.scale - this.scale)) / other.unscaled, scale);
  }

  /**
   * The remainder has the sign of this number.
   * @param other must not be 0
   */
  remainder(other: Decimal): Decimal {
    const scale = Math.max(this.scale, other.scale);
    return new Decimal(this.round(scale).unscaled % other.round(scale).unscaled, scale);
  }

  /** Returns -1 if this number is smaller than `other`, 0 if they are equal, and 1 if it is greater. */
  compare(other: Decimal): number {
    const scale = Math.max(this.scale, other.scale);
    const [left, right] = [this.round(scale).unscaled, other.round(scale).unscaled];
    return left < right ? -1 : left > right ? 1 : 0;
  }

  toNumber(): number {
    return Number(this.toString());
  }

  toString(): string {
    const digits = (this.unscaled < 0n ? -this.unscaled : this.unscaled).toString().padStart(this.scale + 1, '0');
    const whole = digits.slice(0, digits.length - this.scale);
    return `${this.unscaled < 0n ? '-' : ''}${whole}${this.scale > 0 ? `.${digits.slice(-this.scale)}` : ''}`;
  }
}

const POWERS = Array.from({ length: 100 }, (_, exponent) => 10n ** BigInt(exponent));

/** 10 to the power of `exponent`. */
export function power(exponent: number): bigint {
  return POWERS[exponent] ?? 10n ** BigInt(exponent);
}
