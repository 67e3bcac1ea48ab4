import { Buffer } from 'node:buffer';

import { hostFunction } from '#harness/workers/deep-freeze';

/**
 * The members of Node's `Buffer.prototype` that our replacement class does not copy, because they would give a solution
 * access to the real `Buffer` class or to Node's `inspect`. The replacement inherits `subarray` from `Uint8Array`.
 */
const NOT_TAKEN = ['constructor', 'inspect', 'parent', 'offset', 'slice', 'subarray'];

/**
 * Creates the `Buffer` of solutions. Node's small buffers share a memory pool, through which simulated stores could
 * share state; these buffers do not.
 */
export function makeBuffer(): unknown {
  class OwnBuffer extends Uint8Array {}
  const taken = Object.entries(Object.getOwnPropertyDescriptors(Buffer.prototype)).filter(
    ([name]) => !NOT_TAKEN.includes(name),
  );
  Object.defineProperties(OwnBuffer.prototype, {
    ...Object.fromEntries(
      taken.map(([name, { value }]) => [name, { value: typeof value === 'function' ? hostFunction(value) : value }]),
    ),
    slice: { value: Uint8Array.prototype.subarray },
  });
  const copy = (bytes: Uint8Array): OwnBuffer => new OwnBuffer(bytes);
  const functions = {
    from: (value: unknown, ...rest: number[]): OwnBuffer =>
      value instanceof ArrayBuffer
        ? new OwnBuffer(value, ...rest)
        : copy(Buffer.from(value as never, ...(rest as never[]))),
    alloc: (...call: Parameters<typeof Buffer.alloc>): OwnBuffer => copy(Buffer.alloc(...call)),
    // Always zero the memory: uninitialized memory would make a run irreproducible.
    allocUnsafe: (size: number): OwnBuffer => new OwnBuffer(size),
    concat: (...call: Parameters<typeof Buffer.concat>): OwnBuffer => copy(Buffer.concat(...call)),
    compare: (left: Uint8Array, right: Uint8Array): number => Buffer.compare(left, right),
    byteLength: (...call: Parameters<typeof Buffer.byteLength>): number => Buffer.byteLength(...call),
    isBuffer: (value: unknown): boolean => value instanceof OwnBuffer,
    isEncoding: (name: string): boolean => Buffer.isEncoding(name),
  };
  for (const [name, value] of Object.entries(functions))
    Object.defineProperty(OwnBuffer, name, { value: hostFunction<never[], unknown>(value) });
  return OwnBuffer;
}
