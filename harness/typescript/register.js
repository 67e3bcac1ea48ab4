'use strict';
/**
 * Lets Node load TypeScript: `node -r ./harness/typescript/register.js FILE.ts`. Every program and grading worker
 * starts with this hook, so it avoids loading the compiler if the output is cached in `.cache/compiled`.
 */
const { createHash } = require('node:crypto');
const { readFileSync } = require('node:fs');
const { enableCompileCache, flushCompileCache } = require('node:module');
const path = require('node:path');

const { install } = require('@cspotcode/source-map-support');

const { readKeyedText, writeKeyedText } = require('./cache-file.js');
const { loadCompiler, runCompiler } = require('./load-compiler.js');
const { plainExports } = require('./plain-exports.js');

// Cached bytecode is valid only for the same options of V8, so this comes before the cache is opened.
require('./no-fast-api-calls.js');

/** @typedef {NodeJS.Module & { _compile(code: string, file: string, format: string): void }} LoadingModule */

const ROOT = path.join(__dirname, '..', '..');
const FOLDER = path.join(ROOT, '.cache', 'compiled');

// Node caches bytecode, too. Flush that cache as soon as the program is loaded, because workers are killed and never
// exit normally.
enableCompileCache(path.join(ROOT, '.cache', 'bytecode'));
setImmediate(flushCompileCache).unref();

/** @type {import('@swc/core').Options} */
const OPTIONS = {
  jsc: { parser: { syntax: 'typescript' }, target: 'esnext', keepClassNames: true },
  // Keep `import()` untransformed, because it loads packages that are ES modules.
  module: { type: 'commonjs', ignoreDynamic: true },
  sourceMaps: 'inline',
  swcrc: false,
  configFile: false,
};

/** Part of the cache key: everything except the source file that affects the compiler's output. */
const SETTINGS = JSON.stringify([require('@swc/core/package.json').version, OPTIONS]);

/**
 * The compiled output of each file. Its source map translates stack traces to source lines.
 * @type {Map<string, string>}
 */
const outputs = new Map();

/** @type {(module: NodeJS.Module, file: string) => void} */
require.extensions['.ts'] = (module, file) => {
  const source = readFileSync(file, 'utf8');
  const output = compile(file, source);
  outputs.set(file, output);
  // Strip the source map, which is longer than the code, so that Node does not have to parse it.
  const code = output.slice(0, output.lastIndexOf('//# sourceMappingURL='));
  /** @type {LoadingModule} */ (module)._compile(code, file, 'commonjs');
  module.exports = plainExports(module.exports, source);
};
install({ environment: 'node', retrieveFile: (file) => outputs.get(file) ?? '', redirectConflictingLibrary: true });
require('./find-own-file.js');

/**
 * Compiles a file, or takes the output from the cache.
 * @param {string} file
 * @param {string} source
 */
function compile(file, source) {
  const key = createHash('sha256').update(`${SETTINGS}\n${file}\n${source}`).digest('hex');
  const entry = entryOf(file);
  const known = readKeyedText(entry, key);
  if (known !== undefined) return known;
  const output = runCompiler(loadCompiler(), source, { ...OPTIONS, filename: file }).code;
  writeKeyedText(entry, key, output);
  return output;
}

/**
 * The cache has the same folders as TypeKV, so that a sandbox can show the output of some folders, and hide that of the
 * solutions.
 * @param {string} file
 */
function entryOf(file) {
  const relative = path.relative(ROOT, file);
  return path.join(FOLDER, `${file.startsWith(ROOT + path.sep) ? relative : encodeURIComponent(relative)}.js`);
}
