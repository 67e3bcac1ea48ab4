import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';

import { BATCH_COMMANDS_MAX, decodeRequest } from './decode-request';

/** A method with any messages. */
export type AnyMethod = MethodDefinition<object, object>;

/**
 * Renames the methods of a generated service to match our method tables, which use the protocol's name with a
 * lower-case first letter. For example, `/tinykvpb.TinyKv/KvGC` becomes `kvGC`, while the generated code calls it
 * `kvGc`. Requests are read with the limits of `decodeRequest`.
 */
export function serviceDefinition(generated: ServiceDefinition): Readonly<Record<string, AnyMethod>> {
  return Object.fromEntries(Object.values(generated).map((method) => [nameOf(method), limited(method as AnyMethod)]));
}

function limited(method: AnyMethod): AnyMethod {
  const fieldsMax = nameOf(method) === 'commands' ? BATCH_COMMANDS_MAX : undefined;
  return { ...method, requestDeserialize: (bytes) => decodeRequest(method.requestDeserialize, bytes, fieldsMax) };
}

function nameOf({ path }: { readonly path: string }): string {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return name[0]!.toLowerCase() + name.slice(1);
}

/** The same bytes as a `Buffer`, as grpc-js needs them. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** The outcome of a gRPC call: its response or its error. */
export type Outcome<Response, Reason = unknown> = { readonly response: Response } | { readonly error: Reason };

/** The same bytes as a plain `Uint8Array`. The bytes in a decoded message are views of the same class as its input. */
export function asBytes(buffer: Uint8Array): Uint8Array {
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength);
}
