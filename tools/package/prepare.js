'use strict';
/**
 * npm's scripts `prepack` (with `--always`) and `prepare`. They build `dist/`. For an installation from a git URL, npm
 * runs only `prepare`. With the word `postpack`, this file runs that step instead.
 *
 * npm also runs `prepare` for commands in the checkout itself, and then no build is needed: after `npm ci`, TypeKV runs
 * from its sources, and `npm pack` has already run `prepack`. `INIT_CWD` is the folder in which the user started npm.
 *
 * This file is in the package, because npm also runs the scripts of an unpacked package. That is built already.
 */
const { execFileSync } = require('node:child_process');
const { existsSync, realpathSync } = require('node:fs');
const { join, sep } = require('node:path');

const ROOT = realpathSync(join(__dirname, '..', '..'));
const STEP = join(ROOT, 'tools', 'package', process.argv.includes('postpack') ? 'postpack.ts' : 'prepack.ts');

const isStartedInside = `${realpathSync(process.env.INIT_CWD ?? '.')}${sep}`.startsWith(`${ROOT}${sep}`);
if (existsSync(STEP) && (process.argv.includes('--always') || !isStartedInside))
  execFileSync(process.execPath, ['-r', './harness/typescript/register.js', STEP], { cwd: ROOT, stdio: 'inherit' });
