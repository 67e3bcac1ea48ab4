import { closeSync, openSync, readSync, writeFileSync } from 'node:fs';

/** Bytes in memory or in a file. */
export interface StoredBytes {
  readonly size: number;
  /** The result is shorter if the bytes end earlier. */
  slice(start: number, length: number): Buffer;
}

/** Most hand-ins are smaller, and need no file. */
const MEMORY_BYTES_MAX = 16_000_000;

/** Holds the archives of a hand-in and their contents: the first few megabytes in memory, and the rest in one file. */
export class Spool {
  private memoryBytes = 0;
  private fileBytes = 0;
  private descriptor: number | undefined;
  private readonly descriptors: number[] = [];

  /** @param newPath returns the path for a temporary file, which the caller deletes */
  constructor(private readonly newPath: () => string) {}

  store(bytes: Uint8Array): StoredBytes {
    const size = bytes.length;
    if (this.memoryBytes + size <= MEMORY_BYTES_MAX) {
      this.memoryBytes += size;
      // Without a copy, a small view would keep its whole buffer alive.
      return inMemory(Buffer.from(bytes));
    }
    this.descriptor ??= this.open(this.newPath(), 'w+');
    writeFileSync(this.descriptor, bytes);
    this.fileBytes += size;
    return inFile(this.descriptor, { offset: this.fileBytes - size, size });
  }

  /** A file that is on disk already needs no copy. */
  link(path: string, size: number): StoredBytes {
    return inFile(this.open(path, 'r'), { offset: 0, size });
  }

  close(): void {
    for (const descriptor of this.descriptors) closeSync(descriptor);
  }

  private open(path: string, flags: string): number {
    const descriptor = openSync(path, flags);
    this.descriptors.push(descriptor);
    return descriptor;
  }
}

export function inMemory(bytes: Buffer): StoredBytes {
  return { size: bytes.length, slice: (start, length) => bytes.subarray(start, start + length) };
}

export function inFile(descriptor: number, { offset, size }: Record<'offset' | 'size', number>): StoredBytes {
  const slice = (start: number, length: number): Buffer => {
    if (start >= size) return Buffer.alloc(0);
    const bytes = Buffer.allocUnsafe(Math.min(length, size - start));
    return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, offset + start));
  };
  return { size, slice };
}

/** The bytes in pieces of one megabyte. */
export function* piecesOf(bytes: StoredBytes): Generator<Buffer> {
  for (let start = 0; start < bytes.size; start += 1 << 20) yield bytes.slice(start, 1 << 20);
}
