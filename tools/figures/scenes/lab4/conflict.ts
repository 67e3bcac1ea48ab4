import type { Scene } from '#tools/figures/stage';
import { VersionedKeys } from '#tools/figures/systems/versioned-keys';

const AMOUNT = 10;

export const scene: Scene = {
  title: 'Two clients take 10 from Alice at the same time',
  freePlay: 'lab4c',
  async run(stage) {
    const [first, second] = [stage.client('Transaction 7', 'starts'), stage.client('Transaction 8', 'starts')];
    const keys = new VersionedKeys(stage);
    keys.showsPrimary = false;
    await keys.add('alice', 30, 6n);
    stage.given(AMOUNT);
    stage.begin();

    const [read7, read8] = [Number(await keys.get(first, 'alice', 7n)), Number(await keys.get(second, 'alice', 8n))];
    [first.knows, second.knows] = [`read ${read7}, as of 7`, `read ${read8}, as of 8`];
    stage.step('Two transactions each want to take 10 from Alice, and both read that she has 30.', {
      show: ['alice is'],
    });

    await keys.prewrite(first, { key: 'alice', value: read7 - AMOUNT, start: 7n });
    first.knows = 'holds the lock';
    stage.step('Transaction 7 prewrites: it locks `alice` and stores the new value 20, which nobody can read yet.');

    const prewrite = { key: 'alice', value: read8 - AMOUNT, start: 8n };
    stage.check((await keys.prewrite(second, prewrite))?.locked !== undefined, 'the prewrite meets the lock');
    second.knows = 'waits';
    stage.step('Transaction 8’s prewrite meets that lock and is refused, so its client waits.', {
      blame: ['alice: transaction 7'],
    });

    await keys.commit(first, 'alice', 7n, 9n);
    first.knows = { text: 'committed at 9', is: 'safe' };
    stage.step('Transaction 7 commits at 9, which removes its lock and makes 20 the newest version.');

    let verify = (_: string): void => undefined;
    const onItsWay = (): void => {
      second.knows = `read ${read8}, as of 8`;
      stage.step('The lock is gone, so transaction 8 sends its prewrite again.');
      verify = stage.ask('Nobody holds a lock now. Should the store accept this prewrite?', [
        {
          text: 'Accept it',
          reply: 'Transaction 8 computed its 20 from the old 30, so accepting it would lose the first payment.',
        },
        {
          text: 'Refuse it',
          reply: 'Transaction 8 computed its 20 from the old 30, so Alice would pay twice and still have 20.',
          isRight: true,
        },
      ]);
    };
    const error = await keys.prewrite(second, { ...prewrite, onItsWay });
    verify(error?.conflict === undefined ? 'Accept it' : 'Refuse it');
    second.knows = { text: 'must start again', is: 'bad' };
    stage.step('The store refuses, because the version at 9 is newer than what transaction 8 has read.', {
      blame: ['alice: 20, committed at 9'],
    });

    const read11 = Number(await keys.get(second, 'alice', 11n));
    await keys.prewrite(second, { key: 'alice', value: read11 - AMOUNT, start: 11n });
    stage.check((await keys.commit(second, 'alice', 11n, 12n)) === undefined, 'the second attempt commits');
    second.title = 'Transaction 11';
    second.knows = { text: 'committed at 12', is: 'safe' };
    stage.step(
      'The client starts again as transaction 11, reads 20, prewrites 10 and commits, so both payments count.',
      {
        show: ['prewrite', 'commit at'],
      },
    );
  },
};
