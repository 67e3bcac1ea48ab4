import { findLocalToken } from '#server/directory/local-token';
import { formatListenAddress } from '#server/grpc/listen-address';
import { type ClusterStatus, isComplete } from '#server/supervisor/cluster-status';

import { until } from './commands';
import { exists, Machine, type MachineOptions, type MachineStore } from './machine';
import type { Places } from './places';

export interface MachinesOptions extends Omit<MachineOptions, 'networkPort'> {
  readonly places: Places;
  readonly replicas: number;
}

/** The maximum region size is small, so that regions split and move all the time. */
const REGION_SIZE = ['--region-size', 50_000];
/** The number of machines at the start, if there are enough stores. */
const FIRST_MACHINES = 3;
const STATUS_POLL_MS = 500;

/** The machines of the cluster under test, and the commands with which an operator changes them. */
export class Machines {
  /** The machines that have stores, the oldest first. */
  all: Machine[] = [];
  /** The ids of the stores with which the run began. */
  firstStores: readonly number[] = [];
  private made = 0;

  constructor(private readonly options: MachinesOptions) {}

  /** The stores in a defined order. Those with which the run began come first. */
  get stores(): MachineStore[] {
    const age = ({ id }: MachineStore): number => (this.firstStores.includes(id) ? 0 : 1);
    return this.all.flatMap(({ stores }) => stores).sort((left, right) => age(left) - age(right));
  }

  /** One machine begins the cluster. The others join it at the same time, with one store each. */
  async start(stores: number): Promise<void> {
    const joining = Math.min(FIRST_MACHINES, stores) - 1;
    const founders = stores - joining;
    this.all.push(
      await this.make(founders, ['--stores', founders, '--replicas', this.options.replicas, ...REGION_SIZE]),
    );
    await this.untilReplicated();
    await this.join(joining);
    await this.untilReplicated();
    this.firstStores = this.stores.map(({ id }) => id);
  }

  /** Starts a cluster of one store, which has nothing to do with the others. */
  async startOther(name: string): Promise<Machine> {
    const machine = await this.make(1, ['--stores', 1, '--replicas', 1], name);
    await until(`${name} has no leader`, async () => isServing(await machine.status()));
    return machine;
  }

  /** Lets new machines join at the same time. */
  async join(count: number): Promise<void> {
    const words = ['join', this.stores.at(-1)!.address, ...REGION_SIZE];
    const tokenFile = findLocalToken(this.all.at(-1)!.directory);
    if (tokenFile !== undefined) words.push('--token-file', tokenFile);
    this.all.push(...(await Promise.all(Array.from({ length: count }, () => this.make(1, words)))));
  }

  /**
   * Removes a store with a command on the newest machine. If it was the last store of its machine, the machine ends.
   * @param meanwhile runs while the regions move
   */
  async remove(store: MachineStore, meanwhile: () => Promise<void>): Promise<void> {
    const { machine } = store;
    const supervisor = machine.stores.length === 1 ? machine.release() : undefined;
    await this.change('remove-store', store, this.all.at(-1)!, meanwhile);
    if (supervisor === undefined) return;
    this.all = this.all.filter((other) => other !== machine);
    await until(`${machine.name} still runs without a store`, () => supervisor.end !== undefined);
    if (supervisor.end !== 0) throw supervisor.failure();
  }

  /** Replaces a store by a new one on its machine. */
  async replace(store: MachineStore): Promise<void> {
    await this.change('replace-store', store, store.machine, () => Promise.resolve());
    await store.machine.findStores();
  }

  /** The status, once there is a scheduler and every region has a leader. */
  status(): Promise<ClusterStatus> {
    return this.untilStatus('the cluster has no scheduler, or a region has no leader', () => true);
  }

  /** Completes when the regions and the scheduler's state have as many replicas as the stores allow. */
  async untilReplicated(): Promise<void> {
    const wanted = Math.min(this.options.replicas, this.stores.length);
    await this.untilStatus(
      'a region or the scheduler lacks replicas',
      ({ regions, schedulerMembers }) =>
        schedulerMembers.length >= Math.min(wanted, 3) &&
        regions.every(({ stores, learners }) => stores.length - learners.length >= wanted),
    );
  }

  /** The processes that have ended although no fault ended them, one message each. */
  unexpectedEnds(): string[] {
    return this.all.flatMap(({ supervisor, stores }) => {
      if (supervisor === undefined) return [];
      if (supervisor.end !== undefined) return [supervisor.failure().message];
      const gone = stores.filter(({ pid }) => pid !== undefined && !exists(pid));
      for (const store of gone) store.pid = undefined;
      return gone.map(({ id }) => [`store ${id} stopped`, ...supervisor.lines].join('\n  '));
    });
  }

  private async change(
    action: string,
    store: MachineStore,
    { directory }: Machine,
    meanwhile: () => Promise<void>,
  ): Promise<void> {
    const { machine, id, pid } = store;
    machine.stores = machine.stores.filter((other) => other !== store);
    const command = this.options.commands.start(`${action} ${id}`, [
      ...['cluster', action, id],
      ...['--directory', directory],
    ]);
    // A command may refuse to begin while a store is down. It has begun when it prints how many regions must move.
    await until(
      `${command.name} does not begin`,
      () => command.end !== undefined || command.lines.some((line) => /^\d+ regions? needs? /.test(line)),
    );
    if (command.end === undefined) await meanwhile();
    await command.succeeds();
    await until(`store ${id} was removed, and its process still runs`, () => pid === undefined || !exists(pid));
  }

  private untilStatus(problem: string, holds: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
    const find = async (): Promise<ClusterStatus | false> => {
      const status = await this.all.at(-1)!.status();
      return isServing(status) && holds(status) && status;
    };
    return until(problem, find, STATUS_POLL_MS);
  }

  private async make(stores: number, words: readonly (string | number)[], name?: string): Promise<Machine> {
    const { places } = this.options;
    const number = ++this.made;
    const machine = new Machine(name ?? `machine ${number}`, { ...this.options, networkPort: places.network.port });
    await machine.start([...words, '--listen', formatListenAddress(await places.ofMachine(number, stores))]);
    return machine;
  }
}

function isServing({ scheduler, regions }: ClusterStatus): boolean {
  return scheduler !== null && isComplete(regions);
}
