/**
 * Builds the package `typekv-client`: the client library of `server/connect/`, without the database and the course.
 * It has one CommonJS file, which ES modules can import too, so a program never has two copies of the error classes.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';

import { buildSync } from 'esbuild';

import { runNpm } from '#cli/package-manager';
import { withLicences } from '#grader/output/licence-notices';
import { PROJECT_ROOT } from '#grader/root';
import { copyFiles, discardFiles, makeTemporaryFolder } from '#server/system/files';

import { CLIENT_MODULE, FOR_NODE, writeTypes } from './build';

const NAME = 'typekv-client';

/** The only package that is installed with the client. */
const PROTOBUF = '@bufbuild/protobuf';

/**
 * gRPC is bundled, because as a dependency it would install this package with 30 others, one with an install script.
 * gRPC loads it only for the channelz service and for ORCA load reports, and the client uses neither.
 */
const PROTO_LOADER = '@grpc/proto-loader';

/** The fields that the client's `package.json` takes from that of TypeKV. */
interface Manifest {
  readonly version: string;
  readonly license: string;
  readonly engines: object;
  readonly dependencies: Readonly<Record<string, string>>;
}

/**
 * Writes the archive of the package into a folder.
 * @returns the path of the archive
 */
export function packClient(destination: string): string {
  const temporary = makeTemporaryFolder('typekv-client-');
  const [folder, allTypes] = [join(temporary, 'package'), join(temporary, 'types')];
  try {
    const manifest = clientManifest();
    copyFiles(join(PROJECT_ROOT, 'LICENSE'), join(folder, 'LICENSE'));
    writeFileSync(join(folder, 'index.js'), bundleClient());
    writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    writeTypes(allTypes);
    copyTypes(allTypes, join(folder, 'types'));
    copyFiles(join(__dirname, 'client-readme.md'), join(folder, 'README.md'));
    runNpm(folder, ['pack']);
    const archive = `${NAME}-${manifest.version}.tgz`;
    copyFiles(join(folder, archive), join(destination, archive));
    return join(destination, archive);
  } finally {
    discardFiles(temporary);
  }
}

function bundleClient(): string {
  const { outputFiles, metafile } = buildSync({
    ...FOR_NODE,
    entryPoints: [`${CLIENT_MODULE}.ts`],
    bundle: true,
    external: [PROTOBUF, PROTO_LOADER],
    write: false,
    metafile: true,
  });
  return withLicences(outputFiles[0]!.text, Object.keys(metafile.inputs));
}

function clientManifest(): Manifest & Readonly<Record<string, unknown>> {
  const { version, license, engines, dependencies } = JSON.parse(
    readFileSync(join(PROJECT_ROOT, 'package.json'), 'utf8'),
  ) as Manifest;
  const [main, types] = ['./index.js', `./types/${CLIENT_MODULE}.d.ts`];
  return {
    name: NAME,
    version,
    description: 'The client of TypeKV, a distributed, transactional key-value database.',
    license,
    engines,
    type: 'commonjs',
    main,
    types,
    exports: { '.': { types, default: main }, './package.json': './package.json' },
    dependencies: { [PROTOBUF]: dependencies[PROTOBUF]! },
  };
}

/**
 * Copies the declarations of the client, and all that they import. Names such as `#kit/engine` become relative paths,
 * which every setting of `moduleResolution` understands.
 */
function copyTypes(source: string, target: string): void {
  // The loop also visits the modules that it adds to the set.
  const modules = new Set([CLIENT_MODULE]);
  for (const path of modules) {
    const folder = posix.dirname(path);
    const text = readFileSync(join(source, `${path}.d.ts`), 'utf8').replaceAll(
      /(?<=(?:from |import\()['"])[#.][^'"]+/g,
      (name) => {
        const imported = name.startsWith('#') ? name.slice(1) : posix.join(folder, name);
        modules.add(imported);
        return `./${posix.relative(folder, imported)}`;
      },
    );
    const file = join(target, `${path}.d.ts`);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}

// `npm run pack:client`. npm runs it in the root of the checkout.
if (require.main === module) process.stdout.write(`${packClient(process.cwd())}\n`);
