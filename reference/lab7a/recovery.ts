import type { FileInfo, Files } from '#kit/design/files';

import { type Manifest, recoverManifest } from './manifest';
import { Memtable } from './memtable';
import { recoverLog } from './write-ahead-log';

/** Gives out the names of logs and tables. Their numbers ascend, so they order the logs. */
export class FileNames {
  constructor(private lastNumber: number) {}

  /** All names so far have smaller numbers, and no later name has. */
  get nextNumber(): number {
    return this.lastNumber + 1;
  }

  /** A name that no file has. */
  next(kind: 'log' | 'table'): string {
    return `${++this.lastNumber}.${kind}`;
  }
}

/** The durable state of an engine. */
export interface Recovered {
  readonly manifest: Manifest;
  /** The entries that are in no table yet. */
  readonly memtable: Memtable;
  /** The logs that have these entries. */
  readonly logs: readonly string[];
  readonly names: FileNames;
}

/**
 * Reads the manifest, replays the logs, and removes what a crash has left over. It needs no free
 * space, and it can be interrupted and repeated at any point.
 */
export async function recover(files: Files): Promise<Recovered> {
  // If only the process has ended, we may see a manifest whose name is not durable yet.
  await files.syncDirectory();
  const found = await files.list();
  const manifest = await recoverManifest(files, found);
  const numbered = found
    .filter(({ name }) => /^\d+\.(log|table)$/.test(name))
    .sort((left, right) => numberOf(left) - numberOf(right));
  const logs = numbered.filter(
    (file) => file.name.endsWith('.log') && numberOf(file) >= manifest.firstLog,
  );

  const memtable = new Memtable();
  for (const log of logs) {
    for (const entry of await recoverLog(files, log, log === logs.at(-1))) memtable.add(entry);
  }

  const needed = new Set([...logs, ...manifest.tables].map(({ name }) => name));
  for (const { name } of numbered) if (!needed.has(name)) await files.remove(name);

  const names = new FileNames(Math.max(manifest.firstLog, ...numbered.map(numberOf)));
  return { manifest, memtable, logs: logs.map(({ name }) => name), names };
}

function numberOf({ name }: FileInfo): number {
  return Number.parseInt(name, 10);
}
