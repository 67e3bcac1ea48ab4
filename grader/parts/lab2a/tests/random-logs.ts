import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import type { Entry } from '#kit/wire/raft';
import { entriesOf } from '#grader/parts/scenarios/raft/fake-messages';

import { NO_ENTRY, drawnEntry, logOrigin, storageAfter } from './log-settings';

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

/** Returns the id (starting at 1) of the node with the most up-to-date log. Every node would vote for it. */
export function mostUpToDate(logs: readonly (readonly Entry[])[]): number {
  const lastTerm = (log: readonly Entry[]): number => log.at(-1)?.term ?? 0;
  const [best] = logs.toSorted((left, right) => lastTerm(right) - lastTerm(left) || right.length - left.length);
  return logs.indexOf(best!) + 1;
}

export function storageOf(log: readonly Entry[], origin = NO_ENTRY): MemoryRaftStorage {
  const storage = storageAfter(origin);
  storage.append(log);
  storage.setHardState({ term: origin.term + TERMS, vote: 0, commit: origin.index });
  return storage;
}
