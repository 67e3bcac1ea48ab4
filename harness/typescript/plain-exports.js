'use strict';

/** An export that may change after its module has loaded: a variable, or a name that is declared elsewhere. */
const LIVE_EXPORT = /\bexport\b(?!\s+(?:abstract|async|class|const|enum|function|interface|type)\b)/;

/**
 * Replaces the getters by which a compiled module exports its names with frozen values. Every use of an import calls
 * such a getter, which costs a server about a seventh of its time until V8 has optimized the code.
 * @param {unknown} exports
 * @param {string} source the TypeScript of the module that has just loaded
 * @returns {unknown}
 */
function plainExports(exports, source) {
  const compiled = /** @type {{ __esModule?: unknown } | undefined} */ (exports);
  if (compiled?.__esModule !== true || LIVE_EXPORT.test(source)) return exports;
  return Object.freeze(Object.defineProperty({ ...compiled }, '__esModule', { value: true }));
}

module.exports = { plainExports };
