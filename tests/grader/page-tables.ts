/** The tables in the folder of a part that have one row for some sentences of its pages. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { PROJECT_ROOT } from '#grader/root';
import { PARTS, lessonFiles, partsNamed } from '#kit/parts';

/** Each of these pages has both tables. */
export const PAGES: readonly string[] = lessonFiles(PARTS).map((file) => basename(file, '.md'));

/** @returns a path from the root of the project */
export function tableFile(page: string, table: 'allowed-choices' | 'requirements'): string {
  const { folder } = partsNamed(page)![0]!;
  return `${PARTS_FOLDER}/${folder}/${table}/${page}.jsonl`;
}

/** Each line of the file is one row, as JSON. */
export function readTable<Row>(file: string): readonly Row[] {
  if (!existsSync(join(PROJECT_ROOT, file)))
    throw new Error(`${file} is missing. See "The tables of a page" in grader/parts/README.md.`);
  const lines = readFileSync(join(PROJECT_ROOT, file), 'utf8').split('\n');
  return lines.flatMap((line, i) => {
    try {
      return line.trim() === '' ? [] : [JSON.parse(line) as Row];
    } catch (cause) {
      throw new Error(`${file}:${i + 1}: each row must be JSON on one line.`, { cause });
    }
  });
}
