import type { Files } from '#grader/mutants/files';
import { referenceFiles } from '#grader/mutants/inject-mutant';

import { WarmGrader } from '../warm-grader';
import { type Measured, measureOnly } from './advice-of';

/** A file of the reference, and pairs of a text in it and its replacement. `$&` in a replacement is that text. */
export type Change = readonly [file: string, ...texts: string[]];

/** Returns a function that runs only the measurements of a part, on a copy of the reference with a change. */
export function measurer(grader = new WarmGrader()): (part: string, change: Change) => Promise<Measured> {
  return (part, change) => {
    const { pool, folders } = grader.load(changedFiles(change));
    return measureOnly(pool, folders, [part]);
  };
}

export function changedFiles([file, ...texts]: Change): Files {
  const files = new Map(referenceFiles());
  const path = `reference/${file}.ts`;
  for (let i = 0; i < texts.length; i += 2) {
    expect(files.get(path)).toContain(texts[i]);
    files.set(path, files.get(path)!.replace(texts[i]!, texts[i + 1]!));
  }
  return files;
}
