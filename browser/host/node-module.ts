/** The names of Node's built-in modules. The loader needs them from `node:module` for an error message. */
const BUILT_IN = [
  'assert',
  'buffer',
  'child_process',
  'crypto',
  'events',
  'fs',
  'http',
  'net',
  'os',
  'path',
  'perf_hooks',
  'process',
  'stream',
  'timers',
  'util',
  'vm',
];

export function isBuiltin(name: string): boolean {
  return name.startsWith('node:') || BUILT_IN.includes(name.split('/', 1)[0]!);
}
