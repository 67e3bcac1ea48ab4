import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { join, sep } from 'node:path';

import type { Mutant } from '#grader/mutants/mutants';
import { UsageError } from '#grader/usage-error';
import { decodeText } from '#kit/decode-text';
import { PART_FOLDERS } from '#kit/parts';

import { changedPaths } from '../git-patch';

export const HALVES = ['tuning', 'held-out'] as const;

/** Weights and thresholds are chosen with the `tuning` half only, so that the other half can measure them. */
export type Half = (typeof HALVES)[number];

export function halfWith({ id }: Pick<Mutant, 'id'>): Half {
  return HALVES[createHash('sha256').update(id).digest()[0]! % 2]!;
}

/**
 * `size` items at equal distances, so that each part has its share of the sample.
 * @param seed shifts the sample within these distances. Default: it takes the middle of each
 */
export function evenSample<Item>(items: readonly Item[], size = items.length, seed?: string): readonly Item[] {
  if (size >= items.length) return items;
  const shift = seed === undefined ? 0.5 : createHash('sha256').update(seed).digest().readUInt32BE() / 2 ** 32;
  return Array.from({ length: size }, (_, i) => items[Math.floor(((i + shift) * items.length) / size)]!);
}

/** A mutant of `--patches`: a git patch against any correct solution. */
export interface PatchMutant extends Pick<Mutant, 'id' | 'part' | 'name'> {
  readonly patch: string;
}

/**
 * The folder of the first part that a patch changes, and what its paths have before that folder, such as `reference/`.
 * `undefined` if it changes no part.
 */
export function patchedPart(patch: string): { readonly part: string; readonly prefix: string } | undefined {
  const paths = changedPaths(patch).map((path) => `/${path}`);
  for (const part of PART_FOLDERS) {
    const path = paths.find((each) => each.includes(`/${part}/`));
    if (path !== undefined) return { part, prefix: path.slice(1, path.lastIndexOf(`/${part}/`) + 1) };
  }
  return undefined;
}

/**
 * The mutants in a folder of patches and its subfolders. The id of each is its path, without `.patch`.
 *
 * @throws UsageError if there is no such folder, or if a patch changes no part
 */
export function readMutants(folder: string): readonly PatchMutant[] {
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`--patches ${folder}: there is no such folder.`);
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.patch'));
  return paths.sort().map((path) => {
    const [file, name] = [join(folder, path), path.replaceAll(sep, '/').replace(/\.patch$/, '')];
    const patch = decodeText(readFileSync(file));
    const part = patchedPart(patch)?.part;
    if (part === undefined) throw new UsageError(`${file} changes no file in the folder of a part, such as lab1/.`);
    return { id: name, part, name, patch };
  });
}
