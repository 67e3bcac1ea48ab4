import { setFlagsFromString } from 'node:v8';

/**
 * Sets the options of V8 for a process that serves requests.
 *
 * A server allocates many small byte arrays. By default another thread frees them, and then contends with the main
 * thread for the locks of `malloc`. That makes reading from LevelDB take about half as long again.
 */
export function tuneForServing(): void {
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
}
