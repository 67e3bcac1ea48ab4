import { bytesOf, textOf } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { Scene } from '#tools/figures/stage';
import { FollowedRegion } from '#tools/figures/systems/followed-region';

const FROM = 50n;
const RANGES = [{ end: bytesOf('b') }, { start: bytesOf('b') }] as const;

export const scene: Scene = {
  title: 'A reader follows the changes of two regions',
  freePlay: 'lab6c/two-phases',
  async run(stage) {
    // The reader's copy is as of FROM. The boxes of the regions show only what happens afterwards.
    const copy = new Map(Object.entries({ alice: '30', bob: '15' }));
    const reader = stage.client('Reader', `has everything up to ${FROM}`, () => ({
      rows: { copy: [...copy].map(([key, value]) => ({ text: `${key} ${value}` })) },
    }));
    const [first, second] = [new FollowedRegion(stage, 'Region 1', FROM), new FollowedRegion(stage, 'Region 2', FROM)];
    await Promise.all([first.start(), second.start()]);
    const merger = new (stage.code.load('#labs/lab6c/change-merger').ChangeMerger)({}, FROM);
    const poll = async (now: bigint): Promise<bigint[]> => {
      const promises = [];
      for (const [i, region] of [first, second].entries()) {
        const { seen, answer } = await region.poll(now);
        for (const change of seen) stage.message(region.name, reader.name, describe(change));
        merger.add(RANGES[i]!, answer);
        promises.push(answer.resolved);
      }
      return promises;
    };
    const apply = (): number => {
      const { transactions, resolved } = merger.take();
      for (const { key, value } of transactions.flatMap(({ changes }) => changes))
        copy.set(textOf(key), textOf(value!));
      reader.knows = `has everything up to ${resolved}`;
      return transactions.length;
    };
    const showPromises = (promises: readonly bigint[]): void => {
      for (const [i, { name }] of [first, second].entries())
        stage.message(name, reader.name, `promise: complete up to ${promises[i]}`);
    };
    stage.given(10, 72);
    stage.begin();

    await first.prewrite('alice', 20, 55n);
    await second.prewrite('bob', 25, 55n, 'alice');
    stage.step('Alice pays Bob 10, in a transaction that starts at 55 and locks both keys.');

    await first.commit('alice', 55n, 60n);
    stage.step('It commits `alice` at 60, but its commit request for `bob` is slow.');

    await second.prewrite('carol', 5, 65n);
    await second.commit('carol', 65n, 70n);
    stage.step('Meanwhile Carol opens an account, and commits at 70.');

    const promises = await poll(72n);
    stage.step('At time 72 the reader asks both regions, and each reports the record that it has.');
    const reply =
      'The change of `alice` is only half of a payment, and the change of `carol` comes after that payment.';
    const verify = stage.ask('Which changes can the reader apply to its copy now?', [
      { text: 'Both', reply },
      { text: 'Only alice', reply },
      { text: 'Neither', reply, isRight: true },
    ]);

    showPromises(promises);
    verify(apply() === 0 ? 'Neither' : 'Both');
    stage.step(
      'Because `bob` can commit at any time after 55, region 2 promises only 55, and the lower promise counts.',
      {
        blame: ['Region 2: bob'],
      },
    );

    await second.commit('bob', 55n, 60n);
    stage.step('The slow commit arrives, so region 2 gets a record at 60 although it has already reported one at 70.');

    showPromises(await poll(75n));
    stage.check(apply() === 2, 'the reader applies both transactions');
    stage.step(
      'No lock is left at time 75, so both regions promise 75, and the reader applies the payment and then `carol`.',
    );
  },
};

function describe({ key, value, commitTimestamp }: Change): string {
  return `${textOf(key)} ${textOf(value!)} at ${commitTimestamp}`;
}
