import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'index entries': explainedAt('lab6a#index-entries'),
  'order of keys': explainedAt('lab6a#order-of-keys'),
  'refused changes': explainedAt('lab6a#refused-changes'),
  'rows and entries': explainedAt('lab6a#rows-and-entries'),
  'stored rows': explainedAt('lab6a#stored-rows'),
  'unique keys': explainedAt('lab6a#unique-keys'),
  'values in keys': explainedAt('lab6a#decoding', {
    headline: 'Decoding a key must return the value that was encoded, and the bytes after it.',
  }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
