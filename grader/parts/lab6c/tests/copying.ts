import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { committed, committedPut } from '#grader/parts/scenarios/mvcc/records';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { millWheel } from '#grader/parts/scenarios/references';
import { MANY, PADDING, padding } from '#harness/scenario/padding';
import { type Purpose, purpose } from '#harness/simulation/choices/choices';
import type { ComparedValues } from '#harness/verdict/subject';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { tracedCall } from '#harness/scenario/traced-calls';
import { printTimestamp } from '#kit/timestamp';
import { bytesOf, compareBytes } from '#kit/bytes';
import type { ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import type { WriteOperation } from '#kit/engine';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { quantity } from '#kit/quantity';

import { changeAt } from './scenarios/compare-changes';
import { FeedRegion } from './scenarios/feed-region';
import { ModelTarget, type TargetFault } from './scenarios/model-target';
import { followRandomRegion } from './scenarios/random-region';
import { drawFirstTimestamp, loadCode, longHistory, otherKeys, randomHistory } from './scenarios/source-history';
import { TwoClusters } from './scenarios/two-clusters';
import { severalTargets } from './several-feeds';

const DEFAULTS = { ...SCRIPTED_DEFAULTS, references: millWheel('exactly-once delivery') };

const TRANSACTIONS = 20;

/**
 * The id of the stream of random numbers that decides whether the `severalTargets` scenario runs. It is large, so
 * that it differs from the other streams, which are numbered by round.
 */
const SEVERAL_TARGETS = 1_000_000;
const CHOICE: Purpose = purpose('changes: copying');
const FAULTS: readonly TargetFault[] = [
  'conflict',
  'lost before the commit',
  'lost after the commit',
  'position not read',
];

export const copiedOnce = gradedTest('lab6c', 'copied-once', {
  ...DEFAULTS,
  title: 'The target has each transaction of the source once and whole, also if the copier crashes at any moment',
  points: 10,
  settings: [PADDING],
  seeds: 40,
  docsAnchor: 'copying',
  async run(context) {
    for (const part of [withoutFaults, withFaults, withAnotherCopier]) await context.part(part);
    await context.part(longFeed);
    // This part is slow and has no random choices, so only some seeds run it.
    if (new Draws(context, CHOICE, SEVERAL_TARGETS).oneIn(10)) await context.part(severalTargets);
    if (context.setting(PADDING) > 0) await context.part(withRareFaults);
  },
});

async function withoutFaults(context: ScenarioContext): Promise<void> {
  await copyAll(context, () => undefined);
}

async function withFaults(context: ScenarioContext): Promise<void> {
  const { choices } = context.simulation;
  await copyAll(context, (transaction) => FAULTS[choices.choose(CHOICE, 0, transaction, 2 * FAULTS.length)]);
}

/** Two copiers run at once, because one that seemed to have crashed is still working. */
async function withAnotherCopier(context: ScenarioContext): Promise<void> {
  const { choices } = context.simulation;
  await copyAll(context, (transaction) =>
    choices.choose(CHOICE, 0, transaction, 4) === 0 ? 'another copier' : undefined,
  );
}

/** Each call has many transactions, and each kind of fault strikes in the middle of such a call. */
async function withRareFaults(context: ScenarioContext): Promise<void> {
  const stretch = 1 + Math.ceil(padding(context, 'more transactions', 4 * MANY) / TRANSACTIONS);
  const [period, faults] = [2 * stretch + 1, [...FAULTS, 'another copier'] as const];
  await copyAll(
    context,
    (number) => (number % period === 0 ? faults[(number / period) % faults.length] : undefined),
    stretch,
  );
}

/**
 * One call has many transactions, and a large one at the end. Another copier gets ahead at the start, and shortly
 * before the end. All others conflict. The first commit of the large one is lost, so a new copier repeats it.
 */
async function longFeed(context: ScenarioContext): Promise<void> {
  let code = await loadCode(context);
  const transactions = longHistory(context);
  const meetings = [1, transactions.length - 4];
  // The solution may change what it gets, so the second copier gets a copy.
  const large = structuredClone(transactions.at(-1)!);
  const beforeLarge = transactions.at(-2)!.commitTimestamp;
  const target: ModelTarget = new ModelTarget(transactions, (number) => {
    if (meetings.includes(number)) return 'another copier';
    return target.position === beforeLarge && target.failures.length === 0 ? 'lost before the commit' : 'conflict';
  });
  const copy = (found: ResolvedChanges): Promise<void> =>
    code.load('#labs/lab6c/copy-changes').copyChanges(target, found);
  const last = transactions.at(-1)!.commitTimestamp;
  for (const found of [
    { transactions, resolved: last },
    { transactions: [], resolved: last + 1n },
  ]) {
    if (!(await copied(target, () => copy(found)))) {
      code = code.fresh();
      await copy({ ...found, transactions: [large] });
    }
    check(
      target.position === found.resolved,
      'copied once',
      () =>
        `copyChanges got ${quantity(found.transactions.length, 'transaction')}, and the resolved timestamp ` +
        `${printTimestamp(found.resolved)}. Expected this position, found ${printTimestamp(target.position)}.`,
      () => ({ unsafe: target.position > found.resolved, comparison: comparePosition(found.resolved, target) }),
    );
  }
}

/**
 * Copies all transactions. After each fault a new copier starts, at or before the target's position.
 * @param stretch multiplies the number of transactions, also in each call. If it is 1, the transactions get padding
 */
async function copyAll(
  context: ScenarioContext,
  faultOf: (transaction: number) => TargetFault,
  stretch = 1,
): Promise<void> {
  const { simulation } = context;
  let code = await loadCode(context);
  const first = drawFirstTimestamp(context);
  const { history: drawn } = randomHistory(context, stretch * TRANSACTIONS, first);
  const others = otherKeys(stretch === 1 ? padding(context, 'other keys of a transaction', MANY) : 0);
  const history = drawn.map((transaction, i) => (i % 4 === 1 ? withOtherKeys(transaction, others) : transaction));
  const target = new ModelTarget(history, faultOf);
  target.position = first;
  const end = history.at(-1)!.commitTimestamp + 5n;
  for (let round = 1; target.position < end; round++) {
    const draw = (what: number, bound: number): bigint => BigInt(simulation.choices.choose(CHOICE, round, what, bound));
    const { position } = target;
    const from = position - draw(1, 3) * 15n * BigInt(stretch);
    const to = from + (25n + draw(2, 50)) * BigInt(stretch);
    const resolved = to > end ? end : to;
    const transactions = history.filter(({ commitTimestamp }) => commitTimestamp > from && commitTimestamp <= resolved);
    const what =
      `copyChanges: ${quantity(transactions.length, 'transaction')} after ${printTimestamp(from < 0n ? 0n : from)}; ` +
      `resolved ${printTimestamp(resolved)}`;
    const { copyChanges: copy } = code.load('#labs/lab6c/copy-changes');
    const isDone = await tracedCall({ simulation, actor: 'copier' }, { call: () => what }, () =>
      copied(target, () => copy(target, { transactions, resolved })),
    );
    if (!isDone) code = code.fresh();
    const expected = [position, target.copiedByOthers].reduce((max, other) => (other > max ? other : max), resolved);
    check(
      !isDone || target.position === expected,
      'copied once',
      () =>
        `The target had all changes up to ${printTimestamp(position)}, and was given those up to ` +
        `${printTimestamp(resolved)}. Expected the position ${printTimestamp(expected)}, found ` +
        `${printTimestamp(target.position)}.`,
      () => ({ unsafe: target.position > expected, comparison: comparePosition(expected, target) }),
    );
  }
}

/** Lets a transaction also write other keys, with the values of its own changes. Long values become deletes. */
function withOtherKeys(transaction: ChangedTransaction, keys: readonly string[]): ChangedTransaction {
  const { changes } = transaction;
  const others = keys.map((key, i) => {
    const own = changes[i % changes.length]!;
    return { ...own, key: bytesOf(`other ${key}`), value: (own.value?.length ?? 0) < MANY ? own.value : undefined };
  });
  return { ...transaction, changes: [...changes, ...others].sort((left, right) => compareBytes(left.key, right.key)) };
}

/** @returns false if a call of the target has failed */
async function copied(target: ModelTarget, copy: () => Promise<void>): Promise<boolean> {
  const before = target.failures.length;
  try {
    await copy();
  } catch (error) {
    if (target.failures.includes(error as Error)) return false;
    check(target.failures.length === before, 'copied once', () =>
      describeHidden(target, `another one: ${String(error)}`),
    );
    throw error;
  }
  check(target.failures.length === before, 'copied once', () => describeHidden(target, 'no error'));
  return true;
}

function comparePosition(expected: bigint, { position }: ModelTarget): ComparedValues[] {
  return compareValues(printTimestamp(expected), printTimestamp(position), 'position');
}

function describeHidden({ failures }: ModelTarget, found: string): string {
  return (
    `A call of the target has failed: ${String(failures.at(-1))}. ` +
    `Expected that copyChanges rejects with this error, found ${found}.`
  );
}

export const copies = gradedTest('lab6c', 'copies', {
  ...DEFAULTS,
  title: 'A feed can leave out copies, so that two clusters that copy each other do not copy in a circle',
  points: 4,
  docsAnchor: 'copies',
  async run(context) {
    for (const part of [leftOut, included, inBothDirections]) await context.part(part);
    for (const actor of [8, 9, 10])
      await context.part((part) => followRandomRegion(part, actor, { copies: true, resolved: 'advancing' }));
  },
});

/** Builds a write record that has an origin, which marks it as copied from another cluster. */
function copiedRecord(key: string, kind: WriteKind, start: bigint, commit: bigint): WriteOperation {
  const record = committed(key, kind, start, commit) as Extract<WriteOperation, { type: 'put' }>;
  return { ...record, value: encodeWrite({ kind, startTimestamp: start, origin: 1 }) };
}

const COPIED = [
  committedPut('a', '1', 4n, 5n)[0]!,
  copiedRecord('a', WriteKind.Put, 4n, 5n),
  copiedRecord('b', WriteKind.Delete, 6n, 7n),
];

async function leftOut(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, [...COPIED, ...committedPut('c', '1', 8n, 9n)]);
  const feed = region.feed({ skipsCopies: true });
  const property = 'copies';
  await feed.expectNext({
    changes: [changeAt('c', '1', 9n)],
    property,
    why: 'The feed skips copies. The records of "a" and "b" have an origin.',
  });
  region.lastTimestamp = 120n;
  await region.apply(
    committedPut('a', '2', 110n, 111n)[0]!,
    copiedRecord('a', WriteKind.Put, 110n, 111n),
    ...committedPut('b', '2', 112n, 113n),
  );
  await feed.expectNext({
    changes: [changeAt('b', '2', 113n)],
    property,
    why: 'The feed skips copies. Since the last call, a copier has written "a", and a program has written "b".',
  });
}

async function included(context: ScenarioContext): Promise<void> {
  const region = await FeedRegion.start(context, COPIED);
  const changes = [changeAt('a', '1', 5n), changeAt('b', undefined, 7n)];
  await region
    .feed()
    .expectNext({ changes, property: 'copies', why: 'The feed does not skip copies. All records have an origin.' });
}

async function inBothDirections(context: ScenarioContext): Promise<void> {
  const clusters = await TwoClusters.start(context);
  await clusters.write('first', 'a', '1');
  await clusters.write('second', 'b', '2');
  await clusters.copyBothWays();
  await clusters.write('first', 'b', '3');
  await clusters.copyBothWays();
  for (let round = 0; round < 3; round++) await clusters.copyBothWays();
  clusters.check({ a: '1', b: '3' }, 3);
}
