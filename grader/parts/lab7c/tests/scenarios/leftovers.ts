/**
 * Random histories in which several transactions crash and leave locks behind. The transactions share keys, so locks of
 * different transactions can name the same primary key, although only one of them has committed.
 */
import type { Draws } from '#grader/parts/scenarios/draws';
import type { ScenarioContext } from '#harness/scenario/context';

import { type CommitCases, RECOVERY_MS_MAX } from './cases';
import { type Fate, type Fates, SPLIT, at } from './client-process';
import { COMMIT_MS_MAX, type CommitSession } from './commit-session';

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
/** The keys that all transactions of a case write. The design chooses the primary key, often the first or the last. */
const COMMON_KEYS = [['a'], ['h'], ['a', 'h'], ['a', 'h'], ['a', 'd', 'h'], ['d'], []];
const CRASHES: readonly Fate[] = ['is not sent: the client crashes', 'is sent, and the client crashes'];
const READER_FATES: readonly Fate[] = [...CRASHES, SPLIT, 'is lost', 'is executed, but its answer is lost'];
/** A read can suffer a fault of its own, after it has waited for the locks to expire. */
const READ_MS_MAX = 2 * RECOVERY_MS_MAX;

/** Runs one case. Any of the three clients can write or read, so a client can meet the same primary key again. */
export async function leaveAndResolveLocks(context: ScenarioContext, cases: CommitCases, draws: Draws): Promise<void> {
  const sessions = [cases.owner, cases.other, cases.reader];
  const common = draws.oneOf(COMMON_KEYS);
  const others = KEYS.filter((key) => !common.includes(key));
  const read = (keys: readonly string[]): Promise<void> => {
    const session = draws.oneOf(sessions);
    session.inject(at(draws.between(1, 12), draws.oneOf(READER_FATES)));
    return cases.within(READ_MS_MAX, 'a read of the keys', session.read(keys));
  };
  for (const _ of draws.steps('transactions', draws.between(2, 4))) {
    const keys = [...common, ...draws.some(others, draws.between(1, 3))];
    await writeUntilCrash(cases, draws.oneOf(sessions), keys, draws);
    if (draws.oneIn(2)) await context.simulation.sleep(draws.between(1, RECOVERY_MS_MAX));
    // A reader of one key decides the outcome, and leaves the locks of the other regions behind.
    if (draws.oneIn(3)) await read([draws.oneOf(keys)]);
  }
  if (draws.oneIn(2)) await context.simulation.sleep(RECOVERY_MS_MAX);
  await read(draws.shuffled(KEYS));
}

/** Designs need different numbers of requests, so most crashes are tied to the transaction's state in the stores. */
async function writeUntilCrash(
  cases: CommitCases,
  session: CommitSession,
  keys: readonly string[],
  draws: Draws,
): Promise<void> {
  const { ledger } = cases.cluster;
  const [crash, target, locksMin] = [draws.oneOf(CRASHES), draws.between(1, 8), draws.between(1, keys.length)];
  const begun = await session.begin();
  const start = begun.startTimestamp;
  const isCommitted = (): boolean => {
    const entry = ledger.transactions.get(start);
    return entry !== undefined && ledger.commitTimestampOf(entry) !== undefined;
  };
  const hasLocks = (): boolean => (ledger.transactions.get(start)?.history.undecided.length ?? 0) >= locksMin;
  const once =
    (isDue: () => boolean): Fates =>
    () =>
      isDue() ? crash : undefined;
  session.inject(draws.oneOf([once(isCommitted), once(isCommitted), once(hasLocks), at(target, crash)]));
  await cases.within(COMMIT_MS_MAX, 'commit', session.write(keys, begun));
}
