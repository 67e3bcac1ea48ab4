/**
 * Process operations that hide the differences between Linux, macOS and Windows. `docs/systems.md` describes the
 * effects for users.
 *
 * Windows has no signals and no process groups. There, Node terminates a process for every signal that it knows, and
 * throws for the others.
 *
 * This code has never run on real Windows or macOS. Node for Windows has run the main commands under Wine 8, without
 * Ctrl-C and on a file system of Linux. The workflow's job for both systems has never run either.
 */
import { type ChildProcess, spawn } from 'node:child_process';

import { peakBytesInProc, type ProcessEntry, processesInProc, processesOfPs } from './process-table';
import { SYSTEM_CALLS, type SystemCalls } from './system-calls';

/** The features that only some systems have. Call `whyNot` before you use one, and show its reason to the user. */
export type Feature = 'pause' | 'full disk' | 'process table' | 'sandbox';

/** How a process has ended, as Node reports it. */
export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/**
 * Options for every child that has no terminal. If its parent has no console either, Windows would open a console
 * window for the child. Other systems ignore the option.
 */
export const NO_WINDOW = { windowsHide: true } as const;

/** The exit codes of a process that was ended from outside on Windows, with the signal that has the same meaning. */
const WINDOWS_KILLS = new Map<number | null, NodeJS.Signals>([
  // `taskkill /f`, the Task Manager, and `process.kill` of Node.
  [1, 'SIGKILL'],
  // `Stop-Process` of PowerShell.
  [0xffffffff, 'SIGKILL'],
  // STATUS_CONTROL_C_EXIT: Ctrl-C, or the console was closed.
  [0xc000013a, 'SIGINT'],
]);

/** The most connections that a server accepts, however many descriptors it may have: each one costs memory. */
const CONNECTIONS_MAX = 4_096;

const NAMES: Partial<Record<NodeJS.Platform, string>> = { linux: 'Linux', darwin: 'macOS', win32: 'Windows' };

/** An operating system. Tests make one for another platform, with fake calls. */
export class System {
  readonly name: string;
  readonly isWindows: boolean;
  private inheritedDescriptorsMax: string | undefined;

  constructor(
    private readonly platform: NodeJS.Platform,
    private readonly calls: SystemCalls = SYSTEM_CALLS,
  ) {
    this.name = NAMES[platform] ?? platform;
    this.isWindows = platform === 'win32';
  }

  /** Why this machine lacks the feature, as a clause without a full stop; `undefined` if it has it. */
  whyNot(feature: Feature): string | undefined {
    switch (feature) {
      case 'pause':
        return this.isWindows ? 'Windows has no signal that pauses a process' : undefined;
      case 'full disk':
        if (this.platform !== 'linux') return `${this.name} has no prlimit`;
        return this.calls.run('prlimit', ['--version']) === undefined ? 'prlimit is not installed' : undefined;
      case 'process table':
        return this.processes() === undefined
          ? `TypeKV cannot list the processes of this ${this.name} machine`
          : undefined;
      case 'sandbox':
        return this.platform === 'linux' ? undefined : `${this.name} has no bubblewrap`;
    }
  }

  /** Suspends a process. Needs the feature `pause`. Does nothing if the process has ended. */
  pause(child: ChildProcess): void {
    child.kill('SIGSTOP');
  }

  /** Resumes a paused process. Does nothing if it is not paused, or if the system has no SIGCONT. */
  resume(child: ChildProcess): void {
    try {
      child.kill('SIGCONT');
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_UNKNOWN_SIGNAL') throw error;
    }
  }

  /**
   * The spawn options that allow `killTree` to end a child with its descendants. On Linux and macOS, the child is
   * detached, so that it leads a new process group. On Windows it is not detached, so that Node puts it into a job
   * object, which ends it together with its parent.
   */
  get treeOptions(): { readonly detached: boolean; readonly windowsHide: boolean } {
    return { detached: !this.isWindows, ...NO_WINDOW };
  }

  /**
   * Kills a child that was started with `treeOptions`, and the processes that it has started. Does nothing if all have
   * ended.
   */
  killTree(child: ChildProcess): void {
    if (this.isWindows) child.kill('SIGKILL');
    else if (child.pid !== undefined) this.calls.kill(-child.pid);
  }

  /**
   * Makes sure that a child ends when this process ends, in whatever way. The child cannot do this itself if it is
   * paused or busy. So a shell waits on a pipe from this process, and kills the child when the pipe closes. On Windows,
   * the job object of Node has this effect.
   */
  endWithThisProcess(child: ChildProcess): void {
    if (this.isWindows || child.pid === undefined) return;
    // The shell is detached, so that the signals of the terminal do not reach it.
    const guard = spawn('/bin/sh', ['-c', 'read line; kill -9 "$1"', 'typekv-guard', String(child.pid)], {
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      env: {},
    });
    guard.on('error', () => undefined);
    child.once('exit', () => guard.kill('SIGKILL'));
  }

  /**
   * How many connections a server of this process may accept: half of the limit of file descriptors. The rest is for
   * outgoing connections and for the disk; LevelDB keeps at most a fifth of the limit open.
   */
  connectionsMax(): number {
    const descriptors = Number.parseInt(this.descriptorsMax() ?? '', 10);
    return Number.isNaN(descriptors) ? CONNECTIONS_MAX : Math.min(CONNECTIONS_MAX, Math.floor(descriptors / 2));
  }

  private descriptorsMax(): string | undefined {
    if (this.isWindows) return undefined;
    // Read the limit each time on Linux, where `prlimit` can change it while the process runs.
    const current = /^Max open files +(\S+)/m.exec(this.calls.read('/proc/self/limits') ?? '')?.[1];
    return current ?? (this.inheritedDescriptorsMax ??= this.calls.run('/bin/sh', ['-c', 'ulimit -n']) ?? '');
  }

  /**
   * The signal that ended a process; `null` if it exited by itself. On Windows, Node reports only an exit code for a
   * killed process, and the most common code, 1, is also that of an uncaught error.
   * @param hasReportedError whether the process reported an error before it exited
   */
  signalOf({ code, signal }: Exit, hasReportedError: boolean): NodeJS.Signals | null {
    if (signal !== null || !this.isWindows || hasReportedError) return signal;
    return WINDOWS_KILLS.get(code) ?? null;
  }

  /** All processes of the machine; `undefined` without the feature `process table`. */
  processes(): readonly ProcessEntry[] | undefined {
    if (this.isWindows) return undefined;
    return this.platform === 'linux' ? processesInProc(this.calls) : processesOfPs(this.calls);
  }

  /**
   * The most memory that a process has held so far. Only Linux records it; macOS gives the current value, so ask
   * repeatedly. `undefined` if the process has ended, or without the feature `process table`.
   */
  peakBytes(pid: number): number | undefined {
    if (this.platform === 'linux') return peakBytesInProc(this.calls, pid);
    return this.processes()?.find(({ id }) => id === pid)?.residentBytes;
  }

  /**
   * Simulates a full disk: every later write of the process to a file fails. It sets the process's file size limit to
   * 0, which needs no privileges. Needs the feature `full disk`.
   * @returns false if the limit was not set, for example because the process has ended
   */
  fillDisk(pid: number): boolean {
    return this.calls.run('prlimit', ['--pid', String(pid), '--fsize=0:']) !== undefined;
  }

  /**
   * The command that opens a file or an address with the user's program for it. It needs no shell, which would
   * interpret `&` in a name.
   */
  openCommand(target: string): readonly [program: string, ...words: string[]] {
    if (this.isWindows) return ['rundll32', 'url.dll,FileProtocolHandler', target];
    return [this.platform === 'darwin' ? 'open' : 'xdg-open', target];
  }
}

export const THIS_SYSTEM = new System(process.platform);
