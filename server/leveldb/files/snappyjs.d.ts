declare module 'snappyjs' {
  /** @throws Error if the bytes are not compressed, or the result is longer than `maxLength` */
  export function uncompress(compressed: Uint8Array, maxLength?: number): Uint8Array;
}
