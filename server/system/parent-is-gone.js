'use strict';
// This file is plain JavaScript, because it is loaded by threads that have no TypeScript compiler.

/**
 * Whether the process that started this one has ended. Linux and macOS give an orphan another parent. On Windows,
 * `process.ppid` never changes, so we also ask whether that process exists.
 *
 * @param {number} parent its id
 * @param {{ ppid: number, kill(id: number, signal: 0): unknown }} [own] this process
 * @returns {boolean}
 */
function parentIsGone(parent, own = process) {
  if (own.ppid !== parent) return true;
  try {
    own.kill(parent, 0);
    return false;
  } catch (error) {
    // With EPERM, the process exists and belongs to another user.
    return /** @type {NodeJS.ErrnoException} */ (error).code === 'ESRCH';
  }
}

module.exports = { parentIsGone };
