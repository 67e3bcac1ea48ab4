/** Goal: the debugger shows what stores have in memory and on their disks, also while they are down. */
import { sessionOn } from '#browser/debugger/testing/session-on';
import type { Moment } from '#cli/debug/messages';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { lengthenStacks } from '#harness/workers/lockdown';

import { storeOffers } from './offers';

lengthenStacks();

async function show(id: string, step: number, decisions: readonly DecisionAt[] = []): Promise<Moment> {
  const session = sessionOn(id);
  return (await session.answer({ kind: 'show', step, decisions, knownSteps: 0 })) as Moment;
}

test('a replicated store has its log and its disk; a store that is down has what its disk has', async () => {
  const { stores } = await show('lab2b/free-run-3-2', 400, [{ step: 400, do: 'crash', store: 2, unsynced: 'lost' }]);
  const [up, down] = stores;
  expect([up!.condition, down!.condition]).toEqual(['running', 'down']);
  for (const { peers, disk } of [up!, down!]) {
    expect(peers[0]!.log[1]).toMatchObject({
      index: 2,
      term: 1,
      text: 'put "x"="2.0"',
      isCommitted: true,
      isDurable: true,
    });
    expect(disk.map(({ text }) => text)).toContain('entry 2@1: put "x"="2.0"');
  }
});

test('the last step names the line of the solution that made a write', async () => {
  const { trace } = await show('lab2b/free-run-3-2', 400);
  const { step, actor, data } = trace.findLast((event) => event.kind === 'write')!;
  const { lines } = await show('lab2b/free-run-3-2', step);
  const line = expect.stringMatching(/^reference\/lab2b\/[\w-]+\.ts:\d+$/) as string;
  expect(lines).toContainEqual({ actor, write: data.number, line });
});

test('a plain Raft node that is down has its log, too', async () => {
  const { stores } = await show('lab2ac/simulated-host', 500, [{ step: 500, do: 'crash', store: 1, unsynced: 'lost' }]);
  expect(stores[0]).toMatchObject({
    condition: 'down',
    peers: [{ region: 0, log: expect.arrayContaining([expect.anything()]) }],
  });
});

test('the keys of transactions have their locks and versions', async () => {
  const { stores } = await show('lab4b/concurrent-prewrites', 11);
  expect(stores[0]!.keys[0]).toEqual({
    key: '"a"',
    lock: expect.stringMatching(/^put by transaction \d+, primary key "c"/),
    versions: [],
  });
});

test('a node of a scripted test has its log and its commit index', async () => {
  const { stores } = await show('lab2ab/commit-quorum', 55);
  expect(stores[0]!.peers).toMatchObject([
    { fields: { role: 'leader', commit: 2 }, log: [{ index: 1 }, { index: 2 }] },
  ]);
});

test('the entries of a scripted node are on disk, because its restart loses none', async () => {
  const { stores } = await show('lab2ab/commit-quorum', 55);
  expect(stores[0]!.peers[0]!.log.map(({ isDurable }) => isDurable)).toEqual([true, true]);
});

test('an entry is on disk as soon as its write has completed, even if Raft has not heard of that yet', async () => {
  const { trace } = await show('lab2b/overwritten-proposal', 400);
  const steps = trace.filter(({ kind, actor }) => kind === 'written' && actor === 'store 1').map(({ step }) => step);
  const denied: string[] = [];
  for (const step of steps.slice(-8)) {
    for (const { peers, disk } of (await show('lab2b/overwritten-proposal', step)).stores) {
      const missing = peers.flatMap(({ log }) => log).filter(({ isDurable }) => !isDurable);
      const texts = missing.map(({ index, term, text }) => `entry ${index}@${term}: ${text}`);
      denied.push(...disk.map(({ text }) => text).filter((text) => texts.includes(text)));
    }
  }
  expect(denied).toEqual([]);
});

test.each([
  [false, undefined],
  [true, 'The test has stopped store 1 for good.'],
])('a store that is down can be restarted unless the test has stopped it (%s)', (staysDown, whyNot) => {
  const node = { id: 1, actor: 'store 1', isUp: false, staysDown } as SimulatedNode<unknown>;
  const offers = storeOffers(node, { nodes: new Map([[1, node]]), decisions: undefined });
  expect(offers.find(({ decision }) => decision.do === 'restart')!.whyNot).toBe(whyNot);
});
