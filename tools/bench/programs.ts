/** Runs the other programs that a comparison needs: load generators and servers. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { delimiter } from 'node:path';

import { THIS_SYSTEM } from '#server/system/system';

/** Debian installs servers in a folder that only root has in its path. Output is parsed, so it must be in English. */
export const ENVIRONMENT = { ...process.env, PATH: `${process.env['PATH']}${delimiter}/usr/sbin`, LC_ALL: 'C' };

const REPORTED_LINES = 3;

export function isInstalled(program: string): boolean {
  return spawnSync(program, ['--version'], { stdio: 'ignore', env: ENVIRONMENT }).status === 0;
}

/** The first lines that report an error, or else the last lines. MariaDB prints much general advice after an error. */
function reasonIn(output: string): string {
  const lines = output.trim().split(/\n+/);
  const errors = lines.filter((line) => /\b(?:ERROR|FATAL)\b/.test(line));
  return (errors.length > 0 ? errors.slice(0, REPORTED_LINES) : lines.slice(-REPORTED_LINES)).join(' ');
}

/** The programs of one run of a benchmark. */
export class BenchPrograms {
  private readonly running = new Map<ChildProcess, Promise<unknown>>();
  private isStopped = false;

  /**
   * Runs a program until it ends.
   * @param timeoutMs when the program is killed. Default: never
   * @returns its standard output and standard error
   * @throws Error with the reason from the output, unless the exit code is 0
   */
  async run(program: string, words: readonly string[], timeoutMs?: number): Promise<string> {
    if (this.isStopped) throw new Error(`${program} was not started, because the benchmark is over`);
    const child = spawn(program, words, {
      env: ENVIRONMENT,
      stdio: ['ignore', 'pipe', 'pipe'],
      ...THIS_SYSTEM.treeOptions,
    });
    let output = '';
    const record = (text: string): void => void (output += text);
    for (const stream of [child.stdout!, child.stderr!]) stream.setEncoding('utf8').on('data', record);
    child.on('error', ({ message }) => record(message));
    const giveUp = (): void => {
      record(`\nIt was killed after ${timeoutMs! / 1_000} s.`);
      THIS_SYSTEM.killTree(child);
    };
    const timer = timeoutMs === undefined ? undefined : setTimeout(giveUp, timeoutMs);
    // Unlike stores, these programs do not exit with their parent.
    THIS_SYSTEM.endWithThisProcess(child);
    const ended = new Promise((resolve) => child.on('close', (code, signal) => resolve(code ?? signal)));
    this.running.set(child, ended);
    const end = await ended;
    this.running.delete(child);
    clearTimeout(timer);
    if (end === 0) return output;
    throw new Error(`${program} ended with ${String(end)}: ${reasonIn(output)}`);
  }

  /** Kills all programs, and starts no more. A clean shutdown is unnecessary, because their data is deleted. */
  async stop(): Promise<void> {
    this.isStopped = true;
    for (const child of this.running.keys()) THIS_SYSTEM.killTree(child);
    await Promise.all(this.running.values());
  }
}
