import { Unavailable } from '#kit/unavailable';

import type { ChangeSink } from './follow';
import type { ChangeLines } from './key-lines';
import type { PositionFile } from './position-file';

export interface PrinterOptions {
  readonly lines: ChangeLines;
  readonly file: PositionFile | undefined;
  /** Whether resolved timestamps are printed, too. */
  readonly showsResolved: boolean;
}

/** Prints changes, one per line. The position is saved only after the output has been flushed. */
export function printer({ lines, file, showsResolved }: PrinterOptions): ChangeSink {
  let last = -1n;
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
    file?.write(resolved);
    last = resolved;
    return undefined;
  };
}

function write(text: string): Promise<void> {
  return new Promise((resolve) => process.stdout.write(text, () => resolve()));
}
