// esbuild remembers the working directory in which it is loaded, and that must not be the temporary folder of a test.
import 'esbuild';

import { runCommand } from '#cli/main';

import type { Ended } from './run-typekv';

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Like `runTypekv`, but in this process, so the calls of a test file share the loaded code and the generated stubs.
 * Calls must not overlap. A command that reads standard input, gets a signal or keeps running needs `runTypekv`.
 */
export async function callTypekv(...words: string[]): Promise<Ended> {
  const [stdout, stderr] = [capture(process.stdout), capture(process.stderr)];
  const known = SIGNALS.flatMap((signal) => process.listeners(signal));
  try {
    const status = await runCommand(words);
    return { status, stdout: stdout.text(), stderr: stderr.text() };
  } finally {
    stdout.restore();
    stderr.restore();
    // A command expects its process to end, so it may leave its listeners behind.
    for (const signal of SIGNALS)
      for (const listener of process.listeners(signal)) if (!known.includes(listener)) process.off(signal, listener);
  }
}

/** Like `callTypekv`, in another working directory. */
export async function callTypekvIn(folder: string, ...words: string[]): Promise<Ended> {
  const before = process.cwd();
  process.chdir(folder);
  return callTypekv(...words).finally(() => process.chdir(before));
}

/** Collects what is written to a stream, instead of printing it. */
function capture(stream: NodeJS.WriteStream): { text(): string; restore(): void } {
  const chunks: Buffer[] = [];
  const spy = jest.spyOn(stream, 'write').mockImplementation((chunk, ...others: unknown[]) => {
    chunks.push(Buffer.from(chunk));
    const written = others.at(-1);
    if (typeof written === 'function') process.nextTick(written);
    return true;
  });
  return { text: () => Buffer.concat(chunks).toString(), restore: () => spy.mockRestore() };
}
