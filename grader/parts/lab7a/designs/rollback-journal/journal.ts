/** A journal has the old content of the pages that one transaction overwrites: a checksum, then numbers and pages. */
import { checksum } from '#kit/design/checksum';
import type { Files } from '#kit/design/files';

import { Reader, Writer } from './codec';
import type { Images } from './page-file';

/** Where the old content of a page is. */
export type Saved = { readonly name: string; readonly offset: number };

export function journalName(generation: number): string {
  return `journal-${generation}`;
}

/** When this function returns, the journal is durable, and the pages may be overwritten. */
export async function writeJournal(files: Files, generation: number, images: Images): Promise<Map<number, Saved>> {
  const name = journalName(generation);
  const saved = new Map<number, Saved>();
  const writer = new Writer();
  for (const [page, image] of images) {
    writer.number(page).bytes(image);
    saved.set(page, { name, offset: 4 + writer.length - image.length });
  }
  const body = writer.finish();
  await files.create(name);
  await files.write(name, 0, new Writer().number(checksum(body, generation)).raw(body).finish());
  await files.sync(name);
  await files.syncDirectory();
  return saved;
}

/** A torn journal counts as empty: its transaction has not overwritten anything yet. */
export async function readJournal(files: Files, generation: number, size: number): Promise<Images> {
  const images = new Map<number, Uint8Array>();
  const bytes = await files.read(journalName(generation), 0, size);
  const reader = new Reader(bytes);
  if (bytes.length < 4 || reader.number() !== checksum(bytes.subarray(4), generation)) return images;
  while (!reader.isDone) images.set(reader.number(), reader.bytes());
  return images;
}
