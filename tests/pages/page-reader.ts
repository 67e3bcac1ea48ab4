import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { PROJECT_ROOT } from '#grader/root';
import { readControlFile } from '#server/directory/control-file';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';

import { withoutNpm } from '../cli/testing/run-typekv';
import { CommandsHere, keepsRunning } from './commands-here';
import { readSteps, type Step } from './page-steps';
import { difference } from './shown-output';
import { type Shell, Terminal } from './terminal';

/** A page, or some of its sections, with what a test must know to follow it. */
export interface Walk {
  /** The path of the page in the repository. */
  readonly page: string;
  /** The anchors of the sections. Default: the whole page. */
  readonly sections?: readonly string[] | undefined;
  /** A program that must be installed. */
  readonly needs?: string;
  /** The folders of `labs/` that the reader has written, such as `lab2a`. The others have stubs. Default: all. */
  readonly written?: readonly string[];
  /** The page installs TypeKV into the folder `teaching`. So the reader begins outside of the checkout. */
  readonly installs?: boolean;
  /** The commands that are not run, by their beginning, each with the reason. */
  readonly skipped?: Readonly<Record<string, string>>;
  /** What the reader does by hand before a command, by the beginning of that command. */
  readonly before?: Readonly<Record<string, (reader: PageReader) => unknown>>;
  /** More patterns for text that differs from run to run, with the flag `g`. */
  readonly varying?: readonly RegExp[];
}

export function stepsOf({ page, sections }: Walk): Step[] {
  return readSteps(readFileSync(join(PROJECT_ROOT, page), 'utf8'), sections);
}

/** How often a reader repeats `cluster status`, with a pause of a second, before the page counts as wrong. */
const LOOKS_MAX = 100;

/** The process ids that pages use in `kill`: the leader first. */
const PROCESSES = ['4712', '4711', '4713'];

/** A reader who types the commands of pages in a fresh folder. Call `leave` in the end. */
export class PageReader {
  private shell: Shell;
  private readonly terminals: Terminal[] = [];
  /** The terminals whose commands keep running, the newest last. */
  private readonly servers: Terminal[] = [];
  /** The command that opened the client into which the reader types SQL. */
  private sqlClient: string | undefined;
  /** The directory of the last cluster that was started, and the ids of the stores that `PROCESSES` stand for. */
  private cluster: { readonly directory: string; storeIds?: readonly number[] } | undefined;

  /** @param home the folder in which the reader runs TypeKV */
  private constructor(
    private readonly root: string,
    readonly home: string,
    readonly here: CommandsHere,
    start = home,
  ) {
    const variables = Object.entries(withoutNpm()).filter(([name]) => !name.startsWith('TYPEKV_'));
    const PATH = [dirname(process.execPath), process.env['PATH']].join(delimiter);
    this.shell = { ...Object.fromEntries(variables), PATH, PWD: start };
  }

  static async arrive({ written = ['.'], installs }: Partial<Walk> = {}): Promise<PageReader> {
    if (installs === true) {
      const course = mkdtempSync(join(tmpdir(), 'typekv course '));
      const here = await CommandsHere.withFreePorts('npx typekv');
      return new PageReader(course, join(course, 'teaching'), here, course);
    }
    // Inside of the checkout, a script finds the packages and the settings of TypeScript.
    mkdirSync(join(PROJECT_ROOT, '.cache'), { recursive: true });
    const root = mkdtempSync(join(PROJECT_ROOT, '.cache', 'page-'));
    const reader = new PageReader(root, join(root, 'typekv'), await CommandsHere.withFreePorts());
    const labs = join(reader.home, 'labs');
    cpSync(join(PROJECT_ROOT, 'labs'), labs, { recursive: true });
    for (const part of written) cpSync(join(PROJECT_ROOT, 'reference', part), join(labs, part), { recursive: true });
    return reader;
  }

  /** @throws at the first step that does not do what the page says */
  async follow(walk: Walk): Promise<void> {
    for (const step of stepsOf(walk)) await this.followStep(walk, step);
    this.assertServersRun();
  }

  async followStep({ page, skipped = {}, before = {}, varying = [] }: Walk, step: Step): Promise<void> {
    const beginsWith = (start: string): boolean => step.kind === 'command' && step.text.startsWith(start);
    for (const [start, act] of Object.entries(before)) if (beginsWith(start)) await act(this);
    if (Object.keys(skipped).some(beginsWith)) return;
    await this.take(step, varying).catch((error: Error) => {
      throw new Error(`${page}:${step.line}: ${error.message}`);
    });
  }

  assertServersRun(): void {
    for (const server of this.servers) this.assertRuns(server);
  }

  /** Runs a command as if a page had it, with the lines `shown` below it. Returns its output. */
  async type(command: string, shown: readonly string[] = [], varying: readonly RegExp[] = []): Promise<string> {
    const text = /^kill /.test(command) ? await this.withProcesses(command) : command;
    if (/typekv cluster(?: --|$)/.test(text))
      this.cluster = { directory: resolve(this.shell.PWD, /--directory (\S+)/.exec(text)?.[1] ?? '.cluster') };
    const isServer = keepsRunning(text);
    const expected = shown.some((line) => line.trim() !== '') ? shown : ['…'];
    const compare = (printed: string): string | undefined =>
      difference(expected, this.here.output(printed), { varying, isWhole: !isServer });
    for (let looks = 1; ; looks++, await sleep(1_000)) {
      const terminal = this.open(text);
      await (isServer ? terminal.until((printed) => compare(printed) === undefined) : terminal.ended);
      const { status, printed } = terminal;
      const problem = compare(printed);
      if (problem !== undefined && status === 0 && text.includes('cluster status') && looks < LOOKS_MAX) continue;
      if (problem !== undefined) throw this.failure(terminal, problem);
      if (isServer) this.servers.push(terminal);
      else if (status !== 0 && expected.every((line) => line.trim() === '…'))
        throw this.failure(terminal, `The command has ended with exit code ${status}.`);
      else this.shell = terminal.shell;
      return this.here.output(printed);
    }
  }

  /** Stops every process that the reader has started, and deletes the folder. */
  async leave(): Promise<void> {
    // The stores of a cluster end with their supervisor, but a stop also waits for them.
    await Promise.allSettled(runningClusters(this.root).map((directory) => callCluster(directory, 'POST', '/stop')));
    await Promise.all(this.terminals.map((terminal) => terminal.signal('SIGKILL')));
    rmSync(this.root, { recursive: true, force: true, maxRetries: 3 });
  }

  private async take(step: Step, varying: readonly RegExp[]): Promise<void> {
    switch (step.kind) {
      case 'command':
        if (/^mariadb (?!.*(?: -e |<))/.test(step.text)) this.sqlClient = step.text;
        await this.type(step.text, step.shown, varying);
        return;
      case 'sql':
        if (this.sqlClient === undefined) throw new Error('The page has opened no client for this SQL.');
        await this.type(`${this.sqlClient} --table <<'SQL'\n${step.text}SQL`, step.shown, varying);
        return;
      case 'file': {
        const path = resolve(this.shell.PWD, step.name);
        mkdirSync(dirname(path), { recursive: true });
        return writeFileSync(path, this.here.addresses(step.text));
      }
      case 'output': {
        const server = this.lastServer();
        // The news of several processes can arrive in any order.
        for (const line of step.shown) {
          const compare = (): string | undefined => difference([line], this.here.output(server.printed), { varying });
          await server.until(() => compare() === undefined);
          const problem = compare();
          if (problem !== undefined) throw this.failure(server, problem);
        }
        return;
      }
      case 'interrupt':
        // Not SIGINT: a loop of bash misses it if it arrives just as a command ends.
        await this.lastServer().signal('SIGTERM');
        this.servers.pop();
    }
  }

  private open(command: string): Terminal {
    this.terminals.push(new Terminal(this.here.command(command, this.shell.PWD), this.shell));
    return this.terminals.at(-1)!;
  }

  private lastServer(): Terminal {
    const server = this.servers.at(-1);
    if (server === undefined) throw new Error('No command of the page is running.');
    this.assertRuns(server);
    return server;
  }

  /** Replaces the process ids of a page with those of the reader's stores, so that no other process gets a signal. */
  private async withProcesses(command: string): Promise<string> {
    const status = this.cluster && (await callCluster<ClusterStatus>(this.cluster.directory, 'GET', '/status'));
    if (status === undefined) throw new Error('The page has started no cluster whose stores it could kill.');
    const leader = status.regions[0]?.leader ?? null;
    if (leader === null && this.cluster!.storeIds === undefined) return this.withProcesses(command);
    const others = status.stores.filter(({ id, process }) => id !== leader && process !== null).map(({ id }) => id);
    const storeIds = (this.cluster!.storeIds ??= [leader!, ...others]);
    return command.replace(/(?<= )\d+\b/g, (shown) => {
      const pid = status.stores.find(({ id }) => id === storeIds[PROCESSES.indexOf(shown)])?.process;
      if (typeof pid !== 'number') throw new Error(`${shown} is no running store. Use ${PROCESSES.join(', ')}.`);
      return String(pid);
    });
  }

  private assertRuns(server: Terminal): void {
    if (server.status !== undefined) throw this.failure(server, 'The command should still be running.');
  }

  private failure({ command, printed }: Terminal, problem: string): Error {
    return new Error(`${problem}\n$ ${command}\n${this.here.output(printed)}`);
  }
}

/** The directories of the clusters that run in a folder or below it. */
function runningClusters(folder: string): string[] {
  if (readControlFile(folder) !== undefined) return [folder];
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules')
    .flatMap(({ name }) => runningClusters(join(folder, name)));
}
