'use strict';
/**
 * npm's `prepare` script. It builds `dist/` for an installation from a git URL, because npm runs no other script then.
 *
 * npm also runs `prepare` for commands in the checkout itself, and then no build is needed: after `npm ci`, TypeKV runs
 * from its sources, and `npm pack` has already run `prepack`. `INIT_CWD` is the folder in which the user started npm.
 */
const { execFileSync } = require('node:child_process');
const { realpathSync } = require('node:fs');
const { join, sep } = require('node:path');

const ROOT = realpathSync(join(__dirname, '..', '..'));

const isOfCheckout = `${realpathSync(process.env.INIT_CWD ?? '.')}${sep}`.startsWith(`${ROOT}${sep}`);
if (!isOfCheckout)
  execFileSync(process.execPath, ['-r', './harness/typescript/register.js', 'tools/package/prepack.ts'], {
    cwd: ROOT,
    stdio: 'inherit',
  });
