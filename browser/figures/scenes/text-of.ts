/** Decodes a key or a value as UTF-8. This is safe, because scenes use only keys and values that are text. */
export function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
