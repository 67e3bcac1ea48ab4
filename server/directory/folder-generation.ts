/**
 * Tells the latest state of a store's folder from an older copy. The folder's **generation** is a number that grows
 * when the store starts, and when its process ends. It is written into the folder first, and then into `cluster.json`.
 * So after any crash, the latest folder has at least the recorded number, and a folder with a lower one is a copy.
 */
import { closeSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { basename, join } from 'node:path';

import { TypeKVError } from '#kit/errors';
import { writeDurably } from '#server/system/files';

import type { ClusterFile } from './cluster-record';

const NAME = 'GENERATION';
/** All numbers have the same length, so one small write replaces one with another. */
const DIGITS = 16;

type Generations = Pick<ClusterFile, 'generations'>;

/** Whether the store has used its folder since this copy was made. @throws TypeKVError `DiskError` */
export function isOldCopy(folder: string, record: Generations): boolean {
  return generationOf(folder) < recordedGeneration(folder, record);
}

export function recordedGeneration(folder: string, { generations }: Generations): number {
  return generations?.get(basename(folder)) ?? 0;
}

/** A folder of version 0.11.0 or earlier has the generation 0. @throws TypeKVError `DiskError` */
function generationOf(folder: string): number {
  const file = join(folder, NAME);
  try {
    const text = readFileSync(file, 'latin1');
    return /^\d+\n$/.test(text) ? Number(text) : 0;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0;
    throw new TypeKVError('DiskError', `${file} cannot be read: ${(error as Error).message}`);
  }
}

/**
 * The generation of a folder whose store runs. The file stays open, so that a copy which is put in the folder's place
 * meanwhile does not get the next number.
 */
export class OpenGeneration {
  readonly number: number;
  private readonly descriptor: number;

  /** Begins the next generation, durably. The store must have locked the folder. @throws TypeKVError `DiskError` */
  constructor(
    readonly folder: string,
    record: Generations,
  ) {
    this.number = Math.max(generationOf(folder), recordedGeneration(folder, record)) + 1;
    try {
      writeDurably(join(folder, NAME), lineOf(this.number));
      this.descriptor = openSync(join(folder, NAME), 'r+');
    } catch (error) {
      throw new TypeKVError('DiskError', `${folder} cannot be written to: ${(error as Error).message}`);
    }
  }

  /**
   * Writes the folder's last number, durably, and closes the file.
   * @returns false if the disk has refused it
   */
  close(last: number): boolean {
    try {
      const isWhole = writeSync(this.descriptor, lineOf(last), 0) === DIGITS + 1;
      fsyncSync(this.descriptor);
      return isWhole;
    } catch {
      return false;
    } finally {
      closeSync(this.descriptor);
    }
  }
}

function lineOf(generation: number): string {
  return `${String(generation).padStart(DIGITS, '0')}\n`;
}
