/** Bundles programs with esbuild, and builds a program again only if one of its own files has changed. */
import { createHash } from 'node:crypto';
import { dirname, join, posix } from 'node:path';

import type * as Esbuild from 'esbuild';

import { PROJECT_ROOT } from '#grader/root';

import { BuildInputs } from './build-inputs';

export interface BundleKind {
  readonly options: Omit<Esbuild.BuildOptions, 'entryPoints'>;
  /** The files with the code of the plugins. */
  readonly code?: readonly string[];
  /** Folders in which the programs find modules by a pattern, so that a new file changes them. */
  readonly searched?: readonly string[];
}

/** esbuild reads these files, but does not list them. */
const SETTINGS = ['tsconfig.json', 'browser/tsconfig.json'];

/** The clock of a file system can be behind that of a process by some milliseconds. */
const CLOCK_LAG_MS = 50;

/**
 * @param entryPoints paths from the project's root, with `/`
 * @returns the script of each entry point
 */
export async function cachedBundles(kind: BundleKind, entryPoints: readonly string[]): Promise<string[]> {
  const known = entryPoints.map((entryPoint) => BuildInputs.load<string>(entryName(kind, entryPoint))?.result);
  const outdated = entryPoints.filter((_, i) => known[i] === undefined);
  const built = outdated.length === 0 ? undefined : await buildAndSave(kind, outdated);
  return entryPoints.map((entryPoint, i) => known[i] ?? built!.get(entryPoint)!);
}

function entryName({ options }: BundleKind, entryPoint: string): string {
  return `${entryPoint}-${createHash('sha256').update(JSON.stringify(options)).digest('hex').slice(0, 16)}`;
}

/** One build makes all programs, so it parses their common files once. It links each program separately. */
async function buildAndSave(kind: BundleKind, entryPoints: string[]): Promise<ReadonlyMap<string, string>> {
  const begunMs = Date.now() - CLOCK_LAG_MS;
  // esbuild is a Go program that starts at its first use. It needs a quarter less time if it rarely collects garbage.
  process.env['GOGC'] ??= '800';
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { outputFiles, metafile } = await (require('esbuild') as typeof Esbuild).build({
    ...kind.options,
    absWorkingDir: PROJECT_ROOT,
    entryPoints,
    outbase: '.',
    outdir: '.',
    write: false,
    metafile: true,
    logLevel: 'silent',
  });
  const scripts = entryPoints.map((entryPoint) => {
    const output = entryPoint.replace(/ts$/, 'js');
    const { text } = outputFiles.find(({ path }) => path === join(PROJECT_ROOT, output))!;
    // The imports omit the files that a pattern has found, and the output omits those of which nothing remains.
    const roots = [entryPoint, ...(kind.options.inject ?? []), ...Object.keys(metafile.outputs[output]!.inputs)];
    const inputs = inputsOf(kind, reachable(metafile, roots));
    if (!inputs.hasChangedSince(begunMs)) inputs.save(entryName(kind, entryPoint), text);
    return [entryPoint, text] as const;
  });
  return new Map(scripts);
}

/** The files that `roots` import, directly or not. */
function reachable({ inputs }: Esbuild.Metafile, roots: readonly string[]): ReadonlySet<string> {
  const files = new Set(roots);
  // A loop over a set also visits the elements that are added meanwhile.
  for (const file of files) for (const { path } of inputs[file]?.imports ?? []) if (path in inputs) files.add(path);
  return files;
}

function inputsOf({ code = [], searched = [] }: BundleKind, files: ReadonlySet<string>): BuildInputs {
  const inputs = BuildInputs.of([__filename, ...code]);
  for (const file of [...SETTINGS, ...files]) {
    inputs.add(join(PROJECT_ROOT, file));
    // A new file beside it can change what an import means.
    if (posix.dirname(file) !== '.') inputs.add(dirname(join(PROJECT_ROOT, file)));
  }
  for (const folder of searched) inputs.addTree(join(PROJECT_ROOT, folder));
  return inputs;
}
