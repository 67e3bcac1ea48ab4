/**
 * Goal: replication works for logs of any length, and uses all of `maxInflightAppends`. Method: one node among fake
 * members proposes, sends or receives a huge log. Its messages are checked after the last call.
 */
import {
  HUGE_LENGTH,
  HUGE_MIDDLE,
  checkManyEntries,
  hugeLog,
  storageOfLog,
} from '#grader/parts/scenarios/raft/extremes';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { MIB } from '#grader/parts/scenarios/store/extreme-data';
import { check, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { lacksEntry } from '#harness/checkers/raft/harm';
import { makeEntry } from '#kit/raft/message';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';

function takeAppends({ node }: ScriptedNode): Message[] {
  return node.takeMessages().filter(({ msgType, to }) => msgType === MessageType.MsgAppend && to === 2);
}

export async function receivesHugeLog(context: ScenarioContext): Promise<void> {
  // The limits are those of the node's own appends, and say nothing about what it accepts.
  const config = { maxAppendBytes: 1, maxInflightAppends: 1 };
  const node = await ScriptedNode.start(context, { property: 'commit', config });
  const receive = (entries: readonly Entry[], commit: number, what: string): void => {
    node.append(entries.at(-1)!.term, [0, 0], entries, commit);
    const { log, messages } = node.node.inspect();
    const lacksAcknowledged = (): boolean =>
      messages.some(({ reject, index }) => !reject && lacksEntry(log.entries, entries.slice(0, index)));
    checkManyEntries(log.entries, entries, 'log matching', `${what}. Its log`, () => ({ unsafe: lacksAcknowledged() }));
    const response = node.node.takeMessages().findLast(({ reject }) => !reject);
    checkEqual(response?.index, entries.length, 'appends', `${what}. Expected an acceptance with the index`);
    node.expectStatus({ commit }, `${what}, with the commit index ${commit}`);
  };
  const first = hugeLog(1);
  receive(first, 0, `Node 1 received ${HUGE_LENGTH} entries in one append`);
  const second = first.map((entry) => (entry.index > HUGE_MIDDLE ? { ...entry, term: 2 } : entry)).slice(0, -1);
  receive(second, HUGE_LENGTH - 2, `Node 1 received an append that conflicts after entry ${HUGE_MIDDLE}`);
}

/** Node 2 acknowledges after this many proposals, before the limit of appends in flight is reached. */
const PROPOSALS_PER_RESPONSE = 20;

export async function proposesHugeLog(context: ScenarioContext): Promise<void> {
  const node = await ScriptedNode.start(context, { members: [1, 2], property: 'commit' });
  node.win();
  node.acknowledge(2, 1);
  node.node.takeMessages();
  const proposed = hugeLog(node.status.term).slice(1, HUGE_MIDDLE);
  const appends: Message[] = [];
  for (const { index, data } of proposed) {
    node.node.propose(data);
    if (index % PROPOSALS_PER_RESPONSE !== 0) continue;
    appends.push(...takeAppends(node));
    node.acknowledge(2, index);
  }
  const what = `A leader received ${proposed.length} proposals`;
  checkManyEntries(node.node.inspect().log.entries.slice(1), proposed, 'proposals', `${what}. Its log after the no-op`);
  const sent = appends.flatMap(({ entries }) => entries);
  checkManyEntries(sent, proposed, 'appends', `${what}, and no message was lost. Its appends`);
  node.expectStatus({ commit: HUGE_MIDDLE }, `${what}, and all were acknowledged`);
}

const LIMITS = [
  { maxAppendBytes: 64 * MIB, maxInflightAppends: 1 },
  { maxAppendBytes: MIB, maxInflightAppends: 64 },
  { maxAppendBytes: 1, maxInflightAppends: 4_200 },
] as const;

/** The number of round trips in which the follower gets no entry, after which the test stops waiting. */
const IDLE_ROUND_TRIPS_MAX = 40;

export async function sendsHugeLog(context: ScenarioContext): Promise<void> {
  const earlier = hugeLog(1);
  for (const config of LIMITS) {
    const node = await ScriptedNode.start(context, { storage: storageOfLog(earlier), property: 'commit', config });
    node.win();
    const whole = [...earlier, makeEntry(node.status.term, HUGE_LENGTH + 1)];
    const rounds = catchUp(node, whole.length);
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
    node.expectStatus({ commit: whole.length }, `${what}. It has acknowledged them`);
  }
}

/**
 * Plays node 2, whose log is empty. It answers all appends of a round trip with one response.
 * @returns for each round trip, the entries of each accepted append that has some
 */
function catchUp(node: ScriptedNode, lastIndex: number): Entry[][][] {
  const rounds: Entry[][][] = [];
  let match = 0;
  let idle = 0;
  while (match < lastIndex && idle < IDLE_ROUND_TRIPS_MAX) {
    const appends = takeAppends(node);
    const accepted: Entry[][] = [];
    for (const { index, entries } of appends) {
      if (index !== match) continue;
      accepted.push(entries);
      match += entries.length;
    }
    rounds.push(accepted.filter(({ length }) => length > 0));
    if (rounds.at(-1)!.length === 0) idle++;
    if (appends.length === 0) node.answer(MessageType.MsgHeartbeatResponse, 2);
    else if (accepted.length > 0) node.acknowledge(2, match);
    else node.answer(MessageType.MsgAppendResponse, 2, { reject: true, index: match, logTerm: Math.min(match, 1) });
  }
  return rounds;
}

function dataBytes(entries: readonly Entry[]): number {
  return entries.reduce((sum, { data }) => sum + data.length, 0);
}
