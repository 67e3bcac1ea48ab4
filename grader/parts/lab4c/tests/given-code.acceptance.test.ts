/**
 * Goal: the tests of whole transactions also check the given code: the client and the timestamps. Method: inject a
 * known bug, and run a graded test until a seed fails.
 */
import type { CommitRequests } from '#cluster/client/transactions/commit-requests';
import { TwoPhaseCommit } from '#cluster/client/transactions/two-phase-commit';
import { TimestampOracle } from '#cluster/scheduler/timestamp-oracle';
import type { CodeSource } from '#harness/simulation/code-source';
import { runScenario } from '#harness/scenario/run-scenario';
import type { TimestampParts } from '#kit/timestamp';

import { crashedClients, everything } from './whole-transactions';

interface OpenCommit {
  options: { timestamp: () => Promise<bigint> };
  readonly requests: CommitRequests;
  run(): Promise<unknown>;
  commit(commitVersion: bigint): Promise<unknown>;
}

const commits = TwoPhaseCommit.prototype as unknown as OpenCommit;
const { run, commit } = commits;

/** Loads the reference solution through jest. */
// eslint-disable-next-line @typescript-eslint/no-require-imports
const code: CodeSource = { instance: () => ({ load: <Exports>(name: string) => require(name) as Exports }) };

const BUGS = {
  'the other keys are committed before the primary key'() {
    jest.spyOn(commits, 'commit').mockImplementation(async function (this: OpenCommit, commitVersion) {
      const { secondaries } = this.requests;
      if (secondaries.length > 0) await this.requests.commit(secondaries, commitVersion);
      return commit.call(this, commitVersion);
    });
    return crashedClients;
  },
  'the commit timestamp is older than the last prewrite'() {
    jest.spyOn(commits, 'run').mockImplementation(async function (this: OpenCommit) {
      const early = await this.options.timestamp();
      this.options = { ...this.options, timestamp: () => Promise.resolve(early) };
      return run.call(this);
    });
    return crashedClients;
  },
  /** The bug: timestamps count from the start of the scheduler's process. */
  'a restarted scheduler allocates the same timestamps again'() {
    const started = new WeakMap<object, TimestampParts>();
    jest.spyOn(TimestampOracle.prototype, 'allocate').mockImplementation(function (
      this: object,
    ): Promise<TimestampParts> {
      const nowMs = Math.floor((this as { now(): number }).now());
      const { physicalMs, logical } = started.get(this) ?? { physicalMs: nowMs, logical: 0 };
      started.set(this, { physicalMs, logical: logical + 1 });
      return Promise.resolve({ physicalMs: nowMs - physicalMs, logical: logical + 1 });
    });
    return everything;
  },
};

afterEach(() => jest.restoreAllMocks());

test.each(Object.keys(BUGS) as (keyof typeof BUGS)[])('a graded test fails if %s', async (bug) => {
  const graded = BUGS[bug]();
  for (let seed = 1; seed <= graded.seeds; seed++) {
    const { failure } = await runScenario(graded, { seed, code, keepEvents: false });
    if (failure === undefined) continue;
    expect(failure.property).toBe('snapshot isolation');
    // The run is repeated for its report, which names the anomaly.
    const { failure: explained } = await runScenario(graded, { seed, code, keepEvents: true });
    const { name, transactions } = explained!.anomaly!;
    expect(explained!.message).toContain(name);
    expect(transactions.length).toBeGreaterThan(1);
    if (bug === 'a restarted scheduler allocates the same timestamps again') expect(name).toContain('time travel');
    return;
  }
  throw new Error(`${graded.seeds} seeds passed`);
});
