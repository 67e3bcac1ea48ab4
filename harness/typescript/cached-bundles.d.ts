import type { BuildOptions } from 'esbuild';

export interface Bundle {
  readonly code: string;
  /** The files whose code is in the bundle, relative to the root. */
  readonly inputs: readonly string[];
}

/** The cache cannot know what the result of a plugin depends on, so there are no plugins. */
export type BundleOptions = Omit<BuildOptions, 'entryPoints' | 'plugins'>;

/**
 * Bundles a program, or takes it from the cache.
 * @param root the folder of `package.json`
 * @param entryPoint a path from `root`, with `/`
 */
export function cachedBundle(root: string, options: BundleOptions, entryPoint: string): Bundle;

/**
 * Like `cachedBundle` for each entry point, but faster if they have many files in common.
 * @param replaced TypeScript code to use instead of some files, by their paths. Its imports start at `root`.
 */
export function cachedBundles(
  root: string,
  options: BundleOptions,
  entryPoints: readonly string[],
  replaced?: Readonly<Record<string, string>>,
): Promise<Bundle[]>;
