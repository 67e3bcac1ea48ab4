import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING, padding } from '#harness/scenario/padding';
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { makeEntry } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';
import { storageOfLog } from '#grader/parts/scenarios/raft/extremes';
import { repeated, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { PaddedLog, describeRuns } from '#grader/parts/scenarios/raft/padded-log';
import { ELECTION_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';

const PROPERTY = 'backtracking';

/**
 * The maximum number of appends and responses. Backtracking by term needs about 20; backtracking by entry needs 2,000.
 */
const BUDGET = 40;

const COMMON = repeated(1, 10);

interface Logs {
  readonly what: string;
  /** The terms of the entries in the follower's log and in the leader's log. */
  readonly follower: readonly number[];
  readonly leader: readonly number[];
}

const LOGS: readonly Logs[] = [
  {
    what: '1,000 entries of another term',
    follower: [...COMMON, ...repeated(2, 1000)],
    leader: [...COMMON, ...repeated(3, 20)],
  },
  {
    what: '1,000 entries of ten other terms',
    follower: [...COMMON, ...[2, 3, 4, 5, 6, 7, 8, 9, 10, 11].flatMap((term) => repeated(term, 100))],
    leader: [...COMMON, ...repeated(12, 20)],
  },
  { what: '1,000 entries too few', follower: COMMON, leader: [...COMMON, ...repeated(2, 1000)] },
  {
    what: '1,000 entries instead of 1,000 others',
    follower: [...COMMON, ...repeated(2, 1000)],
    leader: [...COMMON, ...repeated(3, 1000)],
  },
  { what: 'no entries', follower: [], leader: [...COMMON, ...repeated(2, 1000)] },
];

export const backtracking = gradedTest('lab2ab', 'backtracking', {
  title: `If a follower has 1,000 conflicting or missing entries, it catches up within ${BUDGET} messages`,
  points: 1,
  references: paper('section 5.3, the last paragraphs'),
  docsAnchor: 'backtracking',
  casesAreParts: false,
  cases: () => [
    testCase('A follower whose log differs in many entries needs few messages', catchUp, { each: LOGS }),
    testCase('A follower also catches up if a huge part of its log conflicts', replacesHugeLog, {
      each: [2, 4],
      onlyWith: PADDING,
      isPart: true,
    }),
    testCase('A rejection proves no match, however far behind the follower is', distrustsRejection, {
      each: [1, 2, 3],
      onlyWith: PADDING,
      isPart: true,
    }),
  ],
});

/**
 * Node 2 is cut off while node 1 is elected. Then the test counts the messages that repair its log. They fit into the
 * budget only if each rejection lets the leader skip a whole term, and not just one entry.
 */
async function catchUp(context: ScenarioContext, { what, follower, leader }: Logs): Promise<void> {
  const group = await ScriptedGroup.start(context, {
    size: 3,
    storage: (id) => storageWith(id === 2 ? follower : leader),
  });
  group.isolate(2);
  await group.elect(1);
  group.heal();
  const before = group.sent.length;
  const last = group.status(1).lastIndex;
  for (let tick = 0; tick < 10 * ELECTION_TICKS && group.status(2).commit < last; tick++) await group.run(1, [1]);
  const { lastIndex, commit } = group.status(2);
  check(
    lastIndex === last && commit === last,
    PROPERTY,
    () => `Expected last index and commit index ${last} of a follower with ${what}, found ${lastIndex} and ${commit}.`,
  );
  const between = group.sent.slice(before).filter(({ msgType, from, to }) => {
    return (msgType === MessageType.MsgAppend && to === 2) || (msgType === MessageType.MsgAppendResponse && from === 2);
  });
  check(
    between.length <= BUDGET,
    PROPERTY,
    () =>
      `Expected at most ${BUDGET} appends and responses until a follower with ${what} caught up, found ` +
      `${between.length}.`,
  );
}

/**
 * The leader's entries have term 3, so one side has to skip all conflicting entries: the follower if its term is later,
 * and otherwise the leader. The entries have no data, so the budget grows only with their number.
 */
async function replacesHugeLog(context: ScenarioContext, followerTerm: number): Promise<void> {
  const length = 2 + padding(context, 'more entries');
  const logOf = (term: number) => Array.from({ length }, (_, i) => makeEntry(i === 0 ? 1 : term, i + 1));
  // The leader's last entry wins the follower's vote.
  const logs = [[...logOf(3), makeEntry(5, length + 1)], logOf(followerTerm)];
  const storage = (id: number) => storageOfLog(logs[id - 1]!);
  const group = await ScriptedGroup.start(context, { size: 2, storage });
  await group.elect(1);
  await group.run(2 * group.heartbeatTicks, [1]);
  const what = `The entries 2 to ${length} have term 3 on the leader, and term ${followerTerm} on node 2`;
  const { lastIndex } = group.status(1);
  group.expect(2, { lastIndex, commit: lastIndex }, PROPERTY, `${what}. No message was lost`);
  const budget = BUDGET * Math.ceil(length / 1_000);
  const found = 2 * group.sent.filter(({ msgType, to }) => msgType === MessageType.MsgAppend && to === 2).length;
  check(found <= budget, PROPERTY, () => `${what}. Expected at most ${budget} appends and responses, found ${found}.`);
}

/**
 * The leader has 1@1 2@3 3@3, and node 2 has 1@1 2@2. So the padding is among the entries that match, those that
 * conflict, or those that node 2 lacks.
 */
async function distrustsRejection(context: ScenarioContext, long: number): Promise<void> {
  const log = new PaddedLog(context, long);
  const entries = log.entries([1, 3, 3]);
  const node = await ScriptedNode.start(context, { storage: storageOfLog(entries), property: PROPERTY });
  node.win();
  node.answer(MessageType.MsgAppendResponse, 2, { reject: true, index: log.index(2), logTerm: 2 });
  const { match, next } = node.node.inspect().progress.get(2)!;
  const what = `A new leader has ${describeRuns(entries)}. Node 2 rejected its probe, and named ${log.index(2)}@2`;
  check(
    match <= log.index(1),
    PROPERTY,
    () => `${what}. Expected at most ${log.index(1)} as its match, found ${match}.`,
    // A heartbeat then commits the follower's conflicting entry.
    alwaysUnsafe,
  );
  check(
    next <= log.index(2) + 1,
    PROPERTY,
    () => `${what}. Expected no later next than ${log.index(2) + 1}, found ${next}.`,
  );
}
