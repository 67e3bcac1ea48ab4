'use strict';
/**
 * Lets Node load TypeScript: `node -r ./harness/typescript/register.js FILE.ts`. Every program and every worker of a
 * grade begins with it, so it loads no compiler if the output is in `.cache/compiled`.
 */
const { createHash } = require('node:crypto');
const { readFileSync } = require('node:fs');
const { enableCompileCache, flushCompileCache } = require('node:module');
const path = require('node:path');

const { install } = require('@cspotcode/source-map-support');

const { readCacheFile, writeCacheFile } = require('./cache-file.js');

const ROOT = path.join(__dirname, '..', '..');
const FOLDER = path.join(ROOT, '.cache', 'compiled');

// Since Node 22, the bytecode is kept, too. It is written as soon as the program is loaded, because workers are killed.
if (enableCompileCache !== undefined) {
  enableCompileCache(path.join(ROOT, '.cache', 'bytecode'));
  setImmediate(() => flushCompileCache?.()).unref();
}

const OPTIONS = {
  jsc: { parser: { syntax: 'typescript' }, target: 'es2022', keepClassNames: true },
  // `import()` stays: it loads packages that are ES modules.
  module: { type: 'commonjs', ignoreDynamic: true },
  sourceMaps: 'inline',
  swcrc: false,
  configFile: false,
};

/** Changes with everything that the output depends on, besides the file. */
const SETTINGS = JSON.stringify([require('@swc/core/package.json').version, OPTIONS]);

/** The output by its file, for stacks that name the lines of the source. */
const outputs = new Map();

require.extensions['.ts'] = (module, file) => {
  const output = compile(file);
  outputs.set(file, output);
  // The source map is longer than the code, and Node would read it, too.
  module._compile(output.slice(0, output.lastIndexOf('//# sourceMappingURL=')), file, 'commonjs');
};
install({ environment: 'node', retrieveFile: (file) => outputs.get(file) ?? '', redirectConflictingLibrary: true });
require('./find-own-file.js');

/** An entry of the cache is its key and the output. */
function compile(file) {
  const source = readFileSync(file, 'utf8');
  const key = createHash('sha256').update(`${SETTINGS}\n${file}\n${source}`).digest('hex');
  const entry = path.join(FOLDER, `${encodeURIComponent(path.relative(ROOT, file))}.js`);
  const known = readCacheFile(entry).toString();
  // An entry that another process is writing is not complete yet.
  if (known.startsWith(key) && known.endsWith(key)) return known.slice(key.length, -key.length);
  const output = require('@swc/core').transformSync(source, { ...OPTIONS, filename: file }).code;
  writeCacheFile(entry, `${key}${output}${key}`);
  return output;
}
