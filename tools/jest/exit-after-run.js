'use strict';

const EXIT_WITHIN_MS = 10_000;

/** Ends jest after the last test. If a test in jest's main process has left a socket open, it would never exit. */
module.exports = function exitAfterRun({ watch, watchAll }) {
  if (watch || watchAll) return;
  setTimeout(() => {
    console.error('A test left a socket, a timer or a process open. To find it, run jest with --detectOpenHandles.');
    process.exit(1);
  }, EXIT_WITHIN_MS).unref();
};
