declare const harden: (<Value>(value: Value) => Value) | undefined;

/** Members of Node's class that give away the class itself. `subarray` is inherited. */
const NOT_TAKEN = ['constructor', 'parent', 'offset', 'slice', 'subarray'];

let made: unknown;

/**
 * `Buffer` for solutions of the first release, which did not refuse this name. Small buffers of Node share their
 * memory, and so would stores: these have their own. The class is frozen if the process is locked down, so stores
 * cannot keep state on it.
 */
export function bufferOfFirstRelease(): unknown {
  return (made ??= typeof harden === 'function' ? harden(makeBuffer()) : makeBuffer());
}

function makeBuffer(): unknown {
  class OwnBuffer extends Uint8Array {}
  const taken = Object.entries(Object.getOwnPropertyDescriptors(Buffer.prototype)).filter(
    ([name]) => !NOT_TAKEN.includes(name),
  );
  Object.defineProperties(OwnBuffer.prototype, {
    ...Object.fromEntries(taken),
    slice: { value: Uint8Array.prototype.subarray },
  });
  const copy = (bytes: Uint8Array): OwnBuffer => new OwnBuffer(bytes);
  const functions = {
    from: (value: unknown, ...rest: number[]): OwnBuffer =>
      value instanceof ArrayBuffer
        ? new OwnBuffer(value, ...rest)
        : copy(Buffer.from(value as never, ...(rest as never[]))),
    alloc: (...call: Parameters<typeof Buffer.alloc>): OwnBuffer => copy(Buffer.alloc(...call)),
    // Used memory would make a run irreproducible.
    allocUnsafe: (size: number): OwnBuffer => new OwnBuffer(size),
    concat: (...call: Parameters<typeof Buffer.concat>): OwnBuffer => copy(Buffer.concat(...call)),
    compare: (left: Uint8Array, right: Uint8Array): number => Buffer.compare(left, right),
    byteLength: (...call: Parameters<typeof Buffer.byteLength>): number => Buffer.byteLength(...call),
    isBuffer: (value: unknown): boolean => value instanceof OwnBuffer,
    isEncoding: (name: string): boolean => Buffer.isEncoding(name),
  };
  for (const [name, value] of Object.entries(functions)) Object.defineProperty(OwnBuffer, name, { value });
  return OwnBuffer;
}
