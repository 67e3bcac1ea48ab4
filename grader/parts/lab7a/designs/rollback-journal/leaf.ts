/** A leaf has the sorted entries of one range of keys. It is one page, or a chain of pages with one large entry. */
import type { KeyValue } from '#kit/engine';

import { Reader, Writer } from './codec';
import { type Images, PAGE_BYTES, seal } from './page-file';

/** A page begins with its checksum, its kind, and the number of the next page of its chain, or 0. */
const PREFIX_BYTES = 12;
export const CAPACITY = PAGE_BYTES - PREFIX_BYTES;
export const KIND = { free: 0, first: 1, continued: 2 } as const;

export type Leaf = { readonly first: Uint8Array; readonly pages: readonly number[] };

export function linkOf(image: Uint8Array): { kind: number; next: number } {
  const reader = new Reader(image.subarray(4));
  return { kind: reader.number(), next: reader.number() };
}

/** The encoded size: a count, and the keys and values with their lengths. */
export function sizeOf(entries: readonly KeyValue[]): number {
  return entries.reduce((sum, { key, value }) => sum + 8 + key.length + value.length, 4);
}

/** Halves the entries until each part fits into a page, or is a single entry. */
export function split(entries: KeyValue[]): KeyValue[][] {
  const size = sizeOf(entries);
  if (entries.length === 0) return [];
  if (entries.length === 1 || size <= CAPACITY) return [entries];
  let middle = 0;
  for (let left = 0; left < size / 2 && middle < entries.length - 1; middle++) left += sizeOf([entries[middle]!]) - 4;
  return split(entries.slice(0, middle)).concat(split(entries.slice(middle)));
}

export function encodeLeaf(entries: readonly KeyValue[], pages: readonly number[]): Images {
  const writer = new Writer().number(entries.length);
  for (const { key, value } of entries) writer.bytes(key).bytes(value);
  const bytes = writer.finish();
  const images = new Map<number, Uint8Array>();
  for (const [index, page] of pages.entries()) {
    const body = new Writer().number(index === 0 ? KIND.first : KIND.continued).number(pages[index + 1] ?? 0);
    images.set(page, seal(page, body.raw(bytes.subarray(index * CAPACITY, (index + 1) * CAPACITY)).finish()));
  }
  return images;
}

export function decodeLeaf(pages: readonly number[], images: Images): KeyValue[] {
  if (pages.length === 0) return [];
  const writer = new Writer();
  for (const page of pages) writer.raw(images.get(page)!.subarray(PREFIX_BYTES));
  const reader = new Reader(writer.finish());
  return Array.from({ length: reader.number() }, () => ({ key: reader.bytes(), value: reader.bytes() }));
}
