import { BinaryWriter } from '@bufbuild/protobuf/wire';

/**
 * The maximum size of a message whose writer is reused. The writer of a larger message is dropped, to free its buffer.
 */
const KEPT_BYTES_MAX = 64 * 1024;

/**
 * Whether protobuf writers are reused. Only the process of a real store sets this global, before it loads anything else
 * (cli/reuse-writers). Graded runs must not reuse writers: their simulated stores share this module, so a solution
 * could hide state in a writer and keep it across a crash.
 */
const REUSES_WRITERS = (globalThis as { readonly typekvReusesWriters?: boolean }).typekvReusesWriters === true;

let free: ReusedWriter | undefined;

/** Writes a small number without the bigint that the library makes of it. The bytes are the same. */
export class NumberWriter extends BinaryWriter {
  override uint64(value: string | number | bigint): this {
    return typeof value === 'number' && value >>> 0 === value ? this.uint32(value) : super.uint64(value);
  }
}

/**
 * A writer that can be reused as soon as it has returned a copy of its bytes. If an encoder throws before that, the
 * writer is abandoned.
 */
class ReusedWriter extends NumberWriter {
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
