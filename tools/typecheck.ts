/** Type-checks projects (`npm run typecheck`), and shows the errors of all of them. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { compilerCommand, discardUntrustedBuildInfo, trustBuildInfo } from '#grader/run/compiler';
import { listNames } from '#server/system/list-files';

const CACHE = join(PROJECT_ROOT, '.cache');

function buildInfoFiles(): string[] {
  if (!existsSync(CACHE)) return [];
  return listNames(CACHE).flatMap((name) => (name.endsWith('.tsbuildinfo') ? join(CACHE, name) : []));
}

buildInfoFiles().forEach(discardUntrustedBuildInfo);
const [program, ...first] = compilerCommand();
const failed = process.argv
  .slice(2)
  .filter((project) => spawnSync(program, [...first, '-p', project], { stdio: 'inherit' }).status !== 0);
buildInfoFiles().forEach(trustBuildInfo);
process.exitCode = failed.length > 0 ? 1 : 0;
