import { fstatSync, writeSync } from 'node:fs';
import { Writable } from 'node:stream';

/**
 * The error codes which mean that the reader has closed the pipe. Windows reports `EOF`. A socket between two Node
 * processes reports `ECONNRESET` if data was unread.
 */
const READER_IS_GONE: readonly (string | undefined)[] = ['EPIPE', 'EOF', 'ECONNRESET'];

let problem: NodeJS.ErrnoException | undefined;
let isUseful = true;

/**
 * Tracks write errors on stdout and stderr, so that `outputWritten` can report lost output. Call it before the first
 * output. If a reader closes the pipe, as `head` does, the rest of the output is dropped, and the process continues.
 */
export function guardOutput(): void {
  for (const [name, descriptor] of [['stdout', 1] as const, ['stderr', 2] as const]) {
    if (isFile(descriptor))
      Object.defineProperty(process, name, { value: new FileOutput(descriptor), configurable: true, enumerable: true });
    process[name].on('error', (error: NodeJS.ErrnoException) => {
      if (!READER_IS_GONE.includes(error.code)) problem ??= error;
      if (name === 'stdout') isUseful = false;
    });
  }
}

/**
 * Completes when all output has left this process. Wait for it before `process.exit`, which discards what a pipe has
 * not taken yet.
 *
 * @returns why some output could not be written, for example because the disk is full
 */
export async function outputWritten(): Promise<NodeJS.ErrnoException | undefined> {
  await Promise.all(
    [process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write('', resolve))),
  );
  return problem;
}

/** Whether stdout can still be written. If not, a command that only prints can exit. */
export function isOutputUseful(): boolean {
  return isUseful;
}

function isFile(descriptor: number): boolean {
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
    try {
      for (let written = 0; written < chunk.length;) written += writeSync(this.fd, chunk, written);
      done();
    } catch (error) {
      done(error as Error);
    }
  }
}
