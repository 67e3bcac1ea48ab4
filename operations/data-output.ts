/** Prints a cluster's data to standard output. Unlike a message, they must not be lost, nor shown to other users. */
import { closeSync, fstatSync, fsyncSync, openSync, readFileSync, readSync } from 'node:fs';

import { UsageError } from '#grader/usage-error';
import { NEWLINE, OutputLost, isFile } from '#server/store-process/process-output';
import { restrictToOwner } from '#server/system/private-files';

/** Lines are collected until they have this many characters, because a write for each line would be slow. */
export const CHUNK_CHARACTERS = 64 * 1024;

/**
 * Completes when the system has taken the text. So a command that waits for it is no faster than its reader, and needs
 * little memory.
 * @throws OutputLost; UsageError as `keepOutputPrivate` does
 */
export async function printData(text: string): Promise<void> {
  if (text === '') return;
  keepOutputPrivate();
  await new Promise<void>((resolve, reject) =>
    process.stdout.write(text, (error) => (error ? reject(new OutputLost(error)) : resolve())),
  );
}

/**
 * The shell creates the file of `> FILE` with the usual permissions, so we remove those of other users.
 * @throws UsageError if that is not possible
 */
export function keepOutputPrivate(): void {
  const { fd } = process.stdout;
  if (isFile(fd) && !restrictToOwner(fd))
    throw new UsageError(
      'Other users can read the file that gets the output, and you may not change that. Use another file. ' +
        'If they may see the data, write through a pipe: | cat >> FILE',
    );
}

/** If the output is a file, makes what was printed survive a power failure. @throws OutputLost */
export function syncOutput(): void {
  const { fd } = process.stdout;
  try {
    if (isFile(fd)) fsyncSync(fd);
  } catch (error) {
    throw new OutputLost(error as Error);
  }
}

/**
 * Whether the output is a file in which the next text would not begin a line. That happens if an earlier command was
 * killed during a write. Only Linux lets us read a file that the shell has opened for writing; elsewhere it is false.
 */
export function isOutputInsideLine(): boolean {
  const { fd } = process.stdout;
  if (!isFile(fd)) return false;
  try {
    const { size } = fstatSync(fd);
    // The commands of a loop share their offset. It is beyond the end if one of them has removed a cut line.
    const [, offset] = /^pos:\s*(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${fd}`, 'latin1')) ?? [];
    return Number(offset) > size || (size > 0 && byteAt(`/proc/self/fd/${fd}`, size - 1) !== NEWLINE);
  } catch {
    return false;
  }
}

function byteAt(file: string, position: number): number | undefined {
  const descriptor = openSync(file, 'r');
  try {
    const bytes = new Uint8Array(1);
    readSync(descriptor, bytes, { position });
    return bytes[0];
  } finally {
    closeSync(descriptor);
  }
}
