/**
 * Compares texts by their code points, which is the order of their UTF-8 bytes. Upper and lower case differ,
 * and so do spaces at the end. MySQL calls it `utf8mb4_0900_bin`, MariaDB `utf8mb4_nopad_bin`.
 */
export function compareText(left: string, right: string): number {
  if (left === right) return 0;
  const shared = Math.min(left.length, right.length);
  for (let i = 0; i < shared; i++) {
    const [a, b] = [left.charCodeAt(i), right.charCodeAt(i)];
    if (a !== b) return inOrderOfCodePoints(a) - inOrderOfCodePoints(b);
  }
  return left.length - right.length;
}

/**
 * Maps a UTF-16 code unit so that units sort like code points. Surrogates (0xd800 to 0xdfff) encode the highest code
 * points, so they must sort after all other units.
 */
export function inOrderOfCodePoints(unit: number): number {
  if (unit < 0xd800) return unit;
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800;
}
