'use strict';
/**
 * Ends a program when its parent, whose process id is in `TYPEKV_PARENT`, has ended. Load this file before the program
 * with `node -r`. The check runs in a separate thread, because a program such as a compiler may never return to its
 * event loop.
 */
const { Worker, isMainThread, workerData } = require('node:worker_threads');

const { parentIsGone } = require('../../../server/system/parent-is-gone.js');

const CHECK_MS = 250;

if (isMainThread) {
  const workerData = { parent: Number(process.env.TYPEKV_PARENT) };
  // By default, each thread reserves up to 512 MB of address space for its code.
  new Worker(__filename, { workerData, execArgv: [], resourceLimits: { codeRangeSizeMb: 16 } }).unref();
} else {
  setInterval(() => {
    if (parentIsGone(workerData.parent)) process.kill(process.pid, 'SIGKILL');
  }, CHECK_MS);
}
