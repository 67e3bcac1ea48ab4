/**
 * The files that depend on Node, and their replacements in a browser. All other code is shared. A replacement exports
 * only what the browser's program needs.
 */
export const HOST_FILES: Readonly<Record<string, string>> = {
  'harness/simulation/yield': 'browser/host/yield',
  'harness/workers/loader/javascript': 'browser/host/javascript',
  'harness/workers/loader/shared/shared-modules': 'browser/host/shared-modules',
  'grader/catalogue/extra-test-host': 'browser/host/extra-test-host',
  'grader/root': 'browser/host/root',
  'grader/worker/run-real': 'browser/host/run-real',
  'grader/parts/lab1/tests/grpc-calls': 'browser/host/no-connections',
};

/** The Node modules that the shared code uses, and their replacements in a browser. */
export const NODE_MODULES: Readonly<Record<string, string>> = {
  'node:assert': 'assert',
  'node:buffer': './browser/host/node-buffer.ts',
  'node:fs': './browser/host/file-system.ts',
  'node:path': 'path-browserify',
  'node:util': 'node-inspect-extracted',
  'node:module': './browser/host/node-module.ts',
  'node:url': './browser/host/node-url.ts',
  'node:os': './browser/host/node-os.ts',
  // This edition of the package uses the browser's own decoders.
  '@exodus/bytes/encoding-lite.js': '@exodus/bytes/encoding-browser.js',
};
