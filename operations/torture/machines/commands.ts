/** Runs commands of TypeKV as an operator does: each in a process of its own. */
import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

import { THIS_SYSTEM } from '#server/system/system';
import { PROJECT_ROOT } from '#grader/root';

/** A step of the run failed, so the steps that depend on it cannot follow. The message becomes a finding. */
export class StepFailed extends Error {
  override readonly name = 'StepFailed';
}

/** How long a step may make no progress, in milliseconds. It is long enough for a very busy machine. */
export const PATIENCE_MS = 120_000;
const POLL_MS = 100;
/** How long a command may take to stop before it is killed, in milliseconds. */
const STOP_MS = 20_000;
const LAST_LINES = 12;

export const PRELOAD = join(PROJECT_ROOT, 'operations', 'torture', 'machines', 'preload.js');

/**
 * Polls until `find` returns something other than `undefined` or `false`.
 * @param problem what is wrong if that never happens: `store 2 does not start`
 * @throws StepFailed
 */
export async function until<Found>(
  problem: string,
  find: () => Found | undefined | false | Promise<Found | undefined | false>,
  pollMs = POLL_MS,
): Promise<Found> {
  for (const deadline = performance.now() + PATIENCE_MS; performance.now() < deadline; await sleep(pollMs)) {
    const found = await find();
    if (found !== undefined && found !== false) return found;
  }
  throw new StepFailed(`${problem} (waited for ${PATIENCE_MS / 1000} s)`);
}

export interface CommandOptions {
  /** The settings of `preload.js`. Default: the real clock and the real network. */
  readonly machine?: { readonly clockFile: string; readonly networkPort: number };
  /** For a client: its name in the network of the run. Default: faults of the network do not affect it. */
  readonly network?: { readonly client: string; readonly networkPort: number } | undefined;
  /** Receives the lines of the standard output. Default: they go to the log. */
  readonly output?: (line: string) => void;
}

export class RunningCommand {
  /** Completes when the process has ended, and all its output was read. */
  readonly ended: Promise<void>;
  /** The exit code or the signal; `undefined` while the process runs. */
  end: number | string | undefined;
  /** The last lines that went to the log. */
  readonly lines: string[] = [];
  private readonly child: ChildProcess;
  private readonly isSupervisor: boolean;
  /** When the command last printed a line that it had not printed before. */
  private progressedAt = performance.now();

  constructor(
    readonly name: string,
    words: readonly string[],
    { machine, network, output }: CommandOptions,
    log: (line: string) => void,
  ) {
    this.isSupervisor = machine !== undefined;
    this.child = spawn(process.execPath, [join(PROJECT_ROOT, 'typekv'), ...words], {
      env: environmentOf(machine ?? network),
      stdio: ['ignore', 'pipe', 'pipe'],
      ...THIS_SYSTEM.treeOptions,
    });
    const printed = new Set<string>();
    const record = (line: string): void => {
      if (line === '') return;
      if (!printed.has(line)) this.progressedAt = performance.now();
      printed.add(line);
      if (this.lines.push(line) > LAST_LINES) this.lines.shift();
      log(`${name} | ${line}`);
    };
    createInterface({ input: this.child.stdout! }).on('line', output ?? record);
    createInterface({ input: this.child.stderr! }).on('line', record);
    this.child.on('error', ({ message }) => record(message));
    this.ended = new Promise((resolve) =>
      this.child.on('close', (code, signal) => {
        this.end = code ?? signal!;
        resolve();
      }),
    );
  }

  get pid(): number | undefined {
    return this.child.pid;
  }

  /** A failure of this command, with its last output. */
  failure(problem = `ended with ${this.end}`): StepFailed {
    return new StepFailed([`${this.name} ${problem}`, ...this.lines].join('\n  '));
  }

  /** @throws StepFailed if the command has ended */
  requireRunning(): void {
    if (this.end !== undefined) throw this.failure();
  }

  /** @throws StepFailed unless the command ends with exit code 0. It may take any time while it prints progress. */
  async succeeds(): Promise<void> {
    while (this.end === undefined) {
      if (performance.now() - this.progressedAt > PATIENCE_MS)
        throw this.failure(`has made no progress for ${PATIENCE_MS / 1000} s`);
      await sleep(POLL_MS);
    }
    if (this.end !== 0) throw this.failure();
  }

  /** Kills this process, but not its children, as `kill -9` does. */
  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.ended;
  }

  /** Kills this process and all that it has started. */
  killTree(): void {
    THIS_SYSTEM.killTree(this.child);
  }

  /** Kills a client. Asks a supervisor to stop, and kills it only if it does not. */
  async stop(): Promise<void> {
    if (this.end !== undefined) return;
    // A client would wait for its requests, which a cluster that stops never answers.
    this.child.kill(this.isSupervisor ? 'SIGTERM' : 'SIGKILL');
    const timer = setTimeout(() => this.killTree(), STOP_MS);
    await this.ended;
    clearTimeout(timer);
    // A supervisor that is stopped in its first moments may leave a store that is still starting.
    this.killTree();
  }
}

/** All commands of a run. */
export class Commands {
  private readonly running = new Set<RunningCommand>();
  private isStopped = false;

  constructor(private readonly log: (line: string) => void) {}

  /** @param name what messages call the command */
  start(name: string, words: readonly (string | number)[], options: CommandOptions = {}): RunningCommand {
    if (this.isStopped) throw new StepFailed(`${name} was not started, because the run is over`);
    this.log(`${name} $ typekv ${words.join(' ')}`);
    const command = new RunningCommand(name, words.map(String), options, this.log);
    this.running.add(command);
    void command.ended.then(() => this.running.delete(command));
    return command;
  }

  /** Stops all commands, and starts no more. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all([...this.running].map((command) => command.stop()));
  }
}

function environmentOf(settings: CommandOptions['machine' | 'network']): NodeJS.ProcessEnv {
  // These variables name a cluster of the user, which the commands of a run must never reach.
  const ofUser = ['TYPEKV_ADDRESS', 'TYPEKV_CA', 'TYPEKV_TOKEN_FILE'];
  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !ofUser.includes(name))),
    NODE_OPTIONS: `${process.env['NODE_OPTIONS'] ?? ''} --require ${JSON.stringify(PRELOAD)}`,
    TYPEKV_TORTURE: JSON.stringify({ owner: process.pid, ...settings }),
  };
}
