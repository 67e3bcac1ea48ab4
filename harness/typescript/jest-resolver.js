'use strict';
/**
 * Makes jest choose the file that a grade chooses: `./log` and `./log.js` mean TypeScript, even if an old `log.js` lies
 * beside it, and no other kind of file in `labs/` is loaded. See `typescriptFile` in the loader.
 */
const { existsSync } = require('node:fs');
const { isAbsolute, join, resolve, sep } = require('node:path');

/**
 * @param {string} request
 * @param {{ basedir: string, rootDir?: string, defaultResolver(request: string, options: object): string }} options
 */
module.exports = function resolveForJest(request, options) {
  const isPath = /^\.\.?(?:\/|$)/.test(request) || isAbsolute(request);
  const path = resolve(options.basedir, request);
  // A package may ship its sources beside its compiled files, and jest does not compile them.
  if (!isPath || path.split(sep).includes('node_modules')) return options.defaultResolver(request, options);
  const candidates = [path.replace(/\.js$/, '.ts'), `${path}.ts`, join(path, 'index.ts')];
  const file = candidates.find((each) => each.endsWith('.ts') && existsSync(each));
  const resolved = options.defaultResolver(file ?? request, options);
  // While jest reads its settings, it passes its root as `basedir`.
  const labs = join(options.rootDir ?? options.basedir, 'labs', sep);
  const isRefused = !resolved.endsWith('.ts') && path.startsWith(labs);
  return isRefused ? join(__dirname, 'jest-refused-file.js') : resolved;
};
