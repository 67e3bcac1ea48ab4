/**
 * The control file has two copies of the last checkpoint, in one sector. A failed write can tear one of them, and a
 * flipped bit can spoil one. Then the other one counts.
 */
import { concatBytes } from '#kit/bytes';
import { checksum } from '#kit/design/checksum';
import type { Files } from '#kit/design/files';

import { damaged, encodeWords, wordAt } from './words';

const CONTROL = 'control';
const NEW_CONTROL = 'control.new';
const COPY_BYTES = 12;

export interface Checkpoint {
  /** Only records of the redo log with this number are valid. */
  readonly epoch: number;
  readonly end: number;
}

function encode({ epoch, end }: Checkpoint): Uint8Array {
  return encodeWords(checksum(encodeWords(epoch, end)), epoch, end);
}

function decode(copy: Uint8Array): Checkpoint | undefined {
  if (wordAt(copy, 0) !== checksum(copy.subarray(4, COPY_BYTES))) return undefined;
  return { epoch: wordAt(copy, 4), end: wordAt(copy, 8) };
}

export class Control {
  private constructor(
    private readonly files: Files,
    public last: Checkpoint,
    /** The copy that `last` was read from. We overwrite it second, because the other one may be torn already. */
    private readonly trusted: number,
  ) {}

  /** In a new store, creates the control file and the `others`. The rename is the commit point. */
  static async open(files: Files, others: readonly string[]): Promise<Control> {
    const names = (await files.list()).map((file) => file.name);
    if (!names.includes(CONTROL)) {
      for (const name of [...others, NEW_CONTROL]) if (!names.includes(name)) await files.create(name);
      const first = encode({ epoch: 0, end: 0 });
      await files.write(NEW_CONTROL, 0, concatBytes(first, first));
      await files.sync(NEW_CONTROL);
      await files.syncDirectory();
      await files.rename(NEW_CONTROL, CONTROL);
    }
    // An earlier process may have ended before these syncs.
    await files.syncDirectory();
    await files.sync(CONTROL);
    const bytes = await files.read(CONTROL, 0, 2 * COPY_BYTES);
    const copies = [decode(bytes), decode(bytes.subarray(COPY_BYTES))];
    const trusted = (copies[0]?.epoch ?? -1) > (copies[1]?.epoch ?? -1) ? 0 : 1;
    const last = copies[trusted];
    if (last === undefined) throw damaged('the control file');
    return new Control(files, last, trusted);
  }

  /** Begins the next epoch. That makes all records of the redo log invalid. */
  async advance(end: number): Promise<void> {
    const next = { epoch: this.last.epoch + 1, end };
    for (const copy of [1 - this.trusted, this.trusted])
      await this.files.write(CONTROL, copy * COPY_BYTES, encode(next));
    await this.files.sync(CONTROL);
    this.last = next;
  }
}
