import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { ClusterError } from '#server/system/cluster-error';
import { readClusterFile } from '#server/directory/cluster-file';
import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { callCluster } from '#server/supervisor/control-client';
import { replaceFile } from '#server/system/files';
import { THIS_SYSTEM } from '#server/system/system';

import { type Commands, PATIENCE_MS, type RunningCommand, StepFailed, until } from './commands';
import type { Endpoint } from './network';

export interface MachineStore extends Endpoint {
  readonly machine: Machine;
  /** The id of its process; `undefined` while a fault keeps the store down. */
  pid: number | undefined;
}

export interface MachineOptions {
  /** The directory of the run. */
  readonly parent: string;
  readonly commands: Commands;
  readonly networkPort: number;
  /** The options that select the code: `--solution`, `--assume`, `--engine`. */
  readonly code: readonly string[];
}

/** A simulated machine: a directory with its own supervisor (`typekv cluster`), its stores, and a clock. */
export class Machine {
  readonly directory: string;
  stores: MachineStore[] = [];
  /** Missing while a fault keeps the supervisor down. */
  supervisor: RunningCommand | undefined;
  private readonly clockFile: string;

  constructor(
    readonly name: string,
    private readonly options: MachineOptions,
  ) {
    this.directory = join(options.parent, name.replaceAll(' ', '-'));
    this.clockFile = `${this.directory}.clock`;
  }

  /**
   * Starts the supervisor. Completes when its stores run.
   * @param words the action and the options of the first start
   */
  async start(words: readonly (string | number)[] = []): Promise<void> {
    const supervisor = this.spawn(words);
    await until(`${this.name} does not start`, async () => {
      supervisor.requireRunning();
      return (await this.call<ClusterStatus>('GET', '/status'))?.process === supervisor.pid;
    });
    this.supervisor = supervisor;
    await this.findStores();
  }

  /** Reads the stores of this machine and their processes. @throws StepFailed if one of them does not run */
  async findStores(): Promise<void> {
    const status = await this.status();
    this.stores = [...readClusterFile(this.directory)!.addresses].map(([id, address]) => {
      const store = this.stores.find((known) => known.id === id) ?? { id, address, machine: this, pid: undefined };
      const pid = status.stores.find((found) => found.id === id)?.process ?? undefined;
      if (pid === undefined) throw this.supervisor!.failure(`has not started store ${id}`);
      return Object.assign(store, { pid });
    });
  }

  /** The status of the cluster, as this machine sees it. */
  status(): Promise<ClusterStatus> {
    return this.ask<ClusterStatus>('GET', '/status');
  }

  /** Presses a button of the status page. */
  async press(button: 'kill' | 'pause' | 'resume' | 'restart', store: MachineStore): Promise<void> {
    if (button === 'kill') store.pid = undefined;
    await this.ask('POST', `/stores/${store.id}/${button}`);
    if (button !== 'restart') return;
    store.pid = (await this.status()).stores.find(({ id }) => id === store.id)?.process ?? undefined;
    if (store.pid === undefined) throw this.supervisor!.failure(`has not restarted store ${store.id}`);
  }

  /** Stops the supervisor and its stores, as Ctrl-C does. */
  async stop(): Promise<void> {
    await this.release().stop();
  }

  /** Kills the supervisor alone. @throws StepFailed if one of its stores outlives it */
  killSupervisor(): Promise<void> {
    const pids = this.stores.flatMap(({ pid }) => pid ?? []);
    return this.killAlone(this.release(), pids);
  }

  /** Starts the supervisor, and kills it while its stores start. @throws StepFailed if one of them outlives it */
  async killSupervisorAtStart(delayMs: number): Promise<void> {
    const supervisor = this.spawn([]);
    await until(`${this.name} starts no store`, () => {
      supervisor.requireRunning();
      return childrenOf(supervisor)?.length !== 0;
    });
    await sleep(delayMs);
    await this.killAlone(supervisor, childrenOf(supervisor) ?? []);
  }

  /** Sets the wall clock of all processes of this machine, relative to the real one. */
  setClock(offsetMs: number): void {
    writeFileSync(`${this.clockFile}.new`, String(offsetMs));
    replaceFile(`${this.clockFile}.new`, this.clockFile);
  }

  /** Returns the supervisor, and expects from now on that it and its stores end. */
  release(): RunningCommand {
    const supervisor = this.supervisor!;
    this.supervisor = undefined;
    for (const store of this.stores) store.pid = undefined;
    return supervisor;
  }

  private spawn(words: readonly (string | number)[]): RunningCommand {
    const { commands, code, networkPort } = this.options;
    return commands.start(this.name, ['cluster', ...words, '--directory', this.directory, ...code], {
      machine: { clockFile: this.clockFile, networkPort },
    });
  }

  private async killAlone(supervisor: RunningCommand, stores: readonly number[]): Promise<void> {
    await supervisor.kill();
    try {
      await until(`a store of ${this.name} outlives its supervisor`, () => !stores.some(isRunning));
    } catch (error) {
      supervisor.killTree();
      throw error;
    }
  }

  private async ask<Result>(method: 'GET' | 'POST', path: string): Promise<Result> {
    const result = await this.call<Result>(method, path);
    if (result === undefined) throw new StepFailed(`${this.name} does not answer ${method} ${path}`);
    return result;
  }

  private async call<Result>(method: 'GET' | 'POST', path: string): Promise<Result | undefined> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<undefined>((resolve) => (timer = setTimeout(() => resolve(undefined), PATIENCE_MS)));
    try {
      return await Promise.race([callCluster<Result>(this.directory, method, path), late]);
    } catch (error) {
      throw error instanceof ClusterError ? new StepFailed(`${this.name}, ${method} ${path}: ${error.message}`) : error;
    } finally {
      clearTimeout(timer);
    }
  }
}

/** `undefined` if this system cannot list its processes. */
function childrenOf({ pid }: RunningCommand): number[] | undefined {
  return THIS_SYSTEM.processes()
    ?.filter(({ parent }) => parent === pid)
    .map(({ id }) => id);
}

export function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** A zombie exists, but has no memory. Without an init process, an orphan that has ended stays a zombie. */
function isRunning(pid: number): boolean {
  return exists(pid) && THIS_SYSTEM.processes()?.find(({ id }) => id === pid)?.residentBytes !== 0;
}
