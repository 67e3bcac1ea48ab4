/** Keeps `class`, `term` and `exam` from overwriting a file that the staff has edited or added. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { print } from '#cli/print';
import { asJson } from '#grader/output/write-results';
import { table, text } from '#grader/shapes';
import { replaceFile } from '#server/system/files';

import { readCachedJson, writeWhole } from './stored-files';

type Hashes = Record<string, string>;

/** Earlier versions and interrupted runs have recorded no hash. Then we recognize these files by their form. */
const FORMS: readonly (readonly [path: RegExp, content: RegExp])[] = [
  [/(?:^|\/)(?:index|similar)\.html$/, /script-src 'nonce-/],
  [/^class\.csv$/, /^\ufeffname,key,/],
  [/^(?:import|feedback)-/, /^(?:\ufeff|Student,ID,SIS|PK)|,#\r\n/],
];

/** The hashes of the files that a command has written into the folder `out`. All paths start at that folder. */
export class FileHashes {
  constructor(
    private readonly out: string,
    private readonly recordFile = join(out, '.hashes.json'),
  ) {}

  /** Call it before you write or remove these paths. It moves the staff's files aside, and forgets the hashes. */
  release(paths: readonly string[]): void {
    const hashes = this.read();
    for (const path of paths) if (!this.isOwn(path, hashes[path])) moveAside(join(this.out, path));
    const others = Object.entries(hashes).filter(([path]) => !paths.includes(path));
    if (others.length < Object.keys(hashes).length) writeWhole(this.recordFile, asJson(Object.fromEntries(others)));
  }

  /** Call it with all our files when they are written. A file that was not released keeps its hash. */
  record(paths: readonly string[]): void {
    const hashes = this.read();
    const entries = paths.map((path) => [path, hashes[path] ?? this.hash(path)]);
    writeWhole(this.recordFile, asJson(Object.fromEntries(entries)));
  }

  private read(): Hashes {
    return readCachedJson<Hashes>(this.recordFile, table(text)) ?? {};
  }

  private isOwn(path: string, hash: string | undefined): boolean {
    if (hash !== undefined) return hash === this.hash(path);
    return FORMS.every(([name, form]) => !name.test(path) || form.test(String(this.content(path))));
  }

  private hash(path: string): string {
    return createHash('sha256').update(this.content(path)).digest('hex');
  }

  private content(path: string): Buffer | string {
    const file = join(this.out, path);
    if (!existsSync(file)) return '';
    return statSync(file).isFile() ? readFileSync(file) : 'a folder';
  }
}

/** Frees a name that a file of the staff has: `results.json` becomes `results.json.yours`. */
export function moveAside(file: string): void {
  if (!existsSync(file)) return;
  let aside = `${file}.yours`;
  for (let n = 2; existsSync(aside); n++) aside = `${file}.yours-${n}`;
  replaceFile(file, aside);
  print(`Moved your file to ${aside}, because TypeKV needs its name.`);
}
