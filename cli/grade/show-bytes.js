'use strict';
/**
 * Makes VS Code's debugger show bytes as text: `bytes(4) "key\x00"`. Each configuration in `.vscode/launch.json` loads
 * this file with `node -r`. Students' projects have its path in their copies, so the file must not move.
 *
 * The debugger does not apply `customDescriptionGenerator` to arrays. So `customPropertiesGenerator` replaces the
 * fields of the object or scope that has the bytes.
 */
const { isUint8Array } = require('node:util').types;

const SHOWN_BYTES_MAX = 200;

/**
 * Returns the object whose fields the debugger lists in place of those of `owner`. It calls no getter of `owner`, and
 * does not change it.
 * @param {object} owner
 * @returns {object}
 */
function showBytes(owner) {
  const fields = Object.getOwnPropertyDescriptors(owner);
  const withBytes = Object.values(fields).filter(({ value }) => isUint8Array(value));
  // A copy would lack the private fields and the entries of a `Map`.
  if (withBytes.length === 0) return owner;
  for (const field of withBytes) field.value = describeBytes(field.value);
  return Object.create(Object.getPrototypeOf(owner), fields);
}

/**
 * The debugger shows the result of `toString` beside the name of a field. The method is in the prototype, so that it
 * is not listed as a field itself.
 * @param {Uint8Array} bytes
 */
function describeBytes(bytes) {
  const characters = String.fromCharCode(...bytes.subarray(0, SHOWN_BYTES_MAX));
  // Escape all that is not printable ASCII, and the backslash.
  const text = characters.replace(/[^ -~]|\\/g, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`);
  const rest = bytes.length > SHOWN_BYTES_MAX ? '…' : '';
  const description = `bytes(${bytes.length}) "${text}"${rest}`;
  return { __proto__: { toString: () => description }, text, bytes };
}

// The debugger cannot call `require`. jest's sandbox has its own globals, but it copies the fields of `process`.
Object.assign(process, { typekvShowBytes: showBytes });
