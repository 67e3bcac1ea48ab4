/** Random parameters of the binary protocol, with values at and beyond the borders of their types. */
import { Payload } from '#sql/protocol/payload';
import { INTEGER_BYTES, WIRE_TYPE } from '#sql/protocol/result-columns';
import type { Random } from '#sql/testing/random/random';

import { EXTREME_VALUES } from './extreme-statements';

const INTEGERS = [0n, 1n, -1n, 100n, 2n ** 31n, 2n ** 63n - 1n, 2n ** 63n];
const DOUBLES = [0, -0, 0.5, 1e21, 3e38, -Number.MAX_VALUE, Number.MIN_VALUE, Infinity, NaN];
const MICROSECONDS = [0, 1, 999_999, 999_999, 2 ** 32 - 1];
const UNSIGNED_FLAG = 0x80;

/** The part of an execute command that follows the id of the statement. */
export function extremeParameters(random: Random, count: number): Buffer {
  const payload = new Payload().zeros(1).integer(1, 4);
  if (count === 0) return payload.toBuffer();
  payload.zeros((count + 7) >> 3).integer(1, 1);
  const types = random.list(count, count, () => random.of(Object.values(WIRE_TYPE)));
  for (const type of types) payload.integer(type, 1).integer(random.of([0, UNSIGNED_FLAG]), 1);
  for (const type of types) addValue(payload, type, random);
  return payload.toBuffer();
}

function addValue(payload: Payload, type: number, random: Random): Payload {
  const size = INTEGER_BYTES[type];
  if (size !== undefined) return payload.bigInteger(random.of(INTEGERS), size);
  const field = (max: number): number => (random.once(20) ? random.of([max + 1, -1]) : random.of([0, 1, max]));
  const withTime = (start: Payload): Buffer => {
    for (const max of [23, 59, 59]) start.integer(field(max), 1);
    return start.integer(random.of(MICROSECONDS), 4).toBuffer();
  };
  switch (type) {
    case WIRE_TYPE.null:
      return payload;
    case WIRE_TYPE.float:
    case WIRE_TYPE.double:
      return payload.float(random.of(DOUBLES), type === WIRE_TYPE.float ? 4 : 8);
    case WIRE_TYPE.date:
    case WIRE_TYPE.datetime:
    case WIRE_TYPE.timestamp: {
      const date = new Payload().integer(field(9999), 2).integer(field(12), 1).integer(field(31), 1);
      return payload.text(withTime(date).subarray(0, random.of([0, 4, 7, 11])));
    }
    case WIRE_TYPE.time:
      return payload.text(withTime(new Payload().integer(random.below(2), 1).integer(field(34), 4)));
    case WIRE_TYPE.oldDecimal:
    case WIRE_TYPE.decimal:
      return payload.text(random.of(EXTREME_VALUES.filter((text) => /^'?-?\d/.test(text))).replaceAll("'", ''));
    default:
      return payload.text(Buffer.from(random.of(EXTREME_VALUES).replaceAll("'", ''), random.of(['utf8', 'latin1'])));
  }
}
