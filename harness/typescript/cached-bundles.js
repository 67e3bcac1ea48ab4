'use strict';
/** Bundles programs with esbuild, and builds a program again only if one of its own files has changed. */
const path = require('node:path');
const { crc32 } = require('node:zlib');

const { BuildInputs } = require('./build-inputs.js');

/** @import { BuildOptions, BuildResult, Metafile, Plugin } from 'esbuild' */

/** @typedef {import('./build-inputs.js').BuildInputs<Bundle>} Entry */

/**
 * @typedef {object} Bundle
 * @property {string} code
 * @property {readonly string[]} inputs the files whose code is in the bundle, relative to the root
 */

/**
 * The cache cannot know what the result of a plugin depends on, so there are no plugins.
 * @typedef {Omit<BuildOptions, 'entryPoints' | 'plugins'>} BundleOptions
 */

/**
 * TypeScript code to use instead of some files, by their paths. Its imports start at the root.
 * @typedef {Readonly<Record<string, string>>} Replacements
 */

/** The clock of a file system can be behind that of a process by some milliseconds. */
const CLOCK_LAG_MS = 50;

/**
 * Bundles a program, or takes it from the cache.
 * @param {string} root the folder of `package.json`
 * @param {BundleOptions} options
 * @param {string} entryPoint a path from `root`, with `/`
 */
function cachedBundle(root, options, entryPoint) {
  const build = new Build(root, options, [entryPoint], {});
  if (build.outdated.length > 0) build.finish(loadEsbuild().buildSync(build.esbuildOptions()));
  return build.bundleOf(entryPoint);
}

/**
 * Like `cachedBundle` for each entry point, but faster if they have many files in common.
 * @param {string} root
 * @param {BundleOptions} options
 * @param {readonly string[]} entryPoints
 * @param {Replacements} replaced
 */
async function cachedBundles(root, options, entryPoints, replaced = {}) {
  const build = new Build(root, options, entryPoints, replaced);
  if (build.outdated.length > 0)
    build.finish(await loadEsbuild().build({ ...build.esbuildOptions(), plugins: [replacing(root, replaced)] }));
  return entryPoints.map((entryPoint) => build.bundleOf(entryPoint));
}

function loadEsbuild() {
  // esbuild is a Go program that starts at its first use. It needs a quarter less time if it rarely collects garbage.
  process.env.GOGC ??= '800';
  return require('esbuild');
}

/**
 * @param {string} root
 * @param {Replacements} replaced
 */
function replacing(root, replaced) {
  /** @type {Plugin['setup']} */
  const setup = ({ onLoad }) => {
    // Each file that matches a filter costs a round trip from esbuild's process to this one.
    for (const [file, contents] of Object.entries(replaced))
      onLoad({ filter: new RegExp(`${path.basename(file)}$`) }, (found) =>
        found.path === path.join(root, file) ? { contents, loader: 'ts', resolveDir: root } : undefined,
      );
  };
  return { name: 'replaced files', setup };
}

/** One run of esbuild makes all outdated programs, so it parses their common files once. */
class Build {
  begunMs = Date.now() - CLOCK_LAG_MS;

  /**
   * @param {string} root
   * @param {BundleOptions} options
   * @param {readonly string[]} entryPoints
   * @param {Replacements} replaced
   */
  constructor(root, options, entryPoints, replaced) {
    this.root = root;
    this.options = options;
    this.replaced = replaced;
    this.bundles = new Map(entryPoints.map((entryPoint) => [entryPoint, this.entryOf(entryPoint).load()]));
    this.outdated = entryPoints.filter((entryPoint) => this.bundles.get(entryPoint) === undefined);
  }

  /** @param {string} entryPoint one that was cached, or that `finish` has added */
  bundleOf(entryPoint) {
    return /** @type {Bundle} */ (this.bundles.get(entryPoint));
  }

  /**
   * @param {string} entryPoint
   * @returns {Entry}
   */
  entryOf(entryPoint) {
    return new BuildInputs(this.root, `${entryPoint}-${crc32(JSON.stringify(this.options))}`, this.replaced);
  }

  /** @returns {BuildOptions & { write: false, metafile: true }} */
  esbuildOptions() {
    const places = { absWorkingDir: this.root, entryPoints: this.outdated, outbase: '.', outdir: '.' };
    return { ...this.options, ...places, write: false, metafile: true, logLevel: 'silent' };
  }

  /** @param {BuildResult<{ write: false, metafile: true }>} result */
  finish({ outputFiles, metafile }) {
    for (const entryPoint of this.outdated) {
      const output = entryPoint.replace(/ts$/, 'js');
      const code = outputFiles.find((file) => file.path === path.join(this.root, output))?.text;
      const inputs = metafile.outputs[output]?.inputs;
      if (code === undefined || inputs === undefined) throw new Error(`esbuild has not made ${output}`);
      const bundle = { code, inputs: Object.keys(inputs) };
      this.bundles.set(entryPoint, bundle);

      const entry = this.entryOf(entryPoint);
      entry.add(__filename);
      // The imports omit the files that a pattern has found, and the output omits those of which nothing remains.
      for (const file of reachable(metafile, [entryPoint, ...(this.options.inject ?? []), ...bundle.inputs]))
        addSource(entry, file, metafile.inputs[file]?.imports ?? []);
      if (!entry.hasChangedSince(this.begunMs)) entry.save(bundle);
    }
  }
}

/**
 * The files that `roots` import, directly or not.
 * @param {Metafile} metafile
 * @param {string[]} roots
 */
function reachable({ inputs }, roots) {
  const files = new Set(roots);
  // A loop over a set also visits the elements that are added meanwhile.
  for (const file of files)
    for (const each of inputs[file]?.imports ?? []) if (each.path in inputs) files.add(each.path);
  return files;
}

/**
 * Adds a source file, and all else that decides how esbuild compiles it and resolves its imports.
 * @param {Entry} entry
 * @param {string} file
 * @param {{ path: string }[]} imports
 */
function addSource(entry, file, imports) {
  entry.add(file);
  // Every entry already depends on npm's list of the installed packages.
  if (file.includes('node_modules/')) return;
  // A new file can change what an import means, or match a pattern such as `./commands/*.ts`.
  const folder = path.dirname(file);
  if (folder !== '.') entry.add(folder);
  for (const each of imports)
    if (each.path.includes('*')) entry.addTree(path.join(folder, path.dirname(each.path.replace(/\*.*/, '*'))));
  // esbuild looks for settings in all folders above a file, but does not list them.
  for (let above = file; above !== path.dirname(above);) {
    above = path.dirname(above);
    for (const name of ['tsconfig.json', 'package.json']) entry.add(path.join(above, name));
  }
}

module.exports = { cachedBundle, cachedBundles };
