import { button } from '#browser/report/element';

/**
 * Matches a source location in a message: `labs/lab1/raw-api.ts:33:5`, or in type errors `labs/lab1/raw-api.ts(33,5)`.
 */
const PLACE = /labs\/([\w./-]+\.ts)[:(](\d+)(?:[:,](\d+)\)?)?/g;

export interface Place {
  /** The file, relative to `labs/`: `lab1/raw-api.ts`. */
  readonly path: string;
  /** The 1-based line number. */
  readonly line: number;
  readonly column: number;
}

/** The line that a failure points to. */
export interface MarkedLine extends Pick<Place, 'path' | 'line'> {
  readonly isGuess: boolean;
}

/** Renders a message as text, with a button for each source location in the solution. */
export function linkedText(message: string, show: (place: Place) => void): readonly (string | HTMLElement)[] {
  const pieces: (string | HTMLElement)[] = [];
  let end = 0;
  for (const match of message.matchAll(PLACE)) {
    const [text, path, line, column = '1'] = match;
    const place = { path: path!, line: Number(line), column: Number(column) };
    pieces.push(
      message.slice(end, match.index),
      button(text, { class: 'place' }, () => show(place)),
    );
    end = match.index + text.length;
  }
  return [...pieces, message.slice(end)];
}
