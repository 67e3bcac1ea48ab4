import type { Draws } from '#grader/parts/scenarios/draws';
import { drawLogPadding, drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import type { Entry } from '#kit/wire/raft';
import { entriesOf } from '#grader/parts/scenarios/raft/fake-messages';

import { NO_ENTRY, drawnEntry, logOrigin, storageAfter, tinyEntry } from './log-settings';

const RANDOM_LOGS = purpose('random logs');
const TERMS = 7;

/**
 * Random logs: in each term one node appends entries to its log, and some others receive some of them. Nothing is
 * committed. They begin after the run's `logOrigin`.
 */
export function randomLogs(context: ScenarioContext, size: number): Entry[][] {
  const origin = logOrigin(context);
  let draws = 0;
  const draw = (bound: number): number => context.simulation.choices.choose(RANDOM_LOGS, 0, draws++, bound);
  const logs: Entry[][] = Array.from({ length: size }, () => []);
  for (let term = 1; term <= TERMS; term++) {
    const leader = draw(size);
    const log = logs[leader]!;
    log.push(
      ...entriesOf(
        Array.from({ length: draw(5) }, () => term),
        log.length + 1,
      ),
    );
    for (let other = 0; other < size; other++) {
      if (other !== leader && draw(3) === 0) logs[other] = [...log.slice(0, draw(log.length + 1))];
    }
  }
  const move = ({ index, term, data }: Entry): Entry =>
    drawnEntry(context, { index: origin.index + index, term: origin.term + term }, data);
  return logs.map((log) => log.map(move));
}

/**
 * Like `randomLogs`, but any term may have many entries, or stand for many terms. Most nodes get the entries of the
 * first term, which may have the real size.
 */
export function largeLogs(context: ScenarioContext, draws: Draws, size: number): Entry[][] {
  const origin = logOrigin(context);
  const logs: Entry[][] = Array.from({ length: size }, () => []);
  let { term } = origin;
  for (let turn = 0; turn < TERMS; turn++) {
    const log = draws.oneOf(logs);
    const extra = turn === 0 ? drawLogPadding(context, draws) : drawPadding(context, draws, 'entries of a term', 3);
    const hasManyTerms = turn > 0 && draws.oneIn(3);
    term++;
    for (let left = draws.below(4) + extra; left > 0; left--) {
      log.push(tinyEntry({ index: origin.index + log.length + 1, term }));
      if (hasManyTerms) term++;
    }
    for (const [i, other] of logs.entries()) {
      const receives = turn === 0 ? !draws.oneIn(4) : draws.oneIn(3);
      if (other !== log && receives) logs[i] = log.slice(0, draws.oneOf([log.length, draws.below(log.length + 1)]));
    }
  }
  return logs;
}

/** Returns the id (starting at 1) of the node with the most up-to-date log. Every node would vote for it. */
export function mostUpToDate(logs: readonly (readonly Entry[])[]): number {
  const lastTerm = (log: readonly Entry[]): number => log.at(-1)?.term ?? 0;
  const [best] = logs.toSorted((left, right) => lastTerm(right) - lastTerm(left) || right.length - left.length);
  return logs.indexOf(best!) + 1;
}

export function storageOf(log: readonly Entry[], origin = NO_ENTRY, termMin = 0): MemoryRaftStorage {
  const storage = storageAfter(origin);
  storage.append(log);
  storage.setHardState({ term: Math.max(termMin, origin.term + TERMS), vote: 0, commit: origin.index });
  return storage;
}
