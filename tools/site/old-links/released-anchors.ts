/** The pages and anchors that were published. People have saved links to them, and released programs print them. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { parseDocument } from '#teach/markdown/document';

import { makeMarkdown } from '../markdown';

/** Has one line per page: its file, then the anchors of its headings. */
export const RELEASED_ANCHORS_FILE = 'releases/anchors.txt';

/** @returns the anchors of each page, by its file */
export function readReleasedAnchors(root: string): Map<string, readonly string[]> {
  const lines = decodeText(readFileSync(join(root, RELEASED_ANCHORS_FILE))).match(/.+/g) ?? [];
  return new Map(lines.map((line) => line.split(' ')).map(([file, ...anchors]) => [file!, anchors]));
}

/**
 * Adds the anchors of a release to the record in `root`.
 * @param pages the text of each page of the release, by its file
 */
export async function recordAnchors(root: string, pages: ReadonlyMap<string, string>): Promise<void> {
  const markdown = await makeMarkdown(() => undefined);
  const released = readReleasedAnchors(root);
  for (const [file, text] of pages) {
    const anchors = parseDocument(markdown, file, text).headings.map(({ anchor }) => anchor);
    released.set(file, [...new Set([...(released.get(file) ?? []), ...anchors])].sort());
  }
  const lines = [...released].map(([file, anchors]) => `${[file, ...anchors].join(' ')}\n`);
  writeFileSync(join(root, RELEASED_ANCHORS_FILE), lines.sort().join(''));
}
