/** All files consist of 32-bit words and raw bytes. */
import { TypeKVError } from '#kit/errors';

export function encodeWords(...words: readonly number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(4 * words.length));
  words.forEach((word, i) => view.setUint32(4 * i, word));
  return new Uint8Array(view.buffer);
}

export function wordAt(bytes: Uint8Array, offset: number): number {
  if (offset + 4 > bytes.length) throw damaged('a file ends too early');
  return new DataView(bytes.buffer, bytes.byteOffset).getUint32(offset);
}

export function damaged(what: string): TypeKVError {
  return new TypeKVError('DiskError', `the store is damaged: ${what}`);
}
