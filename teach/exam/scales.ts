/** A folder keeps the sheets of earlier versions, so its sheets can have different highest scores. */
import { SHEET_POINTS } from '#grader/exam/sheets/sheet';
import { visibleText } from '#kit/visible-text';

import type { Examinee } from './examinees';

/**
 * What the examiner must know about the scales; `undefined` if all sheets have the one that the manual describes.
 * @param points the highest score of each sheet with questions
 */
export function describeScales(points: ReadonlyMap<Examinee, number>): string | undefined {
  const scales = [...new Set(points.values())].sort((left, right) => left - right);
  if (scales.every((scale) => scale === SHEET_POINTS)) return undefined;
  if (scales.length === 1)
    return `An earlier version of TypeKV made these sheets. Each has ${scales[0]} points, not ${SHEET_POINTS}.`;
  const lists = scales.map((scale) => {
    const keys = [...points].filter(([, each]) => each === scale).map(([{ key }]) => key);
    return `${scale} points: ${keys.join(', ')}.`;
  });
  return visibleText(
    `The sheets have different scales, because different versions of TypeKV made them. ${lists.join(' ')} ` +
      'Convert the scores to one scale before you enter them. If nothing is printed yet, use a new folder instead.',
  );
}
