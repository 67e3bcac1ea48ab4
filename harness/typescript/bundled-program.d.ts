import type { Bundle } from './cached-bundles';

/** Bundles a program for Node into one file. `source` is relative to `root`, the folder of `package.json`. */
export function bundleProgram(root: string, source: string): Bundle;
