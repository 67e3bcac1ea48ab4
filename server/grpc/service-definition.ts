import type { MethodDefinition, ServiceDefinition } from '@grpc/grpc-js';

/** A method with any messages. */
export type AnyMethod = MethodDefinition<object, object>;

/**
 * A generated service, with its methods under the names of our tables. They are the names of the protocol with a small
 * first letter: `kvGC` for `/tinykvpb.TinyKv/KvGC`, which the generated code calls `kvGc`.
 */
export function serviceDefinition(generated: ServiceDefinition): Readonly<Record<string, AnyMethod>> {
  return Object.fromEntries(Object.values(generated).map((method) => [nameOf(method), method as AnyMethod]));
}

function nameOf({ path }: { readonly path: string }): string {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return name[0]!.toLowerCase() + name.slice(1);
}
