import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { strToU8, zipSync } from 'fflate';

import { EDITION } from '#grader/catalogue/course';

import { readDownloads } from '../read-downloads';
import type { Download, Student } from '../student';

export type Files = Readonly<Record<string, string | Uint8Array>>;

export const API = 'labs/lab1/raw-api.ts';

export function zip(files: Files): Uint8Array {
  const entries = Object.entries(files).map(([path, text]) => [path, typeof text === 'string' ? strToU8(text) : text]);
  return zipSync(Object.fromEntries(entries) as Record<string, Uint8Array>, { level: 1 });
}

/** Files with these paths. Each archive has a project. */
export function named(...paths: readonly string[]): Files {
  return Object.fromEntries(paths.map((path) => [path, path.endsWith('.zip') ? zip({ [API]: 'x' }) : 'x']));
}

/** Writes the files into a new folder, and reads the arguments in it. By default, the files are in `download/`. */
export async function read(files: Files, ...paths: readonly string[]): Promise<Download> {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  try {
    for (const [path, content] of Object.entries(files)) {
      const file = join(folder, paths.length === 0 ? 'download' : '', path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, content);
    }
    const download = await readDownloads(
      (paths.length === 0 ? ['download'] : paths).map((path) => join(folder, path)),
      EDITION,
    );
    download.discard();
    return download;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** A line per student: `name (id): the items of an attempt | those of the next`. */
export async function rows(files: Files, ...paths: readonly string[]): Promise<readonly string[]> {
  return (await read(files, ...paths)).students.map(rowOf).sort();
}

function rowOf({ name, id, attempts }: Student): string {
  const names = attempts.map(({ items }) => items.map((item) => (item.kind === 'path' ? item.name : item.address)));
  return `${name}${id === undefined ? '' : ` (${id})`}: ${names.map((each) => each.join(', ')).join(' | ')}`;
}
