/** A split turns one request into several. A second fault then hits between them. */
import { CommitCases, RECOVERY_MS_MAX } from './scenarios/cases';
import { type Fate, PAUSE_MS, SPLIT, at } from './scenarios/client-process';
import { COMMIT_MS_MAX } from './scenarios/commit-session';
import { commitTest } from './commit-test';

/** The split separates "a" from "b", and "e" from "f". So it hits the region of the first key and of the last key. */
const KEYS = ['a', 'b', 'd', 'e', 'f'];
const FATES: readonly Fate[] = [
  'is held for 6 s, because the client is paused',
  'is delayed by 90 ms',
  'is executed, but its answer is lost',
  'is sent, and the client crashes',
];
/** The number of the request that suffers the second fault, minus that of the request that meets the split. */
const DISTANCES = [0, 1, 2, -1];

export const splitAndFault = commitTest('split-and-fault', {
  title: 'A transaction stays whole if a split at any request comes with a pause, a delay, a lost answer or a crash',
  points: 10,
  docsAnchor: 'atomicity',
  coveragePoints: ['a request met a split', 'a client crashed', 'an outcome was aborted'],
  async run(context) {
    const cases = await CommitCases.start(context);
    for (const fate of FATES)
      for (const distance of DISTANCES)
        await cases.eachRequest(SPLIT, async (split, target) => {
          cases.owner.inject(split, at(target + distance, fate));
          // A reader of one key can roll back the primary key, and leaves the other locks for a wrong commit to find.
          const work = cases.whileReading(cases.owner.write(KEYS), 500, ['d']);
          await cases.within(PAUSE_MS + COMMIT_MS_MAX + RECOVERY_MS_MAX, 'commit', work);
          await cases.readAll(RECOVERY_MS_MAX, KEYS);
        });
  },
});
