import { gradedTest } from '#grader/catalogue/define-test';
import { awkwardUserKeys } from '#grader/parts/scenarios/awkward-data';
import { transactionsOf } from '#grader/parts/scenarios/changes/committed-changes';
import { Draws } from '#grader/parts/scenarios/draws';
import { LARGE } from '#grader/parts/scenarios/mvcc/timestamps';
import { SCRIPTED_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { millWheel } from '#grader/parts/scenarios/references';
import { MANY, PADDING, padding } from '#harness/scenario/padding';
import { type Purpose, purpose } from '#harness/simulation/choices/choices';
import type { ScenarioContext } from '#harness/scenario/context';
import { EMPTY_BYTES } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { KeyRange } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { contains } from '#kit/store/key-range';
import { printTimestamp } from '#kit/timestamp';

import { CheckedMerger, RANGES_MAX, keys, printKeys } from './scenarios/checked-merger';
import {
  change,
  drawFirstTimestamp,
  loadCode,
  longHistory,
  otherKeys,
  randomHistory,
} from './scenarios/source-history';
import { twoMergers } from './several-feeds';

const DEFAULTS = { ...SCRIPTED_DEFAULTS, references: millWheel('low watermarks') };

export const oneOrder = gradedTest('lab6c', 'one-order', {
  ...DEFAULTS,
  title:
    'The changes of all regions become one sequence of whole transactions, in the order of their commit timestamps',
  points: 8,
  settings: [PADDING],
  docsAnchor: 'one-order',
  async run(context) {
    for (const part of [wholeTransactions, orderOfNumbers, laterStart, orderOfBytes, manyChanges, twoMergers])
      await context.part(part);
    for (const part of [manyRanges, longBacklog, largeTransaction]) await context.part(part);
  },
});

async function wholeTransactions(context: ScenarioContext): Promise<void> {
  const merger = await CheckedMerger.start(context);
  const left = [
    change('b', '2', 7n, 8n),
    change('a', undefined, 7n, 8n),
    change('a', '1', 1n, 5n),
    change('c', '3', 9n, 12n),
  ];
  const right = [change('x', '1', 7n, 8n), change('y', '1', 2n, 3n)];
  merger.add(keys('', 'm'), left, 12n);
  merger.expectTake(
    [],
    0n,
    'order of changes',
    'Only the keys before "m" are known up to 12. Nothing is known of the others.',
  );
  merger.add(keys('m', ''), right, 9n);
  const complete = transactionsOf([...left.slice(0, 3), ...right]);
  merger.expectTake(complete, 9n, 'order of changes', 'The keys before "m" are known up to 12, the others up to 9.');
  merger.expectTake([], 9n, 'order of changes', 'Nothing was added since the last call.');
  merger.add(keys('m', ''), [], 20n);
  merger.expectTake(
    transactionsOf([left[3]!]),
    12n,
    'order of changes',
    'The keys before "m" are known up to 12, the others up to 20.',
  );
}

/** Timestamps must be compared as bigints. As strings, 10 sorts before 9; as numbers, large timestamps collide. */
async function orderOfNumbers(context: ScenarioContext): Promise<void> {
  const merger = await CheckedMerger.start(context);
  const changes = [10n, 9n, 100n, LARGE + 2n, LARGE + 1n, LARGE + 3n].map((commit) =>
    change('a', `${commit}`, commit - 1n, commit),
  );
  merger.add({}, changes, LARGE + 2n);
  const complete = changes.filter(({ commitTimestamp }) => commitTimestamp <= LARGE + 2n);
  merger.expectTake(
    transactionsOf(complete),
    LARGE + 2n,
    'order of changes',
    'All keys are known up to 1700000000000.2.',
  );
}

async function laterStart(context: ScenarioContext): Promise<void> {
  const merger = await CheckedMerger.start(context, keys('b', 'y'), 10n);
  merger.expectResolvedIn(keys('b', 'm'), 10n, 'The feed begins at 10.');
  merger.add(keys('b', 'm'), [change('b', '1', 4n, 15n)], 20n);
  merger.expectTake(
    [],
    10n,
    'order of changes',
    'The feed begins at 10. Nothing is known of the keys from "m" to "y".',
  );
  merger.add(keys('m', 'y'), [], 18n);
  merger.expectTake(
    transactionsOf([change('b', '1', 4n, 15n)]),
    18n,
    'order of changes',
    'The keys from "m" to "y" are known up to 18.',
  );
}

async function orderOfBytes(context: ScenarioContext): Promise<void> {
  const merger = await CheckedMerger.start(context);
  const changes = awkwardUserKeys().map((key) => ({ ...change('', '1', 4n, 5n), key }));
  merger.add({}, [...changes].reverse(), 10n);
  const why =
    'One transaction has written keys that differ as bytes. As text, some of them are equal, or have another order.';
  merger.expectTake(transactionsOf(changes), 10n, 'order of changes', why);
}

/** For each kind of padding. With more, a merger that compares each change with all waiting ones would time out. */
const CHANGES_MAX = 2_750;

/** Many changes wait for a slow range, and then arrive a second time in an answer for all keys. */
async function manyChanges(context: ScenarioContext): Promise<void> {
  const merger = CheckedMerger.of(context, await loadCode(context));
  const history = longHistory(context, CHANGES_MAX);
  const resolved = history.at(-1)!.commitTimestamp;
  const changes = history.flatMap((transaction) => transaction.changes).reverse();
  const early = changes.filter(({ key }) => contains(keys('', 'm'), key));
  merger.add(keys('', 'm'), early, resolved);
  const why = `The keys before "m" have ${quantity(early.length, 'change')}.`;
  merger.expectTake([], 0n, 'order of changes', `${why} Nothing is known of the other keys.`);
  merger.add({}, changes, resolved);
  merger.expectTake(history, resolved, 'order of changes', `${why} An answer for all keys has repeated them.`);
}

/**
 * Many transactions wait for a slow range. They arrive in several answers, so that a merger that compares each change
 * with all waiting ones does not time out.
 */
async function longBacklog(context: ScenarioContext): Promise<void> {
  const merger = CheckedMerger.of(context, await loadCode(context));
  const history = longHistory(context).slice(0, -1);
  for (let first = 0; first < history.length; first += MANY) {
    const page = history.slice(first, first + MANY).flatMap(({ changes }) => changes);
    merger.add(keys('', 'm'), page, page.at(-1)!.commitTimestamp);
    context.simulation.reportProgress();
  }
  const resolved = history.at(-2)!.commitTimestamp;
  merger.add(keys('m', ''), [], resolved);
  const why = `The keys before "m" have ${history.length} transactions. The others are known up to the last but one.`;
  merger.expectTake(history.slice(0, -1), resolved, 'order of changes', why);
}

/** The changes of one large transaction arrive from several regions, the last keys first. */
async function largeTransaction(context: ScenarioContext): Promise<void> {
  const merger = CheckedMerger.of(context, await loadCode(context));
  const large = longHistory(context).at(-1)!;
  const { changes, commitTimestamp } = large;
  for (let end = changes.length; end > 0; end -= MANY) {
    merger.expectTake([], 0n, 'order of changes', 'Nothing is known of the first keys.');
    const page = changes.slice(Math.max(0, end - MANY), end);
    const range = { ...(end > MANY && { start: page[0]!.key }), ...(changes[end] && { end: changes[end]!.key }) };
    merger.add(range, page, commitTimestamp);
    context.simulation.reportProgress();
  }
  const why = `All regions have answered. One transaction has written ${changes.length} keys.`;
  merger.expectTake([large], commitTimestamp, 'order of changes', why);
}

/** Many ranges answer, each up to a timestamp of its own, and one range stays silent until the end. */
async function manyRanges(context: ScenarioContext): Promise<void> {
  const merger = CheckedMerger.of(context, await loadCode(context));
  const starts = otherKeys(padding(context, 'other ranges', RANGES_MAX));
  const changes = [...starts, 'a'].map((key) => change(key, '1', 4n, 5n));
  const rangeAt = (i: number): KeyRange => keys(i === 0 ? '' : starts[i]!, starts[i + 1] ?? 'a');
  const why = `${quantity(starts.length, 'range')} before "a" answered, each with its own resolved timestamp.`;
  for (const i of starts.keys()) {
    merger.add(rangeAt(i), [changes[i]!], BigInt(10 + i));
    merger.expectTake([], 0n, 'order of changes', 'Nothing is known of the keys from "a" on.');
    context.simulation.reportProgress();
  }
  for (const i of starts.keys()) merger.expectResolvedIn(rangeAt(i), BigInt(10 + i), why);
  merger.add({}, changes, 9n);
  merger.expectTake(transactionsOf(changes), 9n, 'order of changes', `${why} Then all keys answered up to 9.`);
}

export const ranges = gradedTest('lab6c', 'ranges', {
  ...DEFAULTS,
  title: 'Each change is delivered once, whatever regions the keys are in when they are asked',
  points: 10,
  seeds: 60,
  docsAnchor: 'ranges',
  async run(context) {
    for (const part of [split, joined, lateAnswer, randomRanges]) await context.part(part);
  },
});

async function split(context: ScenarioContext): Promise<void> {
  const merger = await CheckedMerger.start(context);
  merger.add({}, [change('a', '1', 4n, 5n)], 10n);
  merger.expectResolvedIn(
    keys('m', ''),
    10n,
    'One region had all keys, and is known up to 10. Then it was split at "m".',
  );
  merger.add(keys('m', ''), [change('x', '1', 11n, 12n)], 20n);
  merger.expectResolvedIn(keys('', 'm'), 10n, 'Only the keys from "m" on are known up to 20.');
  merger.add(keys('', 'm'), [change('a', '2', 11n, 12n)], 15n);
  const all = [change('a', '1', 4n, 5n), change('x', '1', 11n, 12n), change('a', '2', 11n, 12n)];
  merger.expectTake(
    transactionsOf(all),
    15n,
    'ranges of regions',
    'The keys before "m" are known up to 15, the others up to 20.',
  );
}

async function joined(context: ScenarioContext): Promise<void> {
  const merger = await CheckedMerger.start(context);
  const [early, late] = [change('a', '1', 11n, 12n), change('x', '1', 13n, 14n)];
  merger.add(keys('m', ''), [late], 20n);
  merger.expectResolvedIn({}, 0n, 'Only the keys from "m" on are known up to 20.');
  merger.expectResolvedIn(keys('m', ''), 20n, 'The keys from "m" on are known up to 20.');
  merger.add({}, [early, late], 16n);
  merger.expectTake(transactionsOf([early, late]), 16n, 'ranges of regions', 'The change of "x" was added twice.');
  merger.expectResolvedIn(
    keys('m', ''),
    20n,
    'The keys from "m" on were known up to 20, and an answer for all keys was only up to 16.',
  );
}

/** The response to the first request, for all keys, arrives after the responses to later requests. */
async function lateAnswer(context: ScenarioContext): Promise<void> {
  const merger = await CheckedMerger.start(context);
  const changes = [change('a', '1', 4n, 5n), change('x', '1', 6n, 7n)];
  merger.add({}, changes, 20n);
  merger.expectTake(transactionsOf(changes), 20n, 'ranges of regions', 'All keys are known up to 20.');
  merger.add({}, changes, 10n);
  merger.expectTake(
    [],
    20n,
    'ranges of regions',
    'An answer came late. It has the changes up to 10, which were taken before.',
  );
}

const CHOICE: Purpose = purpose('changes: ranges and answers');
/** The positions, in the history's list of keys, at which regions begin. */
const SPLITS = [2, 4, 5, 8, 10, 11];
const TRANSACTIONS = 30;
const STEPS = 60;

interface Answer {
  readonly range: KeyRange;
  readonly units: readonly number[];
  readonly changes: readonly Change[];
  readonly resolved: bigint;
}

/** Requests the changes of random key ranges, and adds the responses to the merger in random order. */
async function randomRanges(context: ScenarioContext): Promise<void> {
  const shapes = new Draws(context, CHOICE, 1);
  const origin = drawFirstTimestamp(context);
  const { keys: written, history: all } = randomHistory(context, TRANSACTIONS, origin);
  // The feed may cover only a part of the key space. An empty start key means the same as no start key.
  const bounds = [shapes.oneOf([undefined, written[1]]), ...SPLITS.map((position) => written[position]!)];
  const feedEnd = shapes.oneOf([undefined, written.at(-1)]);
  const between = (first: number, last: number, noStart?: Uint8Array): KeyRange => {
    const [start, end] = [bounds[first]?.slice() ?? noStart, (bounds[last + 1] ?? feedEnd)?.slice()];
    return { ...(start && { start }), ...(end && { end }) };
  };
  const whole = (): KeyRange => between(0, bounds.length - 1);
  const history = transactionsOf(all.flatMap(({ changes }) => changes).filter(({ key }) => contains(whole(), key)));
  const merger = await CheckedMerger.start(context, whole(), origin);
  const draws = new Draws(context, CHOICE);
  draws.position = 1;
  /** For each range between two neighbouring bounds, the timestamp up to which its changes are known. */
  const known = bounds.map(() => origin);
  const waiting: Answer[] = [];
  let taken = 0;
  const add = ({ range, units, changes, resolved }: Answer): void => {
    merger.add(range, changes, resolved);
    for (const unit of units) if (resolved > known[unit]!) known[unit] = resolved;
  };
  const take = (): void => {
    const resolved = known.reduce((min, each) => (each < min ? each : min));
    const complete = history.filter(({ commitTimestamp }) => commitTimestamp <= resolved);
    const texts = bounds.map((_, i) => `${printKeys(between(i, i))} up to ${printTimestamp(known[i])}`);
    merger.expectTake(
      complete.slice(taken),
      resolved,
      'ranges of regions',
      `These keys are known: ${texts.join(', ') || 'none'}.`,
    );
    taken = complete.length;
  };
  // The steps also draw from `shapes`, whose position shrinking does not restore. So the removal of a step changes the
  // order of the changes in later responses, and how they write an open start key.
  for (const _ of draws.steps('responses', STEPS)) {
    const first = draws.below(bounds.length);
    const units = bounds.map((_, i) => i).slice(first, first + 1 + draws.below(bounds.length - first));
    const range = between(first, units.at(-1)!, shapes.oneOf([undefined, EMPTY_BYTES]));
    const from = units.map((unit) => known[unit]!).reduce((min, each) => (each < min ? each : min));
    merger.expectResolvedIn(range, from, 'A region is asked for its changes.');
    const resolved = from + BigInt(draws.below(80));
    const changes = history
      .flatMap((transaction) => transaction.changes)
      .filter(
        ({ key, commitTimestamp }) => contains(range, key) && commitTimestamp > from && commitTimestamp <= resolved,
      );
    waiting.push({ range, units, changes: shapes.shuffled(changes), resolved });
    if (draws.below(4) > 0) add(waiting.splice(draws.below(waiting.length), 1)[0]!);
    if (draws.below(3) === 0) take();
  }
  take();
}
