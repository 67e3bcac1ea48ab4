import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withRemedy } from '#server/leveldb/level-error';
import { ClusterError } from '#server/system/cluster-error';
import { realPath } from '#server/system/files';
import { PRIVATE_FILE_MODE } from '#server/system/private-files';

/** The content of `control.json`: how other processes of this user reach the control API of a running cluster. */
export interface ControlFile {
  /** The port of the control API on 127.0.0.1. */
  readonly port: number;
  /** The token that every request must send as `Authorization: Bearer TOKEN`. */
  readonly token: string;
}

/**
 * The directory for which the file was written. One of the two fields must match. A renamed directory keeps its inode.
 * The path is for file systems whose inode numbers change, such as overlayfs.
 */
interface Origin {
  readonly path: string;
  readonly inode: string;
}

function originOf(directory: string): Origin {
  const { dev, ino } = statSync(directory, { bigint: true });
  return { path: realPath(directory), inode: `${dev}:${ino}` };
}

const fileIn = (directory: string): string => join(directory, 'control.json');

/** Replaces the file. Only this user can read it. */
export function writeControlFile(directory: string, content: ControlFile): void {
  const file = fileIn(directory);
  // Remove the file first, because `mode` applies only when a file is created.
  rmSync(file, { force: true });
  const text = `${JSON.stringify({ ...content, origin: originOf(directory) })}\n`;
  writeFileSync(file, text, { mode: PRIVATE_FILE_MODE, flag: 'wx' });
}

/**
 * Reads `control.json`. Returns `undefined` if no cluster runs in the directory, if the file is incomplete, or if it
 * was copied from another directory.
 * @throws ClusterError if this process cannot read it, because then a cluster may well run
 */
export function readControlFile(directory: string): ControlFile | undefined {
  try {
    const here = originOf(directory);
    const text = readFileSync(fileIn(directory), 'utf8');
    const { port, token, origin } = JSON.parse(text) as Partial<ControlFile & { origin: Origin }>;
    if (origin?.inode !== here.inode && origin?.path !== here.path) return undefined;
    return typeof port === 'number' && typeof token === 'string' ? { port, token } : undefined;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === undefined || code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    throw new ClusterError(withRemedy(`${fileIn(directory)} cannot be read: ${message}`));
  }
}

/** Whether a supervisor has run in this directory, or in its original, without stopping. */
export function hasControlFile(directory: string): boolean {
  return existsSync(fileIn(directory));
}

export function removeControlFile(directory: string): void {
  rmSync(fileIn(directory), { force: true });
}
