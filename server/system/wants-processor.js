'use strict';
// This file is plain JavaScript, because it is loaded by threads that have no TypeScript compiler.
const { readFileSync } = require('node:fs');

/**
 * Whether the main thread of a process runs, waits for a core, or waits for the disk. On an overloaded machine, such a
 * thread may get no processor time for seconds. Only Linux reports this state; elsewhere the result is false.
 *
 * @param {number} id the id of the process
 * @returns {boolean}
 */
function wantsProcessor(id) {
  try {
    // The state follows the name of the program, which is in parentheses and may contain some: see proc(5).
    const stat = readFileSync(`/proc/${id}/task/${id}/stat`, 'latin1');
    return ['R', 'D'].includes(stat.charAt(stat.lastIndexOf(')') + 2));
  } catch {
    return false;
  }
}

module.exports = { wantsProcessor };
