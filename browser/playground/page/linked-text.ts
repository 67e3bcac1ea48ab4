import { button } from '#browser/report/element';

/**
 * A place in the solution, as messages name it: `labs/lab1/raw-api.ts:33:5`, and in type errors
 * `labs/lab1/raw-api.ts(33,5)`.
 */
const PLACE = /labs\/([\w./-]+\.ts)[:(](\d+)(?:[:,](\d+)\)?)?/g;

export interface Place {
  /** `lab1/raw-api.ts` */
  readonly path: string;
  /** From 1 on. */
  readonly line: number;
  readonly column: number;
}

/** A message in which each place of the solution is a button. Everything else is text. */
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
