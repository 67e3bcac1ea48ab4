'use strict';

const { fileURLToPath, pathToFileURL } = require('node:url');

/**
 * Node's `load` hook. jest-light-runner loads a test file with `import()`, but our TypeScript is CommonJS. So the file
 * is replaced with a module that requires it.
 * @type {import('node:module').LoadHookSync}
 */
exports.load = function load(url, context, nextLoad) {
  // The runner appends a query to the URL.
  if (!url.includes('.test.ts?')) return nextLoad(url, context);
  const loader = JSON.stringify(pathToFileURL(require.resolve('./load-test-file.js')));
  const source = `import loadTestFile from ${loader}; loadTestFile(${JSON.stringify(fileURLToPath(url))});`;
  return { format: 'module', source, shortCircuit: true };
};
