/**
 * The bytes of all keys, values and other binary fields in a request or a response.
 * @param bytesPerElement is added for each element of a list, for the memory that it needs besides its bytes
 */
export function payloadBytes(message: unknown, bytesPerElement = 0): number {
  if (typeof message !== 'object' || message === null) return 0;
  if (ArrayBuffer.isView(message)) return message.byteLength;
  let bytes = Array.isArray(message) ? bytesPerElement * message.length : 0;
  for (const field of Array.isArray(message) ? message : Object.values(message))
    bytes += payloadBytes(field, bytesPerElement);
  return bytes;
}
