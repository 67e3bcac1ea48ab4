import fs from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

import { type FileInfo, type Files, checkFileName, checkFileNumbers, isFileName } from '#kit/design/files';
import { TypeKVError } from '#kit/errors';
import { removeFile, replaceFile, syncFolderInBackground } from '#server/system/files';

import { OpenFiles } from './open-files';

/**
 * A small read or write usually reaches only the page cache, and costs less than the trip through Node's thread pool.
 * So it blocks the thread.
 */
const BLOCKING_BYTES_MAX = 64 * 1024;
/**
 * A compaction can consist of thousands of small calls, and no timer or socket is served between blocking ones. So
 * after this time without a turn of the event loop, a call goes through the thread pool.
 */
const BLOCKING_MS_MAX = 4;

/** `Files` on a directory that exists. The caller makes sure that nobody else uses the directory. */
export class DirectoryFiles implements Files {
  private readonly open: OpenFiles;
  private readonly calls = new Set<Promise<unknown>>();
  /** The time of the first blocking call in this turn of the event loop. */
  private blockingSince: number | undefined;
  private isClosed = false;
  private hasFailedSync = false;

  /** @param synced called after each sync of a file */
  constructor(
    private readonly directory: string,
    private readonly synced?: (durationMs: number) => void,
  ) {
    this.open = new OpenFiles(directory);
  }

  list(): Promise<readonly FileInfo[]> {
    return this.call('list', [], () => {
      // File managers leave files such as `.DS_Store`.
      const names = fs.readdirSync(this.directory).filter(isFileName);
      return names.sort().map((name) => ({ name, size: fs.statSync(this.path(name)).size }));
    });
  }

  create(name: string): Promise<void> {
    return this.call('create', [name], () => fs.closeSync(fs.openSync(this.path(name), 'wx')));
  }

  read(name: string, offset: number, length: number): Promise<Uint8Array> {
    return this.call('read', [name], () => {
      checkFileNumbers({ offset, length });
      return this.open.use(name, (descriptor) =>
        this.mayBlock(length) ? readNow(descriptor, offset, length) : readInBackground(descriptor, offset, length),
      );
    });
  }

  write(name: string, offset: number, bytes: Uint8Array): Promise<void> {
    return this.call('write', [name], () => {
      checkFileNumbers({ offset });
      return this.open.use(name, (descriptor) =>
        (this.mayBlock(bytes.length) ? writeNow : writeInBackground)(descriptor, offset, bytes),
      );
    });
  }

  truncate(name: string, size: number): Promise<void> {
    return this.call('truncate', [name], () => {
      checkFileNumbers({ size });
      return this.open.use(name, (descriptor) => promisify(fs.ftruncate)(descriptor, size));
    });
  }

  sync(name: string): Promise<void> {
    return this.call('sync', [name], async () => {
      const began = performance.now();
      await this.open.use(name, (descriptor) => this.syncWith(() => promisify(fs.fdatasync)(descriptor)));
      this.synced?.(performance.now() - began);
    });
  }

  rename(from: string, to: string): Promise<void> {
    return this.call('rename', [from, to], () =>
      this.open.whileClosed([from, to], () => replaceFile(this.path(from), this.path(to))),
    );
  }

  remove(name: string): Promise<void> {
    return this.call('remove', [name], () => this.open.whileClosed([name], () => removeFile(this.path(name))));
  }

  syncDirectory(): Promise<void> {
    return this.call('sync', [], () => this.syncWith(() => syncFolderInBackground(this.directory)));
  }

  /** Completes after the calls in flight. Later calls fail, because the directory may have a new owner. */
  async close(): Promise<void> {
    this.isClosed = true;
    await Promise.allSettled(this.calls);
    await this.open.closeAll();
  }

  /**
   * After a failed sync, Linux treats the unwritten pages as clean, and the next sync succeeds without them (Rebello et
   * al., "Can Applications Recover from fsync Failures?", 2020). So no later sync may succeed.
   */
  private async syncWith(sync: () => Promise<void>): Promise<void> {
    try {
      await sync();
    } catch (error) {
      this.hasFailedSync = true;
      throw error;
    }
    if (this.hasFailedSync) throw new Error('an earlier sync has failed, so writes may be lost');
  }

  private async call<Result>(verb: string, names: string[], act: () => Result | Promise<Result>): Promise<Result> {
    let call: Result | Promise<Result> | undefined;
    try {
      for (const name of names) checkFileName(name);
      if (this.isClosed) throw new Error('the engine is closed');
      call = act();
      if (call instanceof Promise) this.calls.add(call);
      return await call;
    } catch (error) {
      if (error instanceof TypeKVError) throw error;
      throw new TypeKVError('DiskError', `cannot ${verb} ${this.path(names[0] ?? '')}: ${(error as Error).message}`);
    } finally {
      if (call instanceof Promise) this.calls.delete(call);
    }
  }

  private mayBlock(bytes: number): boolean {
    if (bytes > BLOCKING_BYTES_MAX) return false;
    if (this.blockingSince !== undefined) return performance.now() - this.blockingSince < BLOCKING_MS_MAX;
    this.blockingSince = performance.now();
    setImmediate(() => (this.blockingSince = undefined));
    return true;
  }

  private path(name: string): string {
    return join(this.directory, name);
  }
}

function readNow(descriptor: number, offset: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let done = 0; done < length;) {
    const count = fs.readSync(descriptor, bytes, done, length - done, offset + done);
    if (count === 0) return bytes.slice(0, done);
    done += count;
  }
  return bytes;
}

async function readInBackground(descriptor: number, offset: number, lengthMax: number): Promise<Uint8Array> {
  // The caller may ask for much more than the file has.
  const length = Math.max(0, Math.min(lengthMax, fs.fstatSync(descriptor).size - offset));
  const bytes = new Uint8Array(length);
  for (let done = 0; done < length;) {
    const { bytesRead } = await promisify(fs.read)(descriptor, bytes, done, length - done, offset + done);
    if (bytesRead === 0) return bytes.slice(0, done);
    done += bytesRead;
  }
  return bytes;
}

function writeNow(descriptor: number, offset: number, bytes: Uint8Array): void {
  for (let done = 0; done < bytes.length;)
    done += fs.writeSync(descriptor, bytes, done, bytes.length - done, offset + done);
}

async function writeInBackground(descriptor: number, offset: number, bytes: Uint8Array): Promise<void> {
  for (let done = 0; done < bytes.length;)
    done += (await promisify(fs.write)(descriptor, bytes, done, bytes.length - done, offset + done)).bytesWritten;
}
