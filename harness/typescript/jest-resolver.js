'use strict';
/**
 * Makes jest choose the file that a grade chooses: `./log` and `./log.js` mean TypeScript, even if an old `log.js` lies
 * beside it. See `typescriptFile` in the loader.
 */
const { existsSync } = require('node:fs');
const { isAbsolute, join, resolve, sep } = require('node:path');

/**
 * @param {string} request
 * @param {{ basedir: string, defaultResolver(request: string, options: object): string }} options
 */
module.exports = function resolveForJest(request, options) {
  const isPath = /^\.\.?(?:\/|$)/.test(request) || isAbsolute(request);
  const path = resolve(options.basedir, request);
  // A package may ship its sources beside its compiled files, and jest does not compile them.
  if (!isPath || path.split(sep).includes('node_modules')) return options.defaultResolver(request, options);
  const candidates = [path.replace(/\.js$/, '.ts'), `${path}.ts`, join(path, 'index.ts')];
  const file = candidates.find((each) => each.endsWith('.ts') && existsSync(each));
  return options.defaultResolver(file ?? request, options);
};
