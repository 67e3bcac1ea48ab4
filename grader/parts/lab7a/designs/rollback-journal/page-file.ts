/** The file `pages`: two copies of a header, and then the pages. Each of them is one sector, with a checksum. */
import { checksum } from '#kit/design/checksum';
import { type Files, SECTOR_BYTES } from '#kit/design/files';

import { Reader, Writer, damaged } from './codec';

export const PAGES = 'pages';
const DRAFT = 'pages.new';
export const PAGE_BYTES = SECTOR_BYTES;
/** Pages 0 and 1 are the copies of the header. A failed write or a flipped bit destroys only one of them. */
export const FIRST_PAGE = 2;

/** Whole pages, by number. */
export type Images = ReadonlyMap<number, Uint8Array>;

export interface Header {
  /** Counts the commits. The journal with this number, if there is one, belongs to an unfinished transaction. */
  readonly generation: number;
  readonly pageCount: number;
  /** The XOR of the checksums of all pages in use. It proves that they belong to one state. */
  readonly digest: number;
}

/** Builds a page: a checksum, which depends on the number of the page, and then `body`. */
export function seal(page: number, body: Uint8Array): Uint8Array {
  const image = new Uint8Array(PAGE_BYTES);
  image.set(body, 4);
  image.set(new Writer().number(checksum(image.subarray(4), page)).finish());
  return image;
}

export function sumOf(image: Uint8Array): number {
  return new Reader(image).number();
}

export function isIntact(page: number, image: Uint8Array): boolean {
  return image.length === PAGE_BYTES && sumOf(image) === checksum(image.subarray(4), page);
}

/** Groups page numbers into runs of neighbours, each of which takes one call of `Files`. */
function runsOf(pages: Iterable<number>): number[][] {
  const runs: number[][] = [];
  for (const page of [...pages].sort((left, right) => left - right))
    if (runs.at(-1)?.at(-1) === page - 1) runs.at(-1)!.push(page);
    else runs.push([page]);
  return runs;
}

/** Reads pages without checking them. */
export async function readPages(files: Files, pages: Iterable<number>): Promise<Images> {
  const images = new Map<number, Uint8Array>();
  for (const run of runsOf(pages)) {
    const bytes = await files.read(PAGES, run[0]! * PAGE_BYTES, run.length * PAGE_BYTES);
    run.forEach((page, index) => images.set(page, bytes.subarray(index * PAGE_BYTES, (index + 1) * PAGE_BYTES)));
  }
  return images;
}

export async function writePages(files: Files, images: Images): Promise<void> {
  for (const run of runsOf(images.keys())) {
    const writer = new Writer();
    for (const page of run) writer.raw(images.get(page)!);
    await files.write(PAGES, run[0]! * PAGE_BYTES, writer.finish());
  }
}

/** Returns the newest intact header, and which copy has it. */
export async function readHeader(files: Files): Promise<{ header: Header; copy: number }> {
  let best: { header: Header; copy: number } | undefined;
  for (const [copy, image] of await readPages(files, [0, 1])) {
    if (!isIntact(copy, image)) continue;
    const reader = new Reader(image.subarray(4));
    const header = { generation: reader.number(), pageCount: reader.number(), digest: reader.number() };
    if (best === undefined || header.generation > best.header.generation) best = { header, copy };
  }
  if (best === undefined) throw damaged('the header');
  return best;
}

export function writeHeader(files: Files, copy: number, header: Header, name = PAGES): Promise<void> {
  const body = new Writer().number(header.generation).number(header.pageCount).number(header.digest).finish();
  return files.write(name, copy * PAGE_BYTES, seal(copy, body));
}

/** Creates the file under another name, so that `pages` never exists without a header. */
export async function createPageFile(files: Files, names: readonly string[]): Promise<void> {
  if (!names.includes(DRAFT)) await files.create(DRAFT);
  for (const copy of [0, 1]) await writeHeader(files, copy, { generation: 0, pageCount: FIRST_PAGE, digest: 0 }, DRAFT);
  await files.sync(DRAFT);
  await files.syncDirectory();
  await files.rename(DRAFT, PAGES);
}
