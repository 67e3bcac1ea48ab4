/**
 * classic-level 3.0 frees a written batch, and the last entries that a closed iterator has read, only when V8 collects
 * their handles in a full garbage collection. But it does not tell V8 their size. So V8 sees no reason to collect, and
 * a store grows by about every byte that it reads or writes, until its heap happens to fill.
 */

/** A collection is requested after this much garbage. */
const GARBAGE_BYTES_MAX = 32 * 1024 * 1024;

/** V8 starts an incremental collection when memory outside of its heap has grown by 64 MiB. */
const PRESSURE_BYTES = 72 * 1024 * 1024;

/** The native memory of a handle without data: an estimate. */
const HANDLE_BYTES = 512;

let garbageBytes = 0;

/** A weak reference survives the collections of young objects, as the handles do. */
const pressure: { buffer?: WeakRef<ArrayBuffer> } = {};

/** Counts a batch or an iterator that is no longer used. @param bytes the size of its data */
export function addNativeGarbage(bytes: number): void {
  garbageBytes += HANDLE_BYTES + bytes;
  if (garbageBytes < GARBAGE_BYTES_MAX) return;
  garbageBytes = 0;
  // The buffer is never touched, so it takes address space, but no memory.
  pressure.buffer = new WeakRef(new ArrayBuffer(PRESSURE_BYTES));
}
