/** The units in which users write a number of bytes. */
export const BYTE_UNITS: Readonly<Record<string, number>> = { '': 1, KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 };

/** Uses the largest unit that needs no rounding: `500`, `500KiB`. */
export function printByteSize(bytes: number): string {
  const [unit, size] = Object.entries(BYTE_UNITS).findLast(([, unitBytes]) => bytes % unitBytes === 0)!;
  return `${bytes / size}${unit}`;
}
