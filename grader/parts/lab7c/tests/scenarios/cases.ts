/** Scripted cases on empty stores, such as "the client crashes at its third request", for each of its requests. */
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { violation } from '#harness/verdict/verdict';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

import type { Fate, Fates } from './client-process';
import { CommitCluster } from './commit-cluster';
import { CommitSession } from './commit-session';
import type { LedgerEntry } from './ledger';

/** Four keys in three regions. */
export const KEYS = ['a', 'b', 'd', 'f'];
/** The locks of a crashed client stop others for at most this time. */
export const RECOVERY_MS_MAX = 5000;
/** Without faults, the locks of a transaction stop others for at most this time after `commit` has returned. */
export const CLEANUP_MS_MAX = 500;
/** Faults hit the requests up to this number. Locking, committing and checking each key alone needs fewer. */
const REQUESTS_MAX = 16;
/** After this time, no request of a case is in flight. */
const SETTLE_MS = 300;

export class CommitCases {
  readonly owner: CommitSession;
  readonly other: CommitSession;
  readonly reader: CommitSession;

  private constructor(
    private readonly context: ScenarioContext,
    readonly cluster: CommitCluster,
  ) {
    this.owner = new CommitSession(cluster);
    this.other = new CommitSession(cluster);
    this.reader = new CommitSession(cluster);
  }

  static async start(context: ScenarioContext): Promise<CommitCases> {
    return new CommitCases(context, await CommitCluster.start(context));
  }

  /** Runs one case. A shrunk run consists of the failing case alone. */
  one(run: () => Promise<unknown>): Promise<void> {
    return this.context.part(async () => {
      this.cluster.clear();
      await run();
      for (const session of [this.owner, this.other, this.reader]) session.end();
      await this.context.simulation.sleep(SETTLE_MS);
    });
  }

  /** Runs a case for each request of a client, until the client has no request with that number. */
  async eachRequest(fate: Fate, run: (fates: Fates, target: number) => Promise<unknown>): Promise<void> {
    let isPastTheEnd = false;
    for (let target = 1; target <= REQUESTS_MAX; target++) {
      let isHit = false;
      const fates: Fates = (number) => {
        if (number !== target) return undefined;
        isHit = true;
        return fate;
      };
      // Empty parts keep the numbers of the later parts independent of which parts have run.
      if (isPastTheEnd) await this.context.part(() => undefined);
      else await this.one(() => run(fates, target).then(() => (isPastTheEnd = !isHit)));
    }
  }

  /** Waits for `work`, and fails with the state of all locked transactions if it takes too long. */
  async within<Result>(limitMs: number, what: string, work: Promise<Result>): Promise<Result> {
    const { simulation } = this.context;
    const timer = simulation.schedule(limitMs * MICROSECONDS_PER_MILLISECOND, () => {
      const message = `Expected that ${what} ends within ${limitMs} ms. ${this.context.describeProgress()}`;
      simulation.fail(violation('progress of transactions', message.trim()));
    });
    const result = await work;
    timer.run = undefined;
    return result;
  }

  /** Reads all keys, which resolves their locks. */
  readAll(limitMs = RECOVERY_MS_MAX, keys = KEYS): Promise<void> {
    return this.within(limitMs, 'a read of the keys', this.reader.read(keys));
  }

  /** Reads the keys again and again, until `work` has ended. */
  async whileReading<Result>(
    work: Promise<Result>,
    pauseMs: number,
    keys = KEYS,
    reader = this.reader,
  ): Promise<Result> {
    let isDone = false;
    const reads = async (): Promise<void> => {
      for (; !isDone; await this.context.simulation.sleep(pauseMs)) await reader.read(keys);
    };
    return (await Promise.all([work.finally(() => (isDone = true)), reads()]))[0];
  }

  expectCommitted(entry: LedgerEntry, why: string): void {
    check(
      entry.outcome?.kind === 'committed',
      'needless aborts',
      () =>
        `${why}, so expected "committed". commit returned "${entry.outcome?.kind}". ${this.cluster.ledger.tell(entry)}`,
    );
  }
}
