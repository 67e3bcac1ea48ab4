import { check } from '#harness/scenario/check';
import { MANY, padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import type { NodeCode } from '#harness/scenario/node-code';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Inputs } from '#harness/scenario/inputs';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';
import type { Simulation } from '#harness/simulation/simulation';
import { frozen, share } from '#harness/simulation/own-data';
import { summarizeReady } from '#harness/trace/describe-ready';
import type { WriteOperation } from '#kit/engine';
import type { Region } from '#kit/wire/meta';
import { CmdType, type RaftCmdRequest } from '#kit/wire/raft-command';

import { addressedTo } from './commands';
import { FakeCallback } from './fake-callback';
import type { FakePeer } from './fake-peer';
import { IdlePeers } from './idle-peers';
import { RecordedEngine } from './recorded-engine';
import { ScriptedStoreNotes } from './scripted-store-notes';

const COMPLETED = 'completed without an error';
/** Idle peers join only this many rounds of a store, because the cases with more rounds would get slow. */
const CROWDED_ROUNDS_MAX = 30;

/**
 * A store with fake peers: the test calls the functions of the solution one after the other, on a simulated disk. With
 * padding, each round also has many idle peers.
 */
export class ScriptedStore {
  readonly disk: SimulatedDisk;
  /** The inputs of the run, which shrinking may reduce. */
  readonly inputs: Inputs;
  readonly notes: ScriptedStoreNotes;
  private readonly simulation: Simulation;
  private readonly actor: string;
  private readonly codeBySubject = new WeakMap<FakePeer | Region, NodeCode>();
  /** The ids of the regions that `code` has served. */
  private readonly regionIds = new Set<number>();
  private idle: IdlePeers | undefined;
  private rounds = 0;

  private constructor(
    /** The modules of the solution in the latest case; see `codeFor`. */
    public code: NodeCode,
    readonly engine: RecordedEngine,
    private readonly context: ScenarioContext,
    { actor, disk }: { actor: string; disk: SimulatedDisk },
    private readonly isCrowded: boolean,
  ) {
    const { simulation, inputs } = context;
    this.disk = disk;
    this.inputs = inputs;
    this.simulation = simulation;
    this.actor = actor;
    this.notes = new ScriptedStoreNotes(simulation, actor);
    engine.onFailed = ({ sync }, error) =>
      this.notes.injects(`the write ${sync ? 'with' : 'without'} sync fails with ${String(error)}`);
  }

  /** @param isCrowded false if the rounds are not what the test is about */
  static async start(context: ScenarioContext, { isCrowded = true } = {}): Promise<ScriptedStore> {
    const store = context.store(async ({ engine }, code) => {
      await engine.open();
      return { code, engine: new RecordedEngine(engine) };
    });
    await store.start();
    const { code, engine } = store.service!;
    return new ScriptedStore(code, engine, context, store, isCrowded);
  }

  /**
   * The modules that serve a peer, or a region that a test passes without a peer. A store has each region only once.
   * So another object for the same region begins a new case, with fresh modules.
   */
  codeFor(subject: FakePeer | Region): NodeCode {
    const known = this.codeBySubject.get(subject);
    if (known !== undefined) return known;
    const regionId = 'regionId' in subject ? subject.regionId : subject.id;
    if (this.regionIds.has(regionId)) {
      this.code = this.code.fresh();
      this.regionIds.clear();
    }
    this.regionIds.add(regionId);
    this.codeBySubject.set(subject, this.code);
    return this.code;
  }

  /** Call it between long calls of the solution. The watchdog would add up their times, since they cause no events. */
  reportProgress(): void {
    this.simulation.reportProgress();
  }

  /**
   * @param what names the command in messages
   * @param property the property that a wrong answer violates
   */
  propose(peer: FakePeer, command: RaftCmdRequest, what: string, property?: Property): FakeCallback {
    const callback = new FakeCallback(what, property);
    this.proposeFor(peer, command, callback);
    return callback;
  }

  /** A store finds the peer by the header, so the command gets the id of the peer's region. */
  proposeFor(peer: FakePeer, request: RaftCmdRequest, callback: FakeCallback): void {
    // Some tests propose more than a thousand commands between two events.
    this.simulation.reportProgress();
    const command = addressedTo(peer.regionId, request);
    this.notes.proposes(peer, command, callback);
    const checkBytes = share({ 'peer.region': peer.region, command });
    const before = peer.raft.entries.length;
    this.codeFor(peer).load('#labs/lab2b/propose').proposeCommand(peer.view, command, callback.view());
    const isRead = command.requests.some(({ cmdType }) => cmdType === CmdType.Snap);
    callback.mayTakeEffect = !isRead && peer.raft.entries.length > before;
    checkBytes('proposeCommand');
    this.notes.returned([peer], 'proposeCommand');
  }

  /** Passes the peer's ready to `persistReady`, and writes the batch with a sync. It sends and applies nothing. */
  async persist(peer: FakePeer): Promise<void> {
    const ready = peer.raft.ready();
    const batch: WriteOperation[] = [];
    this.notes.calls(
      peer,
      () => 'persistReady',
      () => ({ input: summarizeReady(ready), method: 'persistReady' }),
    );
    const checkBytes = share({ 'peer.region': peer.region, ready });
    this.codeFor(peer).load('#labs/lab2b/peer-storage').persistReady(peer.view, ready, batch);
    checkBytes('persistReady');
    this.notes.returned([peer], 'persistReady');
    await this.engine.write(batch, { sync: true });
    peer.raft.advance(ready);
  }

  /** Calls `handleReadies` with the peers that have a ready. */
  async handle(...peers: readonly FakePeer[]): Promise<void> {
    const code = peers.map((peer) => this.codeFor(peer)).at(-1) ?? this.code;
    const busy = peers.filter(({ raft }) => raft.hasReady());
    if (busy.length === 0) return;
    this.notes.handles(busy);
    for (const { region } of busy) frozen(region);
    const idle = this.idlePeers();
    const views = busy.map(({ view }) => view);
    const ended = this.simulation.earlyAnswers?.handle(this.actor, { name: 'handleReadies', method: 'handleReadies' });
    try {
      await code.load('#labs/lab2b/handle-readies').handleReadies(this.engine.view(), idle?.join(views) ?? views);
    } catch (error) {
      ended?.(false);
      throw error;
    }
    ended?.(true);
    this.notes.returned(busy, 'handleReadies');
    idle?.expectHandled();
  }

  private idlePeers(): IdlePeers | undefined {
    if (!this.isCrowded || ++this.rounds > CROWDED_ROUNDS_MAX) return undefined;
    return (this.idle ??= new IdlePeers(padding(this.context, 'idle peers in a round', MANY)));
  }

  /**
   * Like `handle`, but a write fails with `error`. `handleReadies` must throw it, because the host handles disk errors.
   */
  async expectFailure(error: Error, ...peers: readonly FakePeer[]): Promise<void> {
    const outcome = await this.handle(...peers).then(
      () => COMPLETED,
      (thrown: unknown) => (thrown === error ? undefined : `threw ${String(thrown)}`),
    );
    const { lastFailed, writes } = this.engine;
    const message = (): string =>
      lastFailed === undefined
        ? 'The test lets a write fail that this round needs. Expected that handleReadies makes this write and waits ' +
          `for it; it ${outcome} before such a write had ended.`
        : `A write failed with ${String(error)}. Expected that handleReadies throws the same error; it ${outcome}.`;
    // The store continues as if the write were on disk. A repeated write that succeeds may have put it there.
    const ignoresFailedWrite = outcome === COMPLETED && lastFailed !== undefined && lastFailed === writes.at(-1);
    check(outcome === undefined, 'write failed', message, () => ({ unsafe: ignoresFailedWrite }));
  }
}

type StoreCase = (store: ScriptedStore) => Promise<void> | void;
type CaseRun = (context: ScenarioContext) => Promise<void>;

/** Returns a function that lets cases run on the same store. The first of these cases starts it. */
export function sharedStore(): (run: StoreCase) => CaseRun {
  let started: Promise<ScriptedStore> | undefined;
  return (run) => async (context) => {
    await run(await (started ??= ScriptedStore.start(context)));
  };
}

/** Lets a case run on a store of its own. */
export function onNewStore(run: StoreCase): CaseRun {
  return sharedStore()(run);
}
