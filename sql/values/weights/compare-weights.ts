/** Compares texts by their weights without building sort keys, which cost far more than most comparisons. */
import { inOrderOfCodePoints } from '../compare-text';
import { byCharacter, cachedByCodePoint } from './weight-table';

type Weigh = (text: string) => string;

/** Is lower than every code unit. */
const END = -1;

/** Reads the code units of a text's weights, one at a time. */
class WeightReader {
  private weights = '';
  private used = 0;

  constructor(
    private readonly weightsOf: (codePoint: number) => string,
    private readonly text: string,
    private offset: number,
  ) {}

  next(): number {
    while (this.used === this.weights.length) {
      if (this.offset === this.text.length) return END;
      const codePoint = this.text.codePointAt(this.offset)!;
      this.offset += codePoint > 0xffff ? 2 : 1;
      this.weights = this.weightsOf(codePoint);
      this.used = 0;
    }
    return inOrderOfCodePoints(this.weights.charCodeAt(this.used++));
  }
}

/** Returns a comparator that stops at the first weight in which two texts differ. */
export function weightComparator(weigh: Weigh, padsSpace: boolean): (left: string, right: string) => number {
  const weightsOf = cachedByCodePoint((codePoint) => weigh(String.fromCodePoint(codePoint)));
  return (left, right) => {
    if (left === right) return 0;
    const start = commonLength(left, right);
    const first = new WeightReader(weightsOf, left, start);
    const second = new WeightReader(weightsOf, right, start);
    for (;;) {
      const a = first.next();
      const b = second.next();
      if (a === b && a === END) return 0;
      if (a === b) continue;
      if (!padsSpace || (a !== END && b !== END)) return a - b;
      const space = weightsOf(0x20).charCodeAt(0);
      const order = a === END ? space - b : a - space;
      if (order !== 0) return order;
    }
  };
}

/** The length of the common beginning, which does not end inside a surrogate pair. */
function commonLength(left: string, right: string): number {
  const max = Math.min(left.length, right.length);
  let length = 0;
  while (length < max && left.charCodeAt(length) === right.charCodeAt(length)) length++;
  return length > 0 && left.codePointAt(length - 1)! > 0xffff ? length - 1 : length;
}

const NOT_PRINTABLE_ASCII = /[^ -~]/;

/**
 * Returns a function that gives equal texts the same key. The key has the weights, but the weight of a printable ASCII
 * character is written as that character in lower case. So the key of such a text needs no table.
 * @param weigh must give each of these characters its own weight above 127, except that it ignores case
 */
export function asciiHashKey(weigh: Weigh): Weigh {
  let characters: ReadonlyMap<string, string> | undefined;
  const keyOf = byCharacter((codePoint) => {
    characters ??= charactersByWeight(weigh);
    return Array.from(weigh(String.fromCodePoint(codePoint)), (weight) => characters!.get(weight) ?? weight).join('');
  });
  return (text) => (NOT_PRINTABLE_ASCII.test(text) ? keyOf(text) : text.toLowerCase());
}

function charactersByWeight(weigh: Weigh): ReadonlyMap<string, string> {
  const printable = Array.from({ length: 0x7f - 0x20 }, (_, i) => String.fromCharCode(0x20 + i));
  return new Map(printable.map((character) => [weigh(character), character.toLowerCase()]));
}
