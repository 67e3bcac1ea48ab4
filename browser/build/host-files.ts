/**
 * The files that touch the host, and their counterparts in a browser. Everything else is the same code on both. A
 * counterpart exports what the browser's program needs of its file.
 */
export const HOST_FILES: Readonly<Record<string, string>> = {
  'harness/simulation/yield': 'browser/host/yield',
  'harness/workers/loader/javascript': 'browser/host/javascript',
  'grader/root': 'browser/host/root',
  'grader/worker/run-real': 'browser/host/run-real',
  'grader/suites/lab1/grpc-calls': 'browser/host/no-connections',
};

/** Modules of Node that the shared code uses, and what a browser has instead. */
export const NODE_MODULES: Readonly<Record<string, string>> = {
  'node:fs': './browser/host/file-system.ts',
  'node:path': 'path-browserify',
  'node:util': 'node-inspect-extracted',
  'node:module': './browser/host/node-module.ts',
  'node:url': './browser/host/node-url.ts',
  'node:os': './browser/host/node-os.ts',
};
