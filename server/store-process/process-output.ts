import { fstatSync, ftruncateSync, writeSync } from 'node:fs';
import { Writable } from 'node:stream';

/**
 * The error codes which mean that the reader has closed the pipe. Windows reports `EOF`. A socket between two Node
 * processes reports `ECONNRESET` if data was unread.
 */
const READER_IS_GONE: readonly (string | undefined)[] = ['EPIPE', 'EOF', 'ECONNRESET'];

export const NEWLINE = 0x0a;

/** Some output could not be written, for example because the disk is full. */
export class OutputLost extends Error {
  override readonly name = 'OutputLost';
  /** Whether the reader of a pipe has ended, as `head` does. */
  readonly isReaderGone: boolean;

  constructor(override readonly cause: NodeJS.ErrnoException) {
    super(cause.message);
    this.isReaderGone = READER_IS_GONE.includes(cause.code);
  }
}

let loss: OutputLost | undefined;

/**
 * Tracks write errors on stdout and stderr, so that `outputWritten` can report lost output. Call it before the first
 * output. After an error, the rest of that stream's output is dropped, and the process continues.
 */
export function guardOutput(): void {
  for (const [name, descriptor] of [['stdout', 1] as const, ['stderr', 2] as const]) {
    if (isFile(descriptor))
      Object.defineProperty(process, name, { value: new FileOutput(descriptor), configurable: true, enumerable: true });
    process[name].on('error', (error: NodeJS.ErrnoException) => {
      const lost = new OutputLost(error);
      // Messages are no results, so their reader may leave.
      if (name === 'stdout' || !lost.isReaderGone) loss ??= lost;
    });
  }
}

/**
 * Completes when all output has left this process. Wait for it before `process.exit`, which discards what a pipe has
 * not taken yet.
 *
 * @returns why some output could not be written
 */
export async function outputWritten(): Promise<OutputLost | undefined> {
  // Even an empty write fails if the reader of a socket has left, although that reader may have got everything.
  const busy = [process.stdout, process.stderr].filter(({ writableLength }) => writableLength > 0);
  await Promise.all(busy.map((stream) => new Promise((resolve) => stream.write('', resolve))));
  // A stream emits its error in a later tick.
  await new Promise((resolve) => setImmediate(resolve));
  return loss;
}

export function isFile(descriptor: number): boolean {
  try {
    return fstatSync(descriptor).isFile();
  } catch {
    return false;
  }
}

/**
 * A stream to a file that retries partial writes. Node's own stream treats a partial write as complete, and so loses
 * output silently on a full disk.
 */
class FileOutput extends Writable {
  constructor(readonly fd: number) {
    super({ decodeStrings: true });
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: (error?: Error) => void): void {
    let [sizeBefore, written] = [0, 0];
    try {
      sizeBefore = fstatSync(this.fd).size;
      while (written < chunk.length) written += writeSync(this.fd, chunk, written);
    } catch (error) {
      this.removeCutLine(sizeBefore, chunk.subarray(0, written));
      return done(error as Error);
    }
    done();
  }

  /** A cut line could pass for a whole one, and it would spoil the first line that the next command appends. */
  private removeCutLine(sizeBefore: number, written: Buffer): void {
    const wholeBytes = written.lastIndexOf(NEWLINE) + 1;
    try {
      // With another size, the end of the file belongs to somebody else.
      if (wholeBytes < written.length && fstatSync(this.fd).size === sizeBefore + written.length)
        ftruncateSync(this.fd, sizeBefore + wholeBytes);
    } catch {
      // The error of the write is the one to report.
    }
  }
}
