/** Goal: a kind of fault counts only if it hits something. Method: each kind in a busy world, and in an idle one. */
import { hashEffects } from '#grader/exam/run-trial';
import { FAULTS, type TestOptions } from '#grader/lab/api';
import { runInWorld } from '#grader/lab/testing/run-in-world';
import type { Node } from '#kit/node';

import { kindsWithEffect } from './fault-effects';

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

function startBusy(node: Node): void {
  node.onMessage(() => node.disk.put('key', 1));
  const tick = (): void => {
    for (const name of node.group) if (name !== node.name) node.send(name, { type: 'tick' });
    node.runtime.setTimer(5, tick);
  };
  tick();
}

async function effectiveKinds(start: (node: Node) => void, listed: TestOptions['faults']): Promise<Set<string>> {
  const found: string[] = [];
  for (const seed of SEEDS) {
    const kinds = await kindsWithEffect(async (faults) => {
      const run = await runInWorld(
        (world) => {
          world.nodes(2, 'peer', start);
          return world.underFaults({ forMs: 100, longestMs: 80 }, () => Promise.resolve());
        },
        { seed, faults: listed, variation: faults && { faults } },
      );
      expect(run.failure).toBeUndefined();
      return { faults: run.faults, effectsHash: hashEffects(run.trace) };
    });
    found.push(...kinds);
  }
  return new Set(found);
}

test('each kind takes effect if nodes use the network, their disks and their timers', async () => {
  expect(await effectiveKinds(startBusy, FAULTS)).toEqual(new Set(FAULTS));
});

// Each kind is alone, because a slow disk delays the start of a node that has crashed.
test.each(FAULTS)('if the nodes do nothing, %s takes effect only if it is a crash', async (kind) => {
  expect([...(await effectiveKinds(() => undefined, [kind]))]).toEqual(kind === 'crash' ? [kind] : []);
});
