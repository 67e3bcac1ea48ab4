import { Unavailable } from '#kit/unavailable';
import { isOutputInsideLine, keepOutputPrivate, printData, syncOutput } from '#operations/data-output';

import type { ChangeSink } from './follow';
import type { ChangeLines } from './key-lines';
import type { PositionFile } from './position-file';

export interface PrinterOptions {
  readonly lines: ChangeLines;
  readonly file: PositionFile | undefined;
  /** Whether resolved timestamps are printed, too. */
  readonly showsResolved: boolean;
}

/**
 * Prints changes, one per line. A position is saved only after the changes before it were written, and synced if they
 * go to a file. The sink throws `OutputLost` if that fails.
 */
export function printer({ lines, file, showsResolved }: PrinterOptions): ChangeSink {
  keepOutputPrivate();
  let last = -1n;
  let isSynced = true;
  // The first change must not continue a line that an earlier feed has left unfinished.
  let lineEnd = isOutputInsideLine() ? '\n' : '';
  const write = async (text: string): Promise<void> => {
    await printData(lineEnd + text);
    lineEnd = '';
    isSynced = false;
  };
  const save = (position: bigint): void => {
    if (file === undefined) return;
    if (!isSynced) syncOutput();
    isSynced = true;
    file.write(position);
  };
  return async ({ transactions, resolved }) => {
    try {
      await lines.refresh();
    } catch (error) {
      if (error instanceof Unavailable) return { what: 'the definition of the table' };
      throw error;
    }
    for (const { changes } of transactions) {
      const texts: string[] = [];
      for (const change of changes) texts.push(`${await lines.lineOf(change)}\n`);
      await write(texts.join(''));
    }
    if (resolved <= last) return undefined;
    await lines.checkComplete(resolved);
    if (showsResolved) await write(`${JSON.stringify({ resolved: resolved.toString() })}\n`);
    save(resolved);
    last = resolved;
    return undefined;
  };
}
