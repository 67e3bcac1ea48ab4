import { BinaryWriter } from '@bufbuild/protobuf/wire';

/** A larger buffer is not kept for the next message. */
const KEPT_BYTES_MAX = 64 * 1024;

/**
 * Whether writers are used again. Only the process of a real store sets this name, before it loads anything else
 * (cli/reuse-writers). In a graded run, the stores share this module, so a solution could hide state in a writer that
 * it gets again after a crash.
 */
const REUSES_WRITERS = (globalThis as { readonly typekvReusesWriters?: boolean }).typekvReusesWriters === true;

let free: ReusedWriter | undefined;

/**
 * Can be used again as soon as it has returned its bytes, which are a copy. If an encoder throws before, the writer is
 * lost.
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

/** The writer for one message. New buffers would take most of the time in which small messages are encoded. */
export function nextWriter(): BinaryWriter {
  if (!REUSES_WRITERS) return new BinaryWriter();
  const writer = free ?? new ReusedWriter();
  free = undefined;
  return writer;
}
