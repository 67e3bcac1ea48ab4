import { readdirSync } from 'node:fs';
import { join } from 'node:path';

import { withSlashes } from '#server/system/files';

/** The files of kit that need Node, and cannot run in a browser. */
const OF_PROCESSES = /^(?:engines\/(?:level|conformance|make-folder)|.*\.test\.ts$)/;

/**
 * Generates the browser's version of `grader/worker/shared-modules.ts`: a static table of all modules that stores
 * share. A bundle cannot load a module by a name that is known only at run time.
 */
export function sharedModules(root: string): string {
  const files = readdirSync(join(root, 'kit'), { recursive: true, encoding: 'utf8' })
    .map((file) => withSlashes(file))
    .sort();
  const kit = files
    .filter((file) => file.endsWith('.ts') && !OF_PROCESSES.test(file))
    .map((file) => `#kit/${file.slice(0, -3)}`);
  const rows = [...kit, '@bufbuild/protobuf/wire'].map((name) => `  '${name}': () => require('${name}'),`);
  return [
    'const modules = {',
    ...rows,
    '};',
    'export function loadShared(name) {',
    "  if (!(name in modules)) throw new Error('There is no module ' + name);",
    '  return modules[name]();',
    '}',
  ].join('\n');
}
