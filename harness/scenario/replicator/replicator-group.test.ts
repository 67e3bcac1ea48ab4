/** Goal: each check of the host detects the replicator bug that it targets, and no check fails a correct replicator. */
import type { ScenarioContext } from '#harness/scenario/context';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import { describeBatch } from '#kit/store/describe-record';
import type { ReplicatorHost } from '#kit/store/replicator-host';
import { CmdType } from '#kit/wire/raft-command';
import { MessageType } from '#kit/wire/raft';
import { Replicator as Reference } from '#labs/lab5d/replicator';

import { LogWriter } from './log-writer';
import { ReplicatorGroup } from './replicator-group';
import { NaiveReplicator } from './testing/naive-replicator';
import { codeWith } from './testing/replicator-code';

const SPEED = { applyCallMs: 0.1, applyCommandMs: 0.02, tickMs: 10, maxPending: 4 };

let answers: unknown[];

/** Eight clients write at once. Then the leader crashes, and a client reads. */
async function script(context: ScenarioContext): Promise<void> {
  const config = { electionTicks: 10, heartbeatTicks: 2, checkQuorum: true };
  const group = new ReplicatorGroup(context, { stores: 3, speed: SPEED, config, invariants: [] });
  await group.start();
  const reading = { startKey: bytesOf('a'), limit: 1 };
  const execute = async (value?: string): Promise<unknown> => {
    const put = value === undefined ? undefined : { cf: 'default', key: bytesOf('a'), value: bytesOf(value) };
    const request = put === undefined ? { cmdType: CmdType.Snap, snap: {} } : { cmdType: CmdType.Put, put };
    for (;;) {
      const leader = group.leader();
      const result = leader && (await leader.service!.execute({ request, reading }));
      if (result !== undefined && 'entries' in result) return result.entries[0]?.value;
      await context.simulation.sleep(10);
    }
  };
  answers = await Promise.all(['1', '2', '3', '4', '5', '6', '7', '8'].map(execute));
  const crashed = group.leader()!;
  crashed.crash();
  answers.push(await execute());
  await crashed.start();
  while (!group.isIdle()) await context.simulation.sleep(10);
}

function run(Replicator: Parameters<typeof codeWith>[0]): Promise<RunResult> {
  const scenario = { id: 'replicators', faults: [], run: script, maxMilliseconds: 5_000 };
  return runScenario(scenario, { seed: 1, code: codeWith(Replicator), keepEvents: true });
}

/**
 * Returns the naive replicator with some methods of its host replaced. Exceptions of the host's methods are swallowed.
 * A violation still fails the run, because it is reported as soon as its error is created.
 */
function withHost(change: (host: ReplicatorHost) => Partial<ReplicatorHost>): Parameters<typeof codeWith>[0] {
  const quiet = (call: unknown) => (value: never) => {
    try {
      return (call as (value: never) => unknown)(value);
    } catch {
      return undefined;
    }
  };
  return class extends NaiveReplicator {
    constructor(host: ReplicatorHost) {
      const { raft, maxPending, ...calls } = host;
      const heard = Object.fromEntries(
        Object.entries(calls).map(([name, call]) => [name, quiet(call)]),
      ) as typeof calls;
      const quietHost = { raft, maxPending, ...heard };
      super({ ...quietHost, ...change(quietHost) });
    }
  };
}

test.each([
  ['the naive one', NaiveReplicator],
  ['the reference', Reference],
])('a correct replicator violates nothing, and each client sees its own write: %s', async (_, Replicator) => {
  expect((await run(Replicator)).failure).toBeUndefined();
  expect(answers).toEqual(['1', '2', '3', '4', '5', '6', '7', '8', '8'].map(bytesOf));
});

test.each<[string, string, Parameters<typeof codeWith>[0]]>([
  [
    'persisted before sent',
    'does not wait for its disk',
    withHost(({ persist }) => ({
      persist: (changes) => {
        void persist(changes);
        return Promise.resolve();
      },
    })),
  ],
  [
    'committed before applied',
    'applies entries when it has written them',
    withHost((host) => ({ persist: (changes) => host.persist(changes).then(() => host.apply(changes.entries)) })),
  ],
  [
    'commit index of a message',
    'tells followers that all entries of an append are committed',
    withHost(({ send }) => ({
      send: (message) =>
        send(
          message.msgType === MessageType.MsgAppend
            ? { ...message, commit: message.index + message.entries.length }
            : message,
        ),
    })),
  ],
  [
    'order of applying',
    'applies entries twice',
    withHost(({ apply }) => ({ apply: (entries) => apply([...entries, ...entries]) })),
  ],
  [
    'memory for commands',
    'proposes all commands that wait',
    withHost(({ propose }) => ({ propose: () => propose(Infinity) })),
  ],
])('%s: a replicator that %s', async (property, _, Replicator) => {
  expect((await run(Replicator)).failure?.property).toBe(property);
});

test('log on disk: entries after a gap are refused, and entries that replace others delete what follows', () => {
  const state = { hardState: { term: 1, vote: 1, commit: 0 }, lastIndex: 3, lastTerm: 1 };
  const batchOf = (...indexes: number[]) =>
    new LogWriter('store 1', 1, state).batch({
      entries: indexes.map((index) => makeEntry(2, index)),
      hardState: undefined,
    });
  expect(() => batchOf(5)).toThrow(/persists entry 5 after entry 3. Expected entry 4/);
  expect(() => batchOf(4, 6)).toThrow(/persists entry 6 after entry 4. Expected entry 5/);
  expect(describeBatch(batchOf(2))).toBe(
    'put entry 2@2: no-op; delete entry 3; put hard state term 1 vote 1 commit 0, last entry 2@2',
  );
  expect(batchOf()).toEqual([]);
});
