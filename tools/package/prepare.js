'use strict';
/**
 * The script `prepare`. For an installation from a git URL, npm runs no other script, so this one builds `dist/`.
 *
 * npm also runs it for its commands in the checkout itself. These need nothing: after `npm ci`, TypeKV runs from its
 * sources, and `npm pack` has run `prepack`. `INIT_CWD` is the folder in which the user started npm.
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
