/**
 * Goal: a store behaves as if it applied its commands one by one. Method: a leader gets random writes, changes of peers
 * and splits, some with an old epoch, and commits them in random portions. Its answers, its region and its disk are
 * compared with a model: one region and a map of keys, without Raft. The rules are `outcomeOf` and `stateAfter` in
 * region-model.ts, and `adminRefusal` below. At the end, a store restarts from the disk of an earlier moment.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { deleteOperation, putOperation } from '#grader/parts/scenarios/store/commands';
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { readData, readRegion } from '#grader/parts/scenarios/store/read-disk';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { type Purpose, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import type { Diagnosis } from '#harness/verdict/cause';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { withSubject } from '#harness/verdict/subject';
import { COLUMN_FAMILIES } from '#kit/column-family';
import { equalBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { encodeCommand } from '#kit/store/command';
import { describeCommand } from '#kit/store/describe-command';
import { confVerOf, peerOnStore, versionOf } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import type { RaftCmdRequest } from '#kit/wire/raft-command';

import { expectRegionsInAnswer } from './answer-fields';
import { FakeRegionPeer } from './fake-region-peer';
import { expectData, expectHostCalls, expectHosted, expectHostedInAnyOrder, regionRecord } from './expectations';
import { type ModelState, type Outcome, initialState, outcomeOf, stateAfter } from './region-model';
import { addPeer, adminFor, headerFor, makeRegion, peerOf, removePeer, splitAt, writeFor } from './regions';
import { RegionStore } from './region-store';

const PROPERTY = 'region changes';

const KIND = purpose('regions: kind');
const EPOCH = purpose('regions: epoch');
const BEHIND = purpose('regions: entries behind');
const SECOND_KEY = purpose('regions: second key');
const REQUESTS = purpose('regions: kinds of requests');
const DETAIL = purpose('regions: detail');
const HANDLE = purpose('regions: handle');
const COMMIT = purpose('regions: commit');
const APPLY = purpose('regions: apply');
const CRASH = purpose('regions: crash');
const REPEAT = purpose('regions: repeat');
const EARLIER = purpose('regions: earlier command');

const STEPS = 80;
const KEYS = Array.from('abcdefghijklmnopqrstuvwxyz');
const STORES_MAX = 5;
const WRITES = ['put', 'put and delete'] as const;
/** Each command is drawn from this list, so two of three are writes. */
const KINDS = [...WRITES, ...WRITES, ...WRITES, 'add peer', 'remove peer', 'split'] as const;
/** A sender with an old view knows the region as it was up to this many entries ago. */
const ENTRIES_BEHIND_MAX = 5;
/** Most splits use one of this many last keys, so that the left half stays large enough for more splits. */
const LATE_KEYS = 12;

export const randomCommands = gradedTest('lab3b', 'random-commands', {
  ...SCRIPTED_DEFAULTS,
  seeds: 20,
  settings: [{ ...CLUSTER_INPUTS, values: [false, true] }],
  title:
    'A store applies random commands and restarts. Its region, records, data and answers are the same as in a ' +
    'simple model',
  points: 2,
  references: '',
  docsAnchor: 'region-changes',
  coveragePoints: [
    'a split was applied',
    'a peer was added',
    'a peer was removed',
    'a put was stale when it was applied',
    'a split was stale when it was applied',
    'an admin command was refused',
    'a restart applied a split',
  ],
  async run(context) {
    const run = new RandomCommands(context, await RegionStore.start(context));
    await run.start();
    for (const step of context.inputs.steps('commands', STEPS)) await run.step(step + 1);
    await run.finish();
  },
});

interface Proposed {
  readonly command: RaftCmdRequest;
  readonly callback: FakeCallback;
}

/** Sends random commands, with current and stale epochs, to the leader of a region. */
class RandomCommands {
  private peer!: FakeRegionPeer;
  /** The model after each entry. The position in the array is the number of applied entries. */
  private readonly states: ModelState[] = [];
  /** The proposed commands. The position in the array is the index of the entry - 1. */
  private readonly proposed: Proposed[] = [];
  /** The disk after each write. */
  private readonly disks: MemTree[] = [];
  /** All commands, including the refused ones. */
  private readonly requested: RaftCmdRequest[] = [];
  private nextId = 100;

  constructor(
    private readonly context: ScenarioContext,
    private readonly store: RegionStore,
  ) {}

  async start(): Promise<void> {
    const stores = this.context.setting(CLUSTER_INPUTS) ? [1, 2] : [1, 2, 3];
    const region = makeRegion({ start: 'c', end: 'y', stores });
    this.peer = await this.store.peer(region);
    this.states.push(initialState(region));
    this.store.scripted.engine.onWritten = () => {
      this.disks.push(this.store.disk.tree);
      withSubject(this.aboutStaleChange, () => this.expectDisk(this.store.disk.tree, 'After a write'));
    };
  }

  /** Names the rule of the course if the peer has applied a change of peers of which only the version was stale. */
  private readonly aboutStaleChange = (): Diagnosis => {
    const committed = this.proposed.slice(0, this.peer.raft.hardState.commit);
    const hasStaleChange = committed.some(({ command }, i) => {
      const [sent, { region }] = [command.header!, this.stateAt(i)];
      const isChange = command.adminRequest?.changePeer !== undefined;
      return isChange && versionOf(sent) < versionOf(region) && confVerOf(sent) === confVerOf(region);
    });
    const hasMoreChanges = confVerOf(this.peer.region) > confVerOf(this.stateAt(committed.length).region);
    return hasStaleChange && hasMoreChanges ? breaksCourseRule('changeNeedsVersion') : {};
  };

  private get state(): ModelState {
    return this.states.at(-1)!;
  }

  async step(number: number): Promise<void> {
    const draw = (what: Purpose, bound: number): number =>
      this.context.simulation.choices.choose(what, number, 0, bound);
    this.request(this.commandOf(draw));
    const isVaried = this.context.setting(CLUSTER_INPUTS);
    if (isVaried) this.repeat(draw);
    if (chooseWeighted({ commit: 1, wait: 2 }, (bound) => draw(HANDLE, bound)) === 'wait') return;
    await this.store.handle(this.peer);
    const { raft } = this.peer;
    const { commit } = raft.hardState;
    raft.commit(commit + draw(COMMIT, raft.entries.length - commit + 1));
    // In a store, commands also arrive between the commit of an entry and the round that applies it.
    const next = isVaried ? chooseWeighted({ round: 1, command: 1 }, (bound) => draw(APPLY, bound)) : 'round';
    if (next === 'round') await this.store.handle(this.peer);
    this.expectApplied();
  }

  /** Sometimes sends a recent command again, as it was or with the current epoch. */
  private repeat(draw: (what: Purpose, bound: number) => number): void {
    const recent = this.requested.slice(-10);
    const command = recent[draw(EARLIER, recent.length)]!;
    const how = chooseWeighted({ unchanged: 1, 'current epoch': 1, 'no repeat': 2 }, (bound) => draw(REPEAT, bound));
    if (how === 'unchanged') this.request(command);
    // With a new epoch, a change of peers could add a removed peer again, and no scheduler does that.
    if (how === 'current epoch' && command.adminRequest?.changePeer === undefined)
      this.request({ ...command, header: headerFor(this.state.region) });
  }

  private commandOf(draw: (what: Purpose, bound: number) => number): RaftCmdRequest {
    const view = chooseWeighted({ old: 1, current: 3 }, (bound) => draw(EPOCH, bound));
    const isVaried = this.context.setting(CLUSTER_INPUTS);
    const back = view === 'old' ? 1 + draw(BEHIND, ENTRIES_BEHIND_MAX) : 0;
    const { region } = this.states[Math.max(0, this.states.length - 1 - back)]!;
    // One large number decides all details of the command, by its remainders.
    const detail = draw(DETAIL, 1 << 20);
    const key = KEYS[detail % KEYS.length]!;
    const id = this.nextId++;
    switch (KINDS[draw(KIND, KINDS.length)]!) {
      case 'put':
        return writeFor(region, putOperation(key, String(id)));
      case 'put and delete':
        if (isVaried) return writeFor(region, ...twoRequests(draw, key, String(id)));
        return writeFor(region, putOperation(key, String(id), 'lock'), deleteOperation(key));
      case 'add peer':
        return adminFor(region, addPeer({ id, storeId: 1 + (detail % STORES_MAX) }));
      case 'remove peer': {
        const followers = region.peers.filter((peer) => peer.storeId !== 1);
        const unknown = peerOf(7, 99);
        return adminFor(region, removePeer(followers.length > 1 ? followers[detail % followers.length]! : unknown));
      }
      case 'split': {
        const [usesAnyKey, lacksPeerId] = [detail % 3 === 0, detail % 7 === 0];
        const splitKey = usesAnyKey ? key : KEYS[KEYS.length - 1 - (detail % LATE_KEYS)]!;
        const stores = region.peers.map((peer) => peer.storeId);
        return adminFor(region, splitAt(splitKey, id, lacksPeerId ? stores.slice(1) : stores));
      }
    }
  }

  private request(command: RaftCmdRequest): void {
    const { raft } = this.peer;
    const before = raft.entries.length;
    this.requested.push(command);
    const what = `${describeCommand(encodeCommand(command))} (${epochText(command.header?.regionEpoch)})`;
    const outcome = outcomeOf(this.state, command);
    const refusal = outcome === 'done' ? this.adminRefusal(command) : undefined;
    const callback = this.store.request(this.peer, command, what, PROPERTY);
    if (outcome !== 'done')
      return callback.expectError(outcome, `the region has ${epochText(this.state.region.regionEpoch)}`);
    if (refusal !== undefined) {
      this.context.cover('an admin command was refused');
      return callback.expectAdminRefused(refusal);
    }
    callback.expectNothingYet('it is valid, and its entry is not committed');
    const found = raft.entries.length - before;
    check(found === 1, PROPERTY, () => `${what} was valid. Expected one new entry, found ${found}.`);
    this.proposed.push({ command, callback });
  }

  /** Returns the reason why a valid admin command cannot be proposed now, if there is one. */
  private adminRefusal({ adminRequest }: RaftCmdRequest): string | undefined {
    const { region } = this.state;
    const split = adminRequest?.split;
    if (split !== undefined) {
      if (equalBytes(split.splitKey, region.startKey)) return 'the split key is the start key';
      return split.newPeerIds.length === region.peers.length ? undefined : 'the number of new ids is wrong';
    }
    const change = adminRequest?.changePeer;
    if (change === undefined) return undefined;
    const isPending = this.proposed.some(
      ({ command }, i) => i >= this.states.length - 1 && command.adminRequest?.changePeer !== undefined,
    );
    if (isPending) return 'an earlier change of peers is not applied';
    const target = change.peer!;
    if (change.changeType === ConfChangeType.AddNode)
      return peerOnStore(region, target.storeId) === undefined ? undefined : 'the store has a peer of the region';
    return region.peers.some(({ id }) => id === target.id) ? undefined : 'the region has no such peer';
  }

  /** Applies the same entries to the model, and compares the results. */
  private expectApplied(): void {
    while (this.states.length - 1 < this.peer.applyState.appliedIndex) {
      const { command, callback } = this.proposed[this.states.length - 1]!;
      const outcome = this.applyNext(command);
      if (outcome === 'done') callback.expectDone(`entry ${this.states.length - 1} was applied, and it was valid then`);
      else
        callback.expectError(
          outcome,
          `the region had ${epochText(this.state.region.regionEpoch)} when its entry was applied`,
        );
      if (outcome === 'done') expectRegionsInAnswer(command, callback, this.state);
      this.cover(command, outcome);
    }
    for (const { callback } of this.proposed.slice(this.states.length - 1))
      callback.expectNothingYet('its entry is not applied');
    expectHosted(
      this.peer.region,
      this.state.region,
      PROPERTY,
      `Entries 1 to ${this.states.length - 1} were applied. The region of the peer`,
    );
    expectHostCalls(
      this.peer,
      { started: this.state.rights.map(({ id }) => id) },
      PROPERTY,
      `Entries 1 to ${this.states.length - 1} were applied`,
    );
  }

  private applyNext(command: RaftCmdRequest): Outcome {
    const outcome = outcomeOf(this.state, command);
    this.states.push(outcome === 'done' ? stateAfter(this.state, command) : this.state);
    return outcome;
  }

  private cover({ adminRequest }: RaftCmdRequest, outcome: Outcome): void {
    if (outcome === 'done' && adminRequest?.split !== undefined) this.context.cover('a split was applied');
    if (outcome === 'done' && adminRequest?.changePeer !== undefined) {
      const isAdded = adminRequest.changePeer.changeType === ConfChangeType.AddNode;
      this.context.cover(`a peer was ${isAdded ? 'added' : 'removed'}`);
    }
    if (outcome !== 'done' && adminRequest?.split !== undefined)
      this.context.cover('a split was stale when it was applied');
    if (outcome !== 'done' && adminRequest === undefined) this.context.cover('a put was stale when it was applied');
  }

  /** Checks that the records and the data on disk match the applied index. */
  private expectDisk(tree: MemTree, when: string): void {
    const { appliedIndex } = readRegion(tree, 7).applyState;
    const { region, data, rights } = this.stateAt(appliedIndex);
    const what = `${when}, the applied index on disk is ${appliedIndex}`;
    expectHosted(regionRecord(tree, 7)?.region, region, PROPERTY, `${what}. The record of region 7`);
    expectData(tree, readData(data), PROPERTY, what);
    for (const right of rights)
      expectHostedInAnyOrder(
        regionRecord(tree, right.id)?.region,
        right,
        PROPERTY,
        `${what}. The record of region ${right.id}, a right half`,
      );
  }

  /** Returns the model's state after entry `index`, applying further entries to the model if needed. */
  private stateAt(index: number): ModelState {
    let state = this.states[Math.min(index, this.states.length - 1)]!;
    for (const { command } of this.proposed.slice(this.states.length - 1, index))
      if (outcomeOf(state, command) === 'done') state = stateAfter(state, command);
    return state;
  }

  /**
   * Applies all entries. Then restarts a store from the disk state after an earlier write, and lets it apply the
   * entries again.
   */
  async finish(): Promise<void> {
    await this.store.commit(this.peer);
    this.expectApplied();
    const tree = this.disks[this.context.simulation.choices.choose(CRASH, 0, 0, this.disks.length)]!;
    const { appliedIndex } = readRegion(tree, 7).applyState;
    const store = await RegionStore.start(this.context);
    await store.scripted.engine.write(contentOf(tree), { sync: true });
    const { region } = regionRecord(tree, 7)!;
    const restarted = store.host(new FakeRegionPeer(region));
    const { raftState, applyState } = readRegion(this.store.disk.tree, 7);
    Object.assign(restarted, { raftState, applyState: { ...applyState, appliedIndex } });
    const { entries } = this.peer.raft;
    restarted.raft.restart(entries, { hardState: raftState.hardState, applied: appliedIndex });
    restarted.raft.commit();
    await store.handle(restarted);
    const when =
      `A store restarted with the applied index ${appliedIndex} on disk, and applied the entries up to ` +
      `${entries.length}`;
    this.expectDisk(store.disk.tree, when);
    expectHosted(restarted.region, this.state.region, PROPERTY, `${when}. The region of the peer`);
    const [all, before] = [this.state.rights, this.stateAt(appliedIndex).rights.length];
    expectHostCalls(restarted, { started: all.slice(before).map(({ id }) => id) }, PROPERTY, when);
    if (before < all.length) this.context.cover('a restart applied a split');
  }
}

/** Draws two puts, two deletes, or one of each in either order. The second request has a key of its own. */
function twoRequests(draw: (what: Purpose, bound: number) => number, key: string, value: string): WriteOperation[] {
  const otherKey = KEYS[draw(SECOND_KEY, KEYS.length)]!;
  const pairs = [
    [putOperation(key, value), putOperation(otherKey, value, 'lock')],
    [putOperation(key, value, 'lock'), deleteOperation(otherKey)],
    [deleteOperation(key, 'lock'), putOperation(otherKey, value)],
    [deleteOperation(key), deleteOperation(otherKey, 'lock')],
  ];
  return pairs[draw(REQUESTS, pairs.length)]!;
}

function epochText(epoch: Region['regionEpoch']): string {
  return `version ${epoch?.version}, confVer ${epoch?.confVer}`;
}

function contentOf(tree: MemTree): WriteOperation[] {
  return COLUMN_FAMILIES.flatMap((cf) => {
    const cursor = tree.cursor(cf);
    const puts: WriteOperation[] = [];
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
      puts.push({ type: 'put', cf, ...entry });
    return puts;
  });
}
