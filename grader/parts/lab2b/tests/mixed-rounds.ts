/**
 * Goal: every rule of a round holds for any mix of work, and at any size. Method: each peer draws its own work, and
 * after each round a model checks its log, data, messages and answers. With padding, the same generator fills a round
 * with peers, a ready with entries, or the life of a store with rounds. So the padding has every hard shape, too.
 */
import { ONE_PHASE_KEYS_MAX } from '#cluster/client/transactions/one-phase-commit';
import { Draws } from '#grader/parts/scenarios/draws';
import { APPLIED_STATE, expectNoReaders } from '#grader/parts/scenarios/store/applied-state';
import { checkSameData } from '#grader/parts/scenarios/store/check-data';
import { READY_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { changesData } from '#grader/parts/scenarios/store/recorded-engine';
import { ScriptedStore } from '#grader/parts/scenarios/store/scripted-store';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, above, padding } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import { TypeKVError } from '#kit/errors';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { quantity } from '#kit/quantity';

import { DrawnRegion, type Sizes } from './drawn-region';

const WORK = purpose('mixed rounds');
/** A region with this id comes after the idle peers of a round. */
const LATE_ID = 5_001;

/** Each event has its description as its key, and is followed by a round. */
type Events = Readonly<Record<string, (region: DrawnRegion) => unknown>>;

export async function handlesMixedRounds(context: ScenarioContext): Promise<void> {
  await drawRounds(context, { name: 'rounds', regions: 6, rounds: 40 });
}

export async function handlesCrowdedRounds(context: ScenarioContext): Promise<void> {
  await drawRounds(context, { regions: padding(context, 'regions with work', MANY), rounds: 2 });
}

export async function handlesManyRounds(context: ScenarioContext): Promise<void> {
  await drawRounds(context, { regions: 1, rounds: padding(context, 'rounds of one store', MANY) });
}

/** @param name lets shrinking remove single rounds */
async function drawRounds(
  context: ScenarioContext,
  { name, regions: count, rounds }: { name?: string; regions: number; rounds: number },
): Promise<void> {
  const [store, draws] = [await ScriptedStore.start(context), new Draws(context, WORK)];
  const regions: DrawnRegion[] = [];
  for (let i = 0; i < count; i++) regions.push(new DrawnRegion(store, draws, i % 4 < 2 ? 1 + i : LATE_ID + i));
  regions.sort((left, right) => left.peer.regionId - right.peer.regionId);
  for (const region of regions) region.showsProposals = count <= 10;
  for (const _ of name === undefined ? Array.from({ length: rounds }) : draws.steps(name, rounds)) {
    for (const region of regions) region.drawWork();
    await round(store, regions, `A round had ${quantity(count, 'region')} with random work`);
  }
}

/** The rounds in the life of one peer. Each one has a long ready, or meets a long log and many waiting proposals. */
const LONG_EVENTS: Events = {
  'A leader proposed many commands': (region) => region.propose(region.manyCommands([region.largeWrite()])),
  'A leader refused commands, and committed two of many entries': async (region) => {
    await region.refuse();
    region.commit(2);
  },
  'A peer with many uncommitted entries entered a new term': async (region) => {
    region.enterTerm();
    await region.refuse();
  },
  'A peer with many uncommitted entries voted': (region) => region.vote(),
  'Many entries replaced as many, without a hard state': async (region) => {
    region.receive(region.manyCommands([region.largeWrite()]), { kept: 2 });
    await region.refuse();
  },
  'Many entries came back, and made the log shorter': (region) => region.bringBack(),
  'A new leader proposed a few commands, and committed nearly all of its old ones': (region) => {
    const old = region.uncommitted;
    region.lead();
    region.propose(region.fewCommands());
    region.commit(old - 2);
  },
  'A leader proposed many commands, and committed all but one at once': (region) => {
    region.propose(region.manyCommands([]));
    region.commit(region.uncommitted - 1);
  },
  'A leader proposed many commands behind a long applied log': (region) => region.propose(region.manyCommands([])),
  'A few entries replaced many': (region) => region.receive(region.fewCommands(), { kept: 3, isNewTerm: true }),
  'A peer led again, and proposed many commands at the indexes of earlier ones': (region) => {
    region.lead();
    region.propose(region.manyCommands([]));
  },
  'The entries of the earlier proposals came back, and half of them were committed': (region) => {
    region.bringBack();
    region.commit(Math.floor(region.uncommitted / 2));
  },
  'A snapshot skipped a few proposals, and many committed entries of a later term followed it': (region) => {
    region.restore(2);
    region.receive(region.manyCommands());
    region.commit(region.uncommitted - 1);
  },
  'A snapshot alone replaced a long log': (region) => region.restore(region.uncommitted),
};

/** One log of the largest size is persisted and applied. Proposals of every fate wait at both of its ends. */
const LARGEST_EVENTS: Events = {
  'A leader proposed some commands': (region) => region.propose(region.fewCommands(20)),
  'A snapshot skipped a few proposals, and a whole log followed it': (region) => {
    region.restore(4);
    region.receive(region.wholeLog());
  },
  'A new leader proposed long and large commands, lost its last entries, and applied a whole log': (region) => {
    region.lead();
    region.propose([...region.fewCommands(20), ...region.acceptedAndRefused(region.longWrite())]);
    region.propose([region.largeWrite(), ...region.fewCommands(40)]);
    region.receive(region.fewCommands(12), { kept: region.uncommitted - 20, isNewTerm: true });
    region.commit(region.uncommitted - 1);
  },
};

function longSizes(context: ScenarioContext): Sizes {
  return {
    commands: padding(context, 'other commands', MANY),
    requests: padding(context, 'other requests of a command', MANY),
    valueKibibytes: padding(context, 'KiB of a large value', MANY),
    messages: padding(context, 'other messages of a ready', MANY),
  };
}

function longRegion(store: ScriptedStore, draws: Draws, sizes: Sizes): DrawnRegion {
  const region = new DrawnRegion(store, draws, LATE_ID, sizes);
  region.showsProposals = false;
  return region;
}

export async function handlesLongEvents(context: ScenarioContext): Promise<void> {
  await runEvents(context, LONG_EVENTS, longSizes(context));
}

/** The value grows with the padding, until its command has nearly the largest size that a region replicates. */
export async function handlesLargestEvents(context: ScenarioContext): Promise<void> {
  const share = context.setting(READY_PADDING) / READY_PADDING.values[0]!;
  await runEvents(context, LARGEST_EVENTS, {
    commands: padding(context, 'other entries'),
    requests: padding(context, 'other requests', above(2 * ONE_PHASE_KEYS_MAX)),
    valueKibibytes: context.inputs.size('KiB of a value', Math.ceil(share * (MAX_BATCH_BYTES / 1024 - 1))),
    messages: 0,
  });
}

async function runEvents(context: ScenarioContext, events: Events, sizes: Sizes): Promise<void> {
  const [store, draws] = [await ScriptedStore.start(context), new Draws(context, WORK)];
  const region = longRegion(store, draws, sizes);
  const [before, behind] = [new DrawnRegion(store, draws, 1), new DrawnRegion(store, draws, LATE_ID + 1)];
  // Raft continues during a write, and what it accepts then belongs to the next round.
  store.engine.onWritten = () => {
    if (region.peer.raft.role === 'leader') region.propose([region.smallWrite()]);
  };
  for (const [what, event] of Object.entries(events)) {
    await event(region);
    region.queueMessages();
    for (const neighbour of [before, behind]) neighbour.drawWork();
    await round(store, [before, region, behind], what);
  }
}

/** A solution could take the size of a batch for the reason of its failure, and write it again in pieces. */
export async function failsInLongRound(context: ScenarioContext, write: 'persists' | 'applies'): Promise<void> {
  const store = await ScriptedStore.start(context);
  const region = longRegion(store, new Draws(context, WORK), longSizes(context));
  const { engine } = store;
  region.propose(region.manyCommands([region.longWrite(), region.largeWrite()]));
  region.commit();
  region.queueMessages();
  region.model.beginRound();
  const error = new TypeKVError('DiskError', 'injected by the test');
  const atFailure = { writes: 0, messages: 0 };
  engine.fail(error, (written) => {
    if (atFailure.writes > 0 || !(write === 'persists' ? written.sync : changesData(written))) return false;
    Object.assign(atFailure, { writes: engine.writes.length, messages: region.peer.sent.length });
    return true;
  });
  await store.expectFailure(error, region.peer);
  const what = `the write that ${write} ${region.peer.raft.entries.length} entries failed`;
  const lead = `Once, ${what}. Expected as the number of later`;
  checkEqual(engine.writes.length - atFailure.writes, 0, 'write failed', `${lead} writes`);
  checkEqual(region.peer.sent.length - atFailure.messages, 0, 'write failed', `${lead} messages`);
  region.model.expectFailedRound(what);
}

async function round(store: ScriptedStore, regions: readonly DrawnRegion[], what: string): Promise<void> {
  const { engine, disk } = store;
  const expected = disk.tree.apply(regions.flatMap(({ model }) => model.beginRound()));
  // The checks look only at this round, and the old batches would fill the memory.
  engine.writes.length = 0;
  await store.handle(...regions.map(({ peer }) => peer));
  const synced = engine.writes.filter(({ sync }) => sync).length;
  const needsSync = regions.some(({ model }) => model.needsSync);
  check(
    (synced === 1 || (synced === 0 && !needsSync)) && engine.writes.length - synced <= 1,
    'group commit',
    () =>
      `${what}. Expected ${needsSync ? '' : 'at most '}one synced write, and at most one other write; ` +
      `found ${quantity(engine.writes.length, 'write')}, ${synced} of them synced.`,
  );
  for (const { model } of regions) model.expectRound(what);
  checkSameData(disk.tree, expected, APPLIED_STATE, what);
  expectNoReaders(store, what);
}
