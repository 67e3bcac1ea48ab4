'use strict';
/**
 * Node loads this module first in every process that `torture` starts (`NODE_OPTIONS`). It gives the process the clock
 * and the network of its simulated machine, so the code under test needs no switch for them.
 */
const { readFileSync } = require('node:fs');

const { useNetwork } = require('./use-network.js');

const POLL_MS = 100;

/** @type {{ owner: number, clockFile?: string, networkPort?: number, client?: string }} */
const { owner, clockFile, networkPort, client } = JSON.parse(/** @type {string} */ (process.env.TYPEKV_TORTURE));

/**
 * Moves the wall clock by the milliseconds in the file. Timers and `performance.now` stay monotonic, as in reality.
 * @param {string} file
 */
function followClock(file) {
  let offsetMs = 0;
  const read = () => {
    try {
      offsetMs = Number(readFileSync(file, 'utf8'));
    } catch {
      // The file does not exist before the first jump.
    }
  };
  read();
  setInterval(read, POLL_MS).unref();
  const RealDate = Date;
  const realNow = Date.now;
  RealDate.now = () => realNow() + offsetMs;
  globalThis.Date = new Proxy(RealDate, {
    construct: (target, words, newTarget) =>
      Reflect.construct(target, words.length === 0 ? [RealDate.now()] : words, newTarget),
    apply: () => new RealDate(RealDate.now()).toString(),
  });
}

/** Ends this process if `torture` was killed and could not stop it. */
function endWithOwner() {
  setInterval(() => {
    try {
      process.kill(owner, 0);
    } catch {
      process.exit(1);
    }
  }, 10 * POLL_MS).unref();
}

endWithOwner();
if (clockFile !== undefined) followClock(clockFile);
if (networkPort !== undefined && client !== undefined) useNetwork(networkPort, client);
// Only a store has its options as JSON in the first argument.
if (networkPort !== undefined && process.argv[2]?.startsWith('{'))
  useNetwork(networkPort, JSON.parse(process.argv[2]).storeId);
