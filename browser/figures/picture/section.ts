/** A horizontal strip of a picture. Its coordinates begin at its own top left corner. */
export interface Section {
  /** SVG elements. */
  readonly markup: string;
  /** In pixels. A section of height 0 is left out. */
  readonly height: number;
}

/** Pixels for the names of the actors, at the left of the timeline and of the table. */
export const GUTTER = 62;
