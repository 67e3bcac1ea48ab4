/** `node:buffer` for a browser. Unlike Node, the package refuses a plain `Uint8Array` in `equals` and `copy`. */
import { Buffer } from 'buffer';

const { equals, copy } = Buffer.prototype as Buffer;

const view = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);

Object.assign(Buffer.prototype as Buffer, {
  equals(other: Uint8Array): boolean {
    return equals.call(this, view(other));
  },
  copy(target: Uint8Array, ...range: [number?, number?, number?]): number {
    return copy.call(this, view(target), ...range);
  },
});

export { Buffer };
