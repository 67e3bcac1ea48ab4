import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { cloneRepository } from '#teach/class/submissions/clone-repository';
import { openSubmission } from '#teach/class/submissions/open-submission';
import { takeFiles } from '#teach/class/submissions/take-files';

import type { HandIn, HandInOptions, HandedItem } from './hand-in';
import { Unreadable } from './unreadable';

/** Finds the files to grade in what a student has handed in. */
export async function readHandIn(items: readonly HandedItem[], options: HandInOptions): Promise<HandIn> {
  const made = mkdtempSync(join(tmpdir(), 'typekv-class-'));
  try {
    const [first] = items;
    if (first?.kind === 'repository') await cloneRepository(first.address, made);
    const paths = items.filter((item) => item.kind === 'path');
    const folder = first?.kind === 'repository' ? made : await openSubmission(paths, made);
    const { files, notes } = takeFiles(folder, first!.source, options.parts);
    return { files, notes, account: [] };
  } catch (error) {
    if (!(error instanceof Unreadable)) throw error;
    return { files: new Map(), notes: [], account: [], problem: { state: 'unreadable', reason: error.message } };
  } finally {
    rmSync(made, { recursive: true, force: true });
  }
}
