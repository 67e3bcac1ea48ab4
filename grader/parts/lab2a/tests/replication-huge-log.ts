/**
 * Goal: the rules of replication hold for logs of any length, and a leader uses all of `maxInflightAppends`. Method:
 * one node among fake members receives, proposes or sends a `PaddedLog`.
 */
import { checkManyEntries, storageOfLog } from '#grader/parts/scenarios/raft/extremes';
import { PaddedLog, describeRuns } from '#grader/parts/scenarios/raft/padded-log';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { MIB } from '#grader/parts/scenarios/store/extreme-data';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { lacksEntry } from '#harness/checkers/raft/harm';
import { quantity } from '#kit/quantity';
import { makeEntry } from '#kit/raft/message';
import { type Entry, MessageType } from '#kit/wire/raft';

import { catchUp, takeAppends } from './fake-follower';

/** An append to a follower, and the follower afterwards. All indexes are numbers of a `PaddedLog`. */
interface Step {
  readonly term: number;
  readonly after: readonly [index: number, term: number];
  readonly terms: readonly number[];
  readonly commit: number;
  /** `match` is `undefined` for a rejection. */
  readonly expected: { readonly match?: number; readonly log: readonly number[]; readonly commit: number };
}

/** Node 2 leads term 1, and later term 3 with the log 1@1 2@1 3@1 4@2 5@3. */
const STEPS: readonly Step[] = [
  { term: 1, after: [0, 0], terms: [1, 1, 1, 1], commit: 0, expected: { match: 4, log: [1, 1, 1, 1], commit: 0 } },
  { term: 3, after: [5, 3], terms: [], commit: 5, expected: { log: [1, 1, 1, 1], commit: 0 } },
  { term: 3, after: [0, 0], terms: [1, 1], commit: 5, expected: { match: 2, log: [1, 1, 1, 1], commit: 2 } },
  { term: 3, after: [2, 1], terms: [1, 2], commit: 3, expected: { match: 4, log: [1, 1, 1, 2], commit: 3 } },
  { term: 3, after: [3, 1], terms: [2, 3], commit: 3, expected: { match: 5, log: [1, 1, 1, 2, 3], commit: 3 } },
];

/**
 * The padding is among the entries that are committed first, the matching ones, the conflicting ones, or the new ones.
 */
export async function receivesPaddedLogs(context: ScenarioContext): Promise<void> {
  for (const long of context.inputs.some('places of the padding', [2, 3, 4, 5])) await receivesPaddedLog(context, long);
}

async function receivesPaddedLog(context: ScenarioContext, long: number): Promise<void> {
  // The limits are those of the node's own appends, and say nothing about what it accepts.
  const config = { maxAppendBytes: 1, maxInflightAppends: 1 };
  const node = await ScriptedNode.start(context, { property: 'commit', config });
  const log = new PaddedLog(context, long, { hasLargeEntries: long === 3 });
  for (const step of STEPS) receive(node, log, step);
  const commit = log.index(5);
  node.answer(MessageType.MsgHeartbeat, 2, { commit });
  node.expectStatus({ commit }, `Node 1 received a heartbeat with the commit index ${commit}`);
}

function receive(node: ScriptedNode, log: PaddedLog, { term, after, terms, commit, expected }: Step): void {
  const previous = [log.index(after[0]), after[1]] as const;
  const entries = log.entries(terms, after[0] + 1);
  node.append(term, previous, entries, log.index(commit));
  const what = `Node 1 received ${describeRuns(entries)} after ${previous.join('@')}, with commit ${log.index(commit)}`;
  const response = node.node.takeMessages().findLast(({ msgType }) => msgType === MessageType.MsgAppendResponse);
  const match = response?.reject === false ? response.index : undefined;

  const found = node.node.inspect().log.entries;
  const wanted = log.entries(expected.log);
  checkManyEntries(found, wanted, 'log matching', `${what}. Its log`, () => ({
    unsafe: lacksEntry(found, wanted.slice(0, match ?? 0)),
  }));
  const wantedMatch = expected.match === undefined ? undefined : log.index(expected.match);
  const describe = (index?: number): string => (index === undefined ? 'a rejection' : `a match up to ${index}`);
  check(
    response !== undefined && match === wantedMatch,
    'appends',
    () => `${what}. Expected ${describe(wantedMatch)}, found ${response ? describe(match) : 'no response'}.`,
    () => ({ unsafe: (match ?? 0) > (wantedMatch ?? 0) }),
  );
  node.expectStatus({ commit: log.index(expected.commit) }, what);
}

/** Node 2 acknowledges after this many proposals, before the limit of appends in flight is reached. */
const PROPOSALS_PER_RESPONSE = 20;

/**
 * Node 3 is silent during all proposals, and then catches up.
 * @param hasMajority whether node 2 responds. If not, no proposal is committed until node 3 returns
 */
export async function proposesPaddedLog(context: ScenarioContext, hasMajority: boolean): Promise<void> {
  const node = await ScriptedNode.start(context, { property: 'commit' });
  node.win();
  for (const id of [2, 3]) node.acknowledge(id, 1);
  node.node.takeMessages();
  const log = new PaddedLog(context, 2, { hasLargeEntries: true, hasChanges: false });
  const proposed = log.entries([node.status.term], 2);
  const last = proposed.at(-1)!.index;
  const sent: Entry[] = [];
  node.repeat(proposed.length, (count) => {
    const { index, data } = proposed[count - 1]!;
    node.node.propose(data);
    if (index % PROPOSALS_PER_RESPONSE !== 0 && index !== last) return;
    node.tick(1);
    for (const { entries } of takeAppends(node, 2)) sent.push(...entries);
    if (hasMajority) node.acknowledge(2, index);
  });
  const what = `A leader received ${quantity(proposed.length, 'proposal')}`;
  checkManyEntries(node.node.inspect().log.entries.slice(1), proposed, 'proposals', `${what}. Its log after the no-op`);
  if (hasMajority) checkManyEntries(sent, proposed, 'appends', `${what}, and node 2 responded. Its appends to node 2`);
  node.expectStatus({ commit: hasMajority ? last : 1 }, `${what}. ${hasMajority ? 'Node 2' : 'Nobody'} responded`);
  node.node.takeMessages();
  const accepted = catchUp(node, { id: 3, match: 1 }).flat(2);
  checkManyEntries(accepted, proposed, 'pipelining', `${what} while node 3 was silent. Then node 3 got`);
}

const LIMITS = [
  { maxAppendBytes: 64 * MIB, maxInflightAppends: 1 },
  { maxAppendBytes: MIB, maxInflightAppends: 64 },
  { maxAppendBytes: 1, maxInflightAppends: 4_200 },
] as const;

export async function sendsPaddedLog(context: ScenarioContext): Promise<void> {
  const earlier = new PaddedLog(context, 1, { hasLargeEntries: true }).entries([1, 2]);
  for (const config of LIMITS) {
    const node = await ScriptedNode.start(context, { storage: storageOfLog(earlier), property: 'commit', config });
    node.win();
    const whole = [...earlier, makeEntry(node.status.term, earlier.length + 1)];
    const rounds = catchUp(node, { id: 2, match: 0 });
    const what =
      `maxAppendBytes is ${config.maxAppendBytes}, maxInflightAppends is ${config.maxInflightAppends}, ` +
      `and a follower lacks all ${whole.length} entries`;
    checkManyEntries(rounds.flat(2), whole, 'appends', `${what}. The appends that it accepted`);
    const batches = rounds.flat();
    const tooLarge = batches.find((batch) => batch.length > 1 && dataBytes(batch) > config.maxAppendBytes);
    check(
      tooLarge === undefined,
      'pipelining',
      () =>
        `${what}. Expected at most ${config.maxAppendBytes} bytes or one entry in an append, found ` +
        `${tooLarge!.length} entries with ${dataBytes(tooLarge!)} bytes.`,
    );
    const most = Math.max(...rounds.map(({ length }) => length));
    // The probe is in flight alone, but it may have no entries.
    const [least, limit] = [Math.min(config.maxInflightAppends, batches.length - 1), config.maxInflightAppends];
    check(
      most >= least && most <= limit,
      'pipelining',
      () => `${what}. Expected ${most < least ? least : `at most ${limit}`} appends in flight at once, found ${most}.`,
    );
  }
}

function dataBytes(entries: readonly Entry[]): number {
  return entries.reduce((sum, { data }) => sum + data.length, 0);
}

/** Both followers have all entries of earlier terms for a long time, but the appends with the no-op are lost. */
export async function waitsForOwnEntry(context: ScenarioContext): Promise<void> {
  const earlier = new PaddedLog(context, 2).entries([1, 2]);
  const options = { storage: storageOfLog(earlier), property: 'commit', config: { maxAppendBytes: 1 } } as const;
  const node = await ScriptedNode.start(context, options);
  node.win();
  const last = earlier.length;
  for (const id of [2, 3]) {
    node.answer(MessageType.MsgAppendResponse, id, { reject: true, index: last - 1, logTerm: earlier.at(-2)!.term });
    node.acknowledge(id, last);
  }
  const ticks = padding(context, 'ticks', MANY);
  for (let tick = 0; tick < ticks; tick++) {
    node.tick(1);
    node.answer(MessageType.MsgHeartbeatResponse, 2);
    node.node.takeMessages();
  }
  node.acknowledge(2, last);
  const what = `All members have had ${describeRuns(earlier)} for ${quantity(ticks, 'tick')}, but not the no-op`;
  node.expectStatus({ commit: 0 }, what);
  node.acknowledge(2, last + 1);
  node.expectStatus({ commit: last + 1 }, `${what}. Then node 2 acknowledged the no-op`);
}
