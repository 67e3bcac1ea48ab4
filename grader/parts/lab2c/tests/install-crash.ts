import { gradedTest } from '#grader/catalogue/define-test';
import type { Peer } from '#cluster/store/peer';
import { check } from '#harness/scenario/check';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedNode, NodeInterfaces } from '#harness/simulation/simulated-node';
import type { MemTree } from '#kit/engines/mem-tree';
import { type Message, MessageType } from '#kit/wire/raft';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { hasHarmfulData, readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import type { WriteOperation } from '#kit/engine';

import { compareDisk } from './compare-disk';
import { loadPeer } from './load-peer';
import { SNAPSHOTS, diskBefore } from './snapshots-to-install';
import { type SnapshotFields, snapshotMessage } from './compacted-log';
import { NEW_REGION, snapshotBytes } from './store-disk';
import { SNAPSHOT_DEFAULTS } from './snapshot-defaults';

const PROPERTY = 'atomicity';

/** More calls of disk and network than any installation makes. */
const CALLS_MAX = 500;

export const installCrash = gradedTest('lab2c', 'install-crash', {
  ...SNAPSHOT_DEFAULTS,
  title:
    'Installing a snapshot is atomic, even in a crash. The leader gets a response only ' +
    'after the snapshot is durable',
  points: 2,
  seeds: 5,
  references: 'Haerder & Reuter, Principles of Transaction-Oriented Database Recovery (1983), section 1',
  docsAnchor: 'atomicity',
  async run(context) {
    for (const fields of SNAPSHOTS) await crashesEverywhere(context, fields);
  },
});

/**
 * Installs the snapshot once without a crash, to learn the new state. Then new stores install it and crash: the first
 * at its first call of the disk or the network, the second at its second call, and so on.
 */
async function crashesEverywhere(context: ScenarioContext, fields: SnapshotFields): Promise<void> {
  const complete = await Installation.start(context, fields);
  const before = complete.disk;
  await complete.run(Infinity);
  const after = complete.finished!;
  const what = `A snapshot as of ${fields.index}@${fields.term} was installed`;
  check(complete.answered, 'installing a snapshot', () => `${what}. Expected an answer to the leader, found none.`);
  let isComplete = false;
  for (let calls = 1; !isComplete && calls <= CALLS_MAX; calls++) {
    const crashing = await Installation.start(context, fields);
    isComplete = await crashing.run(calls);
    crashing.expectAtomic(
      before,
      after,
      `${what}; the store crashed at its ${ordinal(calls)} call of the disk or the network`,
    );
  }
}

function ordinal(number: number): string {
  const last = number % 10;
  if (number % 100 >= 11 && number % 100 <= 13) return `${number}th`;
  return `${number}${last === 1 ? 'st' : last === 2 ? 'nd' : last === 3 ? 'rd' : 'th'}`;
}

interface Service {
  /** Steps the snapshot into Raft and handles the readies. */
  install(fields: SnapshotFields): Promise<void>;
}

/** A store that installs the snapshot on its own disk. */
class Installation {
  private readonly store: SimulatedNode<Service>;
  private readonly answers: Message[] = [];
  private isPrepared = false;
  /** The content of the disk after a completed installation. */
  finished: MemTree | undefined;

  private constructor(
    private readonly context: ScenarioContext,
    private readonly fields: SnapshotFields,
  ) {
    const store = (this.store = context.store((interfaces, code) => this.boot(interfaces, code)));
    // Register this store as an object under test, so that a failure report shows only the last installation.
    context.simulation.note(store.actor, 'subject', () => ({ name: store.actor, kind: 'store' }));
  }

  static async start(context: ScenarioContext, fields: SnapshotFields): Promise<Installation> {
    const installation = new Installation(context, fields);
    await installation.store.start();
    return installation;
  }

  private async boot({ engine, messages }: NodeInterfaces, code: ModuleScope): Promise<Service> {
    await engine.open();
    if (!this.isPrepared) await engine.write(diskBefore(), { sync: true });
    this.isPrepared = true;
    // Sending a message is a crash point, like a disk call. The message itself is dropped.
    const send = (message: Message): void => {
      this.answers.push(message);
      messages.send(this.store.id, 'answer', {});
    };
    const transport = {
      send: ({ message }: { message?: Message | undefined }) => send(message!),
      sendSnapshot: () => Promise.resolve(),
    };
    const peer = await loadPeer(code, engine, transport);
    const { handleReadies } = code.load('#labs/lab2b/handle-readies');
    return { install: (fields) => install(peer, fields, () => handleReadies(engine, [peer])) };
  }

  /**
   * Installs the snapshot, and crashes after the given number of calls.
   * @returns whether the installation completed before the crash
   */
  async run(crashAfterCalls: number): Promise<boolean> {
    let isDone = false;
    this.store.crashAfterCalls(crashAfterCalls);
    this.store
      .service!.install(this.fields)
      .then(() => {
        isDone = true;
        this.finished = this.disk;
      })
      .catch((error: unknown) => this.context.simulation.failWith(error));
    const wait = async (): Promise<void> => {
      while (!isDone && this.store.isUp) await this.context.simulation.sleep(1);
    };
    await this.context.within(5_000, 'The snapshot is installed', wait());
    this.store.crash();
    return isDone;
  }

  get answered(): boolean {
    const { index } = this.fields;
    return this.answers.some(
      (message) => message.msgType === MessageType.MsgAppendResponse && !message.reject && message.index >= index,
    );
  }

  get disk(): MemTree {
    return this.store.disk.tree;
  }

  /** The disk has either the complete old state or the complete new state. */
  expectAtomic(before: MemTree, after: MemTree, what: string): void {
    const { old, new: installed, neither } = compareDisk(this.disk, before, after);
    const parts = [list('Old', old), list('From the snapshot', installed), list('Neither', neither)].join('');
    const isAtomic = neither.length === 0 && (old.length === 0 || installed.length === 0);
    check(
      isAtomic,
      PROPERTY,
      () => `${what}. Expected the complete old state or the complete new state on disk, found a mixture.${parts}`,
      () => ({ unsafe: this.hasLostData(before, after) }),
    );
    check(
      installed.length > 0 || !this.answered,
      PROPERTY,
      () =>
        `${what}. The leader got the answer that it is installed. Expected the new state on disk, found the old one.`,
      alwaysUnsafe,
    );
  }

  /**
   * Whether the disk lacks data that its applied index or the answer to the leader stands for. New values under the old
   * index do no harm: the entries that wrote them are committed, and the store gets them again.
   */
  private hasLostData(before: MemTree, after: MemTree): boolean {
    const isInstalled = readRegion(this.disk, 1).applyState.appliedIndex >= this.fields.index;
    if (isInstalled) return hasHarmfulData(after, this.disk);
    const deletes = readData(before).filter(({ cf, key }) => after.get(cf, key) === undefined);
    const installation: WriteOperation[] = [
      ...deletes.map(({ cf, key }) => ({ type: 'delete' as const, cf, key })),
      ...readData(after).map((datum) => ({ type: 'put' as const, ...datum })),
    ];
    return this.answered || hasHarmfulData(before, this.disk, installation);
  }
}

async function install(peer: Peer, fields: SnapshotFields, handle: () => Promise<void>): Promise<void> {
  peer.raft.step(
    snapshotMessage(4, { members: NEW_REGION.peers.map(({ id }) => id), ...fields, data: snapshotBytes() }),
  );
  while (peer.raft.hasReady()) await handle();
}

const ITEMS_MAX = 4;

function list(title: string, items: readonly string[]): string {
  const more = items.length > ITEMS_MAX ? `, and ${items.length - ITEMS_MAX} more` : '';
  return items.length === 0 ? '' : ` ${title}: ${items.slice(0, ITEMS_MAX).join(', ')}${more}.`;
}
