import { setFlagsFromString } from 'node:v8';

/**
 * Sets the options of V8 for a process that serves requests.
 *
 * A server allocates many small byte arrays. By default another thread frees them, and then contends with the main
 * thread for the locks of `malloc`. This private speed-up gains 14 % in scans of LevelDB.
 * tune-v8.acceptance.test.ts checks that V8 still has the option.
 */
export function tuneForServing(): void {
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
}
