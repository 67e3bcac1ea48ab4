/** The browser's replacement for `grader/worker/run-real.ts`. */
export function runReal(): Promise<never> {
  throw new Error('This test needs a process of Node. Run it on the command line.');
}
