type Rows = readonly (readonly (string | null)[])[];

/** How many significant digits of a double are compared. The last digits depend on the order of summation. */
const PRECISION_DIGITS = 11;

/** Whether two answers have the same rows. @param isOrdered whether the order counts */
export function haveSameRows(left: Rows, right: Rows, isOrdered: boolean): boolean {
  const printed = [left, right].map((rows) => {
    const lines = rows.map((row) => JSON.stringify(row.map(normalized)));
    return isOrdered ? lines : lines.sort();
  });
  return JSON.stringify(printed[0]) === JSON.stringify(printed[1]);
}

function normalized(value: string | null): string | null {
  if (value === null || !/^-?\d+(\.\d+)?(e-?\d+)?$/.test(value) || !/[.e]/.test(value)) return value;
  return String(Number(Number(value).toPrecision(PRECISION_DIGITS)));
}
