/**
 * The descriptors of our `.proto` files, for gRPC reflection. This module is loaded lazily, because most servers never
 * get a reflection request.
 */
import { createFileRegistry, type DescFile, fromBinary, toBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { DESCRIPTORS } from '#cluster/services/gen/descriptors';

const registry = createFileRegistry(fromBinary(FileDescriptorSetSchema, Buffer.from(DESCRIPTORS, 'base64')));

/** The file with this name and those that it imports; `undefined` if there is none. */
export function fileNamed(name: string): Uint8Array[] | undefined {
  const file = [...registry.files].find(({ proto }) => proto.name === name);
  return file && withImports(file);
}

/** Like `fileNamed`, for the file that declares a message, an enum, a service, or a method. */
export function fileDeclaring(symbol: string): Uint8Array[] | undefined {
  const declared = registry.get(symbol) ?? registry.getService(symbol.slice(0, symbol.lastIndexOf('.')));
  const isDeclared =
    declared?.typeName === symbol ||
    (declared?.kind === 'service' && declared.methods.some(({ name }) => symbol.endsWith(`.${name}`)));
  return isDeclared ? withImports(declared!.file) : undefined;
}

function withImports(file: DescFile): Uint8Array[] {
  const found = new Set<DescFile>();
  const add = (next: DescFile): void => {
    if (found.has(next)) return;
    found.add(next);
    next.dependencies.forEach(add);
  };
  add(file);
  return [...found].map(({ proto }) => toBinary(FileDescriptorProtoSchema, proto));
}
