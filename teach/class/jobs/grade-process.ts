import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { PROJECT_ROOT, TYPESCRIPT_HOOK } from '#grader/root';
import { withoutStacks } from '#harness/workers/pool/death-of';
import { StartWatch } from '#harness/workers/pool/start-watch';
import { PARTS } from '#kit/parts';
import { quantity } from '#kit/quantity';
import type { ProcessEntry } from '#server/system/process-table';
import { type Exit, type System, THIS_SYSTEM } from '#server/system/system';
import { type FailedEnd, type JobSettings, MACHINE_EXIT_CODE, describeFailedStart, machineFailure } from './job';
import { type Sandbox, programEnvironment } from './sandbox';

/** The resource limits for grading one submission, summed over all its processes. */
export interface GradeLimits {
  readonly bytes: number;
  readonly processes: number;
  readonly minutes: number;
}

export const DEFAULT_LIMITS: GradeLimits = { bytes: 3 * 1024 ** 3, processes: 100, minutes: 60 };

/** A warning for the user if this machine cannot enforce some of the `GradeLimits`; otherwise `undefined`. */
export function missingLimits(system: System = THIS_SYSTEM): string | undefined {
  const reason = system.whyNot('process table');
  if (reason === undefined) return undefined;
  return (
    `${reason}. So the total memory and the number of processes of a submission are not limited. ` +
    'Its time and the memory of each test still are.'
  );
}

/** How the process of a grade ended. */
export type ProcessEnd =
  | { readonly kind: 'done' }
  /** Another program or the operating system killed the process. */
  | { readonly kind: 'killed' }
  | FailedEnd;

const CHECK_MS = 1_000;
const KEPT_CHARACTERS = 2_000;
/** The exit code after SIGKILL: a shell, and bubblewrap, add the signal's number to 128. */
const KILLED_CODE = 128 + 9;

/** The process that runs one job, with its limits. */
export class GradeProcess {
  readonly end: Promise<ProcessEnd>;
  private readonly child: ChildProcess;
  private readonly startedMs = performance.now();
  /** The name of the work in messages. */
  private readonly work: string;
  private limit: string | undefined;
  private stderr = '';
  private state: 'starting' | 'hung' | 'started' = 'starting';
  private readonly start = new StartWatch();

  /**
   * @param folder the working directory of the process
   * @param resultsFile the file in `folder` to which the process writes its results
   */
  constructor(
    folder: string,
    resultsFile: string,
    settings: JobSettings,
    private readonly limits: GradeLimits,
    sandbox: Sandbox | undefined,
    private readonly system: System = THIS_SYSTEM,
  ) {
    this.work = settings.exam === undefined ? 'grade' : 'job';
    const [endWithParent, program] = [
      'harness/workers/pool/end-with-parent.js',
      'teach/class/jobs/grade-program.ts',
    ].map((path) => join(PROJECT_ROOT, path));
    // In a sandbox, bubblewrap already kills the program when its parent exits.
    const ending = sandbox === undefined ? ['-r', endWithParent!] : [];
    const command = [
      process.execPath,
      ...ending,
      '-r',
      TYPESCRIPT_HOOK,
      program!,
      resultsFile,
      JSON.stringify(settings),
    ];
    const [name, ...rest] = sandbox?.wrap(folder, command, foldersOf(settings.options.assumed)) ?? command;
    const env = { ...programEnvironment(), HOME: folder, TYPEKV_PARENT: String(process.pid) };
    this.child = spawn(name!, rest, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'], ...system.treeOptions });
    // A process that could not be started may have no streams.
    this.child.stdout?.on('data', () => (this.state = 'started'));
    this.child.stderr?.on(
      'data',
      (piece: Buffer) => (this.stderr = (this.stderr + piece.toString()).slice(-KEPT_CHARACTERS)),
    );
    const checks = setInterval(() => this.checkLimits(), CHECK_MS);
    this.end = new Promise<ProcessEnd>((resolve) => {
      this.child.on('error', (error) => resolve(machineFailure(describeFailedStart(error.message))));
      this.child.on('exit', (code, signal) => resolve(this.describe({ code, signal })));
    }).finally(() => clearInterval(checks));
  }

  /** Ends the program and the processes that it has started. */
  kill(): void {
    this.system.killTree(this.child);
  }

  private checkLimits(): void {
    const { bytes, processes, minutes } = this.limits;
    // If the system has no process table, only the time limit applies. See `missingLimits`.
    const use = treeUse(this.child.pid!, this.system.processes() ?? []);
    if (this.state === 'starting' && this.start.hangs(use.ids)) {
      this.state = 'hung';
      this.kill();
    } else if (use.bytes > bytes) this.stop(`used more than ${Math.round(bytes / 1024 ** 2)} MB of memory`);
    else if (use.ids.length > processes) this.stop(`had more than ${quantity(processes, 'process', 'processes')}`);
    else if (performance.now() - this.startedMs > minutes * 60_000)
      this.stop(`took more than ${quantity(minutes, 'minute')}`);
  }

  private stop(limit: string): void {
    this.limit ??= limit;
    this.kill();
  }

  private describe(exit: Exit): ProcessEnd {
    const { code } = exit;
    const signal = this.system.signalOf(exit, this.stderr.trim() !== '');
    // Kill the program's child processes, which must not outlive it.
    this.kill();
    if (this.limit !== undefined) return { kind: 'failed', reason: `The ${this.work} ${this.limit}.` };
    if (code === 0) return { kind: 'done' };
    if (code === MACHINE_EXIT_CODE) return machineFailure(this.stderr.trim());
    if (this.state === 'hung') return machineFailure(describeFailedStart('unresponsive'));
    if (signal === 'SIGKILL' || signal === 'SIGTERM' || code === KILLED_CODE) return { kind: 'killed' };
    const how = signal ?? `exit code ${code}`;
    if (this.state === 'starting') return machineFailure(describeFailedStart(`${how} ${withoutStacks(this.stderr)}`));
    return { kind: 'failed', reason: `The ${this.work} ended with ${how}. ${this.stderr.trim()}`.trim() };
  }
}

function foldersOf(parts: readonly string[]): readonly string[] {
  return [...new Set(PARTS.flatMap(({ name, folder }) => (parts.includes(name) ? [folder] : [])))];
}

interface TreeUse {
  readonly ids: readonly number[];
  readonly bytes: number;
}

/** The resource usage of a process and all its descendants. */
function treeUse(root: number, table: readonly ProcessEntry[]): TreeUse {
  const tree = new Set([root]);
  for (const member of tree) for (const { id, parent } of table) if (parent === member) tree.add(id);
  return {
    ids: [...tree],
    bytes: table.reduce((sum, { id, residentBytes }) => sum + (tree.has(id) ? residentBytes : 0), 0),
  };
}
