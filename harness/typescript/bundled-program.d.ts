/**
 * A program as one file, and the files that it was made of. Paths are relative to `root`, the folder of `package.json`.
 */
export function bundleProgram(root: string, source: string): { code: string; inputs: string[] };
