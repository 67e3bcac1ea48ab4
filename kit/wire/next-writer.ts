import { BinaryWriter } from '@bufbuild/protobuf/wire';

/** A larger buffer is not kept for the next message. */
const KEPT_BYTES_MAX = 64 * 1024;

/**
 * Whether writers are reused. Only the process of a real store sets this global, before it loads anything else
 * (cli/reuse-writers). In a graded run, the stores share this module, so a solution could use a reused writer to keep
 * state across a crash.
 */
const REUSES_WRITERS = (globalThis as { readonly typekvReusesWriters?: boolean }).typekvReusesWriters === true;

let free: ReusedWriter | undefined;

/**
 * A writer that can be reused as soon as it has returned a copy of its bytes. If an encoder throws before that, the
 * writer is abandoned.
 */
class ReusedWriter extends BinaryWriter {
  override finish(): Uint8Array<ArrayBuffer> {
    const bytes = super.finish();
    if (bytes.length <= KEPT_BYTES_MAX) keep(this);
    return bytes;
  }
}

function keep(writer: ReusedWriter): void {
  free = writer;
}

/**
 * The writer for the next message. Reusing it matters, because allocating a buffer dominates the cost of encoding a
 * small message.
 */
export function nextWriter(): BinaryWriter {
  if (!REUSES_WRITERS) return new BinaryWriter();
  const writer = free ?? new ReusedWriter();
  free = undefined;
  return writer;
}
