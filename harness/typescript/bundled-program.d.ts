/**
 * Bundles a program into one file. Returns the code and its input files, relative to `root`, the folder of
 * `package.json`.
 */
export function bundleProgram(root: string, source: string): { code: string; inputs: string[] };
