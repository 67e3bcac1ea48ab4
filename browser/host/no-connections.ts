/** The browser's replacement for `grader/parts/lab1/tests/grpc-calls.ts`. A browser cannot listen on a port. */
export function callOverGrpc(): Promise<void> {
  throw new Error('This test needs real connections. Run it on the command line.');
}
