import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';

/** The working directory and the variables of a shell. `PWD` is the directory. */
export type Shell = NodeJS.ProcessEnv & { readonly PWD: string };

const PRELUDE = [
  // Standard input closes if the test's process is killed. Then the command must end, too.
  '{ read || kill -KILL 0; } <&0 >/dev/null 2>&1 3>&- &',
  // The shell reports its variables on descriptor 3, so that `cd` and `export` last.
  "trap 'env -0 >&3' EXIT",
].join('\n');

/** This ends just before our runner would end an idle test, so that the failure can show the output. */
const SILENCE_MS_MAX = 240_000;

/** A terminal in which bash runs one command. */
export class Terminal {
  /** Standard output and standard error together. */
  printed = '';
  /** The exit code, once the command has ended; `null` if a signal ended it. */
  status: number | null | undefined;
  readonly ended: Promise<unknown>;
  private readonly child: ChildProcess;
  private variables = '';

  constructor(
    readonly command: string,
    shell: Shell,
  ) {
    // The command gets a process group of its own, so that a signal reaches all of its processes.
    this.child = spawn('bash', ['-e', '-c', `${PRELUDE}\n{ :\n${command}\n} </dev/null 2>&1 3>&-`], {
      cwd: shell.PWD,
      env: shell,
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
    });
    for (const stream of [this.child.stdout!, this.child.stderr!])
      stream.setEncoding('utf8').on('data', (text: string) => (this.printed += text));
    (this.child.stdio[3] as Readable).setEncoding('utf8').on('data', (text: string) => (this.variables += text));

    this.ended = once(this.child, 'close').then(([status]) => (this.status = status as number | null));
  }

  /** The shell after the command has ended. */
  get shell(): Shell {
    const pairs = this.variables.split('\0').map((entry) => entry.split(/=(.*)/s, 2));
    return Object.fromEntries(pairs.filter(([name]) => name !== '')) as Shell;
  }

  /** Completes when `holds` is true for the output, the command has ended, or it has been silent for long. */
  async until(holds: (printed: string) => boolean): Promise<void> {
    let isSilent = false;
    while (this.status === undefined && !isSilent && !holds(this.printed)) {
      const signal = AbortSignal.timeout(SILENCE_MS_MAX);
      await Promise.race([once(this.child.stdout!, 'data', { signal }).catch(() => undefined), this.ended]);
      isSilent = signal.aborted;
    }
  }

  /** Sends a signal to all processes of the command, and completes when they have ended. */
  async signal(name: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    try {
      if (this.status === undefined) process.kill(-this.child.pid!, name);
    } catch (error) {
      // The processes have ended, and the event has not arrived yet.
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
    await this.ended;
  }
}
