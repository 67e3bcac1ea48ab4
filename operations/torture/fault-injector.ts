import { setTimeout as sleep } from 'node:timers/promises';

import type { ClusterStatus } from '#server/supervisor/cluster-status';
import { hasMajority } from '#server/supervisor/machine-warnings';
import { THIS_SYSTEM } from '#server/system/system';

import type { Fault, FaultKind } from './fault-plan';
import { StepFailed } from './machines/commands';
import type { MachineStore } from './machines/machine';
import type { Machines } from './machines/machines';
import type { Network } from './machines/network';
import type { PauseCheck } from './pause-check';
import type { Absence } from './recovery';

export interface FaultInjectorOptions {
  readonly machines: Machines;
  readonly network: Network;
  readonly pauseCheck: PauseCheck;
  /** The kinds of faults of this run. One fault includes another only if that kind is among them. */
  readonly kinds: readonly FaultKind[];
  /** Writes so much that regions split, until `action` has completed. */
  readonly whileSplitting: (action: () => Promise<void>) => Promise<void>;
  readonly report: (line: string) => void;
  /** The time in milliseconds since the beginning of the run. */
  readonly now: () => number;
}

/**
 * The delay of a slow link, in milliseconds. A heartbeat is sent every 100 ms, and an election timeout is at least 500
 * ms.
 */
const SLOW_MS = 100;

/** Executes the faults of a plan, and records what they did. */
export class FaultInjector {
  readonly counts = { kills: 0, pauses: 0, cuts: 0, slow: 0, disks: 0 };
  /** How often each kind of fault was injected. */
  readonly injected = new Map<FaultKind, number>();
  /** The time of each kill. Killing several stores at once counts as one kill. */
  readonly killedAt: number[] = [];
  readonly absences: Absence[] = [];

  constructor(private readonly options: FaultInjectorOptions) {}

  /** Completes when the fault is over, and all stores run again. @throws StepFailed */
  async inject(fault: Fault): Promise<void> {
    const { stores } = this.options.machines;
    const chosen = fault.stores.map((position) => stores[position - 1]!);
    if ((await this.execute(fault, chosen)) !== 'not injected')
      this.injected.set(fault.kind, (this.injected.get(fault.kind) ?? 0) + 1);
  }

  private async execute(fault: Fault, stores: readonly MachineStore[]): Promise<void | 'not injected'> {
    const store = stores[0]!;
    switch (fault.kind) {
      case 'kill':
      case 'two':
        return this.kill(stores, fault);
      case 'all':
        return this.kill(stores, fault, 'all stores');
      case 'scheduler':
        return this.killScheduler(fault);
      case 'pause':
        return this.pause(store, fault, '');
      case 'split':
        return this.options.whileSplitting(() => this.pause(store, fault, ' while regions split'));
      case 'cut':
        return this.cut(stores, fault);
      case 'blackhole':
        return this.blackhole(stores, fault);
      case 'forget':
        return this.forget(store);
      case 'mute':
        return this.mute(store, fault);
      case 'clients':
        return this.cutClients(fault);
      case 'slow':
        return this.slow(store, fault);
      case 'disk':
        return this.fill(store, fault);
      case 'supervisor':
        return this.killSupervisor(store, fault);
      case 'ahead':
      case 'behind':
        return this.jump(fault);
      case 'join':
        return this.join(1, fault);
      case 'joins':
        return this.join(2, fault);
      case 'replace':
        return this.replace(fault);
    }
  }

  private async kill(stores: readonly MachineStore[], { lastsMs }: Fault, names = namesOf(stores)): Promise<void> {
    this.options.report(`kill ${names} for ${seconds(lastsMs)}`);
    this.counts.kills += stores.length;
    await this.without(stores, async () => {
      await Promise.all(stores.map((store) => store.machine.press('kill', store)));
      this.killedAt.push(this.options.now());
      await sleep(lastsMs);
      await Promise.all(stores.map((store) => store.machine.press('restart', store)));
    });
  }

  private async killScheduler(fault: Fault): Promise<void> {
    const store = await this.scheduler();
    await this.kill([store], fault, `store ${store.id}, the scheduler`);
  }

  private async scheduler(): Promise<MachineStore> {
    const { machines } = this.options;
    const { scheduler } = await machines.status();
    const store = machines.stores.find(({ id }) => id === scheduler);
    if (store === undefined) throw new StepFailed(`store ${scheduler} was removed, and is the scheduler`);
    return store;
  }

  private async pause(store: MachineStore, { lastsMs }: Fault, remark: string): Promise<void> {
    const { machines, pauseCheck, report } = this.options;
    const isTolerated = this.tolerates(await machines.status(), store);
    report(`pause store ${store.id} for ${seconds(lastsMs)}${remark}`);
    this.counts.pauses++;
    await this.without([store], async () => {
      await store.machine.press('pause', store);
      await (isTolerated ? pauseCheck.during(store.id, lastsMs) : sleep(lastsMs));
      await store.machine.press('resume', store);
    });
  }

  /** Whether all regions and the scheduler have a majority without the store. This needs 3 replicas. */
  private tolerates({ regions, schedulerMembers }: ClusterStatus, store: MachineStore): boolean {
    const others = this.options.machines.stores.filter((other) => other !== store).map(({ id }) => id);
    const members = schedulerMembers.filter((id) => others.includes(id));
    return 2 * members.length > schedulerMembers.length && regions.every((region) => hasMajority(region, others));
  }

  private async cut(stores: readonly MachineStore[], { direction, lastsMs }: Fault): Promise<void> {
    const { network, report } = this.options;
    const how = { both: 'both ways', from: 'it only hears', to: 'it only speaks' }[direction];
    report(`cut ${namesOf(stores)} off (${how}) for ${seconds(lastsMs)}`);
    this.counts.cuts++;
    await this.disturb(stores, lastsMs, () => network.cut(stores, direction));
  }

  private async blackhole(stores: readonly MachineStore[], { lastsMs }: Fault): Promise<void> {
    const { network, report } = this.options;
    report(`cut ${namesOf(stores)} off for ${seconds(lastsMs)}, and lose the connections`);
    this.counts.cuts++;
    await this.disturb(stores, lastsMs, () => network.blackhole(stores));
  }

  private async cutClients({ lastsMs }: Fault): Promise<void> {
    const { network, report } = this.options;
    report(`cut the clients off for ${seconds(lastsMs)}, and lose their connections`);
    this.counts.cuts++;
    await this.disturb([], lastsMs, () => network.cutClients());
  }

  private forget(store: MachineStore): void {
    const { network, report } = this.options;
    report(`lose about half of the connections of store ${store.id}`);
    // The seed cannot decide which, because timing decides which connections exist.
    network.forget(store, () => Math.random() < 0.5);
  }

  private async mute(store: MachineStore, { lastsMs }: Fault): Promise<void> {
    const { network, report } = this.options;
    report(`store ${store.id} accepts connections and says nothing for ${seconds(lastsMs)}`);
    await this.disturb([store], lastsMs, () => network.mute(store));
  }

  private async slow(store: MachineStore, { lastsMs }: Fault): Promise<void> {
    const { network, report } = this.options;
    report(`slow links of store ${store.id} for ${seconds(lastsMs)}`);
    this.counts.slow++;
    await this.disturb([store], lastsMs, () => network.slowDown(store, SLOW_MS));
  }

  /** Starts a fault of the network, and mends it after `lastsMs`. */
  private disturb(stores: readonly MachineStore[], lastsMs: number, start: () => void): Promise<void> {
    return this.without(stores, async () => {
      start();
      await sleep(lastsMs);
      this.options.network.mend();
    });
  }

  private async fill(store: MachineStore, { lastsMs }: Fault): Promise<void | 'not injected'> {
    const { machine, id, pid } = store;
    if (pid === undefined || !THIS_SYSTEM.fillDisk(pid)) {
      this.options.report(`no full disk: prlimit failed for store ${id}`);
      return 'not injected';
    }
    this.options.report(`full disk of store ${id} for ${seconds(lastsMs)}`);
    this.counts.disks++;
    store.pid = undefined;
    // A supervisor ends when its last store has failed.
    const supervisor = machine.stores.length === 1 ? machine.release() : undefined;
    await this.without([store], async () => {
      await sleep(lastsMs);
      // A store fails only if it tries to write, so it may still run. The limit that simulates the full disk lasts as
      // long as the process, so it needs a restart in both cases.
      await supervisor?.stop();
      await (supervisor === undefined ? machine.press('restart', store) : machine.start());
    });
  }

  /** Kills a supervisor, first while its stores run, and then again while they start. */
  private async killSupervisor({ machine }: MachineStore, { lastsMs }: Fault): Promise<void> {
    this.options.report(`kill the supervisor of ${machine.name} (${namesOf(machine.stores)}), twice`);
    await this.without(machine.stores, async () => {
      await machine.killSupervisor();
      await machine.killSupervisorAtStart(lastsMs);
      await machine.start();
    });
  }

  /**
   * Moves the clock of the scheduler's machine, and later corrects it. In between, the scheduler may be killed, so that
   * a store with another clock continues its timestamps.
   */
  private async jump(fault: Fault): Promise<void> {
    const { kind, jumpMs, lastsMs, hasKill } = fault;
    const { machine } = await this.scheduler();
    this.options.report(`set the clock of ${machine.name} ${jumpMs / 1000} s ${kind} for ${seconds(lastsMs)}`);
    machine.setClock(kind === 'ahead' ? jumpMs : -jumpMs);
    await sleep(lastsMs);
    if (hasKill && this.options.kinds.includes('scheduler')) await this.killScheduler({ ...fault, lastsMs: 0 });
    machine.setClock(0);
  }

  /** New machines join, and as many of the oldest stores leave. Another store may be killed while they leave. */
  private async join(count: number, fault: Fault): Promise<void> {
    const { machines, kinds, report } = this.options;
    report(count === 1 ? 'a machine joins' : `${count} machines join at the same time`);
    await machines.join(count);
    for (let i = 0; i < count; i++) {
      const oldest = machines.stores[0]!;
      report(`remove store ${oldest.id} of ${oldest.machine.name}`);
      await machines.remove(oldest, async () => {
        if (fault.hasKill && kinds.includes('kill')) await this.kill([machines.stores[fault.stores[0]! - 1]!], fault);
      });
    }
  }

  /** Replaces the oldest store. It may be killed first and never return, if the cluster can tolerate that. */
  private async replace({ hasKill }: Fault): Promise<void> {
    const { machines, report } = this.options;
    const store = machines.stores[0]!;
    const isLost = hasKill && this.tolerates(await machines.status(), store);
    report(`replace store ${store.id}${isLost ? ', which is lost' : ''}`);
    if (isLost) await store.machine.press('kill', store);
    await machines.replace(store);
  }

  private async without(stores: readonly MachineStore[], action: () => Promise<void>): Promise<void> {
    const absences = stores.map(({ id }): Absence => ({ storeId: id, from: this.options.now(), until: Infinity }));
    this.absences.push(...absences);
    await action();
    for (const absence of absences) absence.until = this.options.now();
  }
}

function namesOf(stores: readonly MachineStore[]): string {
  return `${stores.length === 1 ? 'store' : 'stores'} ${stores.map(({ id }) => id).join(', ')}`;
}

function seconds(durationMs: number): string {
  return `${(durationMs / 1000).toFixed(1)} s`;
}
