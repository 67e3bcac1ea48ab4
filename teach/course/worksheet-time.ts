import { DateTime } from 'luxon';

import type { Person, Roster } from '#teach/gradebook/roster';

/** Moodle's `strftimedaydatetime` in British and in American English, with 12 or 24 hours. */
const FORMATS = ['cccc, d MMMM yyyy', 'cccc, MMMM d, yyyy'].flatMap((day) => [`${day}, h:mm a`, `${day}, H:mm`]);

/**
 * When a hand-in last changed, according to Moodle's grading worksheet, in ISO 8601 without an offset.
 *
 * @param people the student, or the members of the group
 * @returns `undefined` for another roster, or a worksheet in another language
 */
export function worksheetTime(
  { headers }: Pick<Roster, 'headers'>,
  people: readonly Pick<Person, 'cells'>[],
): string | undefined {
  const column = headers.indexOf('Last modified (submission)');
  return people
    .map(({ cells }) => (cells[column] ?? '').replace(/\s+/g, ' ').trim())
    .flatMap((text) => FORMATS.map((format) => DateTime.fromFormat(text, format, { zone: 'utc', locale: 'en-US' })))
    .flatMap((time) => time.toISO({ includeOffset: false, suppressMilliseconds: true }) ?? [])
    .sort()
    .at(-1);
}
