/** The time in a name of Brightspace's download. It is in the instructor's language, and has lost its colon. */
import { DateTime, Info } from 'luxon';

const LANGUAGES = ['en', 'en-GB', 'cy', 'da', 'de', 'es', 'fr', 'fr-CA', 'it', 'nb', 'nl', 'pt', 'sv', 'tr'];

/** The words that can stand between the numbers, as in `12 de marzo de 2027` and `21 h 24`. */
const FILLER = /^(?:at|de|a|as|las?|om|um|h|u|uur|uhr|kl|年|月|日|년|월|일)$/;

/** Matches `Mar 12 2027`, `12 Mar 2027` or `2027 3 12`. In `3 12 2027`, either number can be the month. */
const DATES = [
  /^(?<month>\p{L}+) (?<day>\d\d?) (?<year>\d{4}) (?<clock>.+)$/u,
  /^(?<day>\d\d?) (?<month>\p{L}+) (?<year>\d{4}) (?<clock>.+)$/u,
  /^(?<year>\d{4}) (?<month>\d\d?) (?<day>\d\d?) (?<clock>.+)$/u,
];

const CLOCK = /^(?<hour>\d\d?) ?(?<minute>\d\d)(?: (?<half>[ap])m)?$/;

/** @returns the time in ISO 8601 without an offset, or `undefined` if its reading is not certain */
export function brightspaceTime(text: string): string | undefined {
  const words = wordsOf(text.replace(/([ap])\.?\s?m\.?$/i, ' $1m')).filter((word) => !FILLER.test(word));
  const date = DATES.map((pattern) => pattern.exec(words.join(' '))?.groups).find((groups) => groups !== undefined);
  const { hour, minute, half } = CLOCK.exec(date?.['clock'] ?? '')?.groups ?? {};
  if (date === undefined || hour === undefined || Number(hour) > (half === undefined ? 23 : 12)) return undefined;
  const time = DateTime.utc(
    Number(date['year']),
    monthOf(date['month']!),
    Number(date['day']),
    half === undefined ? Number(hour) : (Number(hour) % 12) + (half === 'p' ? 12 : 0),
    Number(minute),
  );
  return time.toISO({ includeOffset: false, suppressMilliseconds: true }) ?? undefined;
}

/** @returns 0 for a word that is no month */
function monthOf(word: string): number {
  if (/^\d+$/.test(word)) return Number(word);
  for (const locale of LANGUAGES)
    for (const length of ['short', 'long'] as const) {
      const index = Info.months(length, { locale }).findIndex((name) => wordsOf(name).join('') === word);
      if (index >= 0) return index + 1;
    }
  return 0;
}

function wordsOf(text: string): string[] {
  const plain = text.normalize('NFKD').replace(/[\u0300-\u036f]/g, '');
  return (
    plain
      .normalize()
      .toLowerCase()
      .match(/\p{L}+|\d+/gu) ?? []
  );
}
