import { gradedTest } from '#grader/catalogue/define-test';
import { paper } from '#grader/parts/scenarios/references';
import { waitUntil, startCluster } from '#grader/parts/scenarios/store/simulate-cluster';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';

import { LeaderClient } from './leader-client';

export const oneStore = gradedTest('lab2b', 'one-store', {
  ...STORE_DEFAULTS,
  title: 'A group with one store serves requests, even after a crash and a restart',
  points: 1,
  references: paper('section 5.3'),
  docsAnchor: 'requests',
  async run(context) {
    // From here on, checkers watch every write to the disk and every answer. So the test can fail at any step,
    // even during the first election, and even if all results below are right.
    const group = await startCluster(context, { stores: 1 });
    const client = new LeaderClient(context, group);
    await client.expectGet('moon', undefined);
    await client.put('moon', 'Io');
    await client.put('planet', 'Mars');
    await client.delete('planet');
    await client.expectScan('', 10, [['moon', 'Io']]);
    const [store] = group.stores;
    store!.crash();
    await store!.start();
    await waitUntil(context, 'The store is leader again', () => group.leader() !== undefined);
    await client.expectScan('', 10, [['moon', 'Io']]);
    await client.put('moon', 'Europa');
    await client.expectGet('moon', 'Europa');
  },
});
