/** The number of colours in the style sheet. */
const COLORS = 7;

/** The class that gives an element the colour of a store. */
export function storeColor(storeId: number): string {
  return `color-${(storeId - 1) % COLORS}`;
}
