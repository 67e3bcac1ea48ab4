/** Type-checks projects (`npm run typecheck`), and shows the errors of all of them. */
import { spawnSync } from 'node:child_process';

import { compilerCommand } from '#grader/run/compiler';

const [program, ...first] = compilerCommand();
const failed = process.argv
  .slice(2)
  .filter((project) => spawnSync(program, [...first, '-p', project], { stdio: 'inherit' }).status !== 0);
process.exitCode = failed.length > 0 ? 1 : 0;
