import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { THIS_SYSTEM } from '#server/system/system';

/** The name and the sources of protoc, for messages. */
export const PROTOC = 'protoc (Debian: protobuf-compiler; macOS: protobuf; npm: grpc-tools)';

/** One run of protoc. */
export interface Generation {
  /** The folder whose subfolder `gen` receives the generated code. */
  readonly folder: string;
  /** The folder of the `.proto` files to generate from. */
  readonly sources: string;
  /** The folders of the `.proto` files that the sources import. */
  readonly imports: readonly string[];
  /** Options of ts-proto, in addition to the common ones. */
  readonly options: readonly string[];
}

const COMMON_OPTIONS = [
  'esModuleInterop=true',
  // 64-bit fields: bigint, or number if the field has `[jstype = JS_NUMBER]`.
  'forceLong=bigint',
  'useJsTypeOverride=true',
  // A field that is a message may be absent; the others always have a value.
  'useOptionals=messages',
  'useExactTypes=false',
  'unrecognizedEnum=false',
  'outputJsonMethods=false',
  // The output must not depend on which protoc is installed.
  'annotateFilesWithVersion=false',
];

/** The command to run protoc: the one of grpc-tools if that package is installed, else the one on the PATH, if any. */
export function findProtoc(): string | undefined {
  const bundled = protocOfGrpcTools();
  if (bundled !== undefined) return bundled;
  return spawnSync('protoc', ['--version']).status === 0 ? 'protoc' : undefined;
}

function protocOfGrpcTools(): string | undefined {
  const folder = packageFolder('grpc-tools');
  if (folder === undefined) return undefined;
  // The package may be installed without the binary, which its install step downloads.
  return ['protoc', 'protoc.exe'].map((name) => join(folder, 'bin', name)).find((path) => existsSync(path));
}

function packageFolder(name: string): string | undefined {
  try {
    return dirname(require.resolve(`${name}/package.json`));
  } catch {
    return undefined;
  }
}

/** Generates into `output`, which exists. Returns the error message, or `undefined`. */
export function runProtoc(protoc: string, generation: Generation, output: string): string | undefined {
  return run(protoc, generation, [
    `--plugin=protoc-gen-ts_proto=${pluginPath()}`,
    `--ts_proto_out=${output}`,
    `--ts_proto_opt=${[...COMMON_OPTIONS, ...generation.options].join(',')}`,
  ]);
}

/**
 * Writes the sources and all files that they import into `output`, as a google.protobuf.FileDescriptorSet. Returns the
 * error message, or `undefined`.
 */
export function describeWithProtoc(protoc: string, generation: Generation, output: string): string | undefined {
  return run(protoc, generation, ['--include_imports', `--descriptor_set_out=${output}`]);
}

function run(protoc: string, { sources, imports }: Generation, outputOptions: readonly string[]): string | undefined {
  const files = readdirSync(sources)
    .filter((file) => file.endsWith('.proto'))
    .sort();
  const result = spawnSync(protoc, [
    ...outputOptions,
    ...[sources, ...imports].map((folder) => `--proto_path=${folder}`),
    ...files,
  ]);
  if (result.error !== undefined) return `protoc did not start: ${result.error.message}`;
  return result.status === 0 ? undefined : `protoc failed:\n${result.stderr.toString()}`;
}

/** The plugin of ts-proto. On Windows this is the wrapper that npm makes, because protoc starts it without a shell. */
function pluginPath(): string {
  return join(PROJECT_ROOT, 'node_modules', '.bin', `protoc-gen-ts_proto${THIS_SYSTEM.isWindows ? '.cmd' : ''}`);
}
