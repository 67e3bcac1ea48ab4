import type { Scene } from '#tools/figures/stage';
import { VersionedKeys } from '#tools/figures/systems/versioned-keys';

const AMOUNT = 20;

export const scene: Scene = {
  title: 'Alice pays Bob in the middle of an audit',
  freePlay: 'lab4c',
  async run(stage) {
    const [auditor, payer] = [stage.client('Auditor', 'starts at 7'), stage.client('Alice’s client')];
    const keys = new VersionedKeys(stage);
    keys.showsPrimary = false;
    await keys.add('alice', 30, 6n);
    await keys.add('bob', 5, 6n);
    stage.given(AMOUNT);
    stage.begin();

    const alice = Number(await keys.get(auditor, 'alice', 7n));
    auditor.knows = `started at 7, read ${alice}`;
    stage.step('An auditor starts at timestamp 7 to add up both accounts, and reads that Alice has 30.');

    for (const [key, change] of Object.entries({ alice: -AMOUNT, bob: AMOUNT })) {
      const value = Number(await keys.get(payer, key, 8n)) + change;
      await keys.prewrite(payer, { key, value, start: 8n, primary: 'alice' });
    }
    payer.knows = 'pays as transaction 8';
    stage.step(
      'Alice pays 20 to Bob, so her client “prewrites” both keys: it locks them, ' +
        'and stores the new balances beside the old ones.',
      {
        show: ['prewrite'],
      },
    );

    for (const key of ['alice', 'bob']) await keys.commit(payer, key, 8n, 9n);
    payer.knows = { text: 'committed at 9', is: 'safe' };
    stage.step('The payment commits, which means that it takes effect, at timestamp 9: each key has two versions.', {
      show: ['commit at'],
    });

    stage.message(auditor.name, 'bob', 'get bob at 7');
    stage.step('Only now does the auditor ask for Bob’s balance.');
    const verify = stage.ask('Which of Bob’s versions should the auditor get?', [
      {
        text: 'The old 5',
        reply: 'Bob’s 5 belongs to the same moment as the 30 that the auditor read for Alice.',
        isRight: true,
      },
      {
        text: 'The new 25',
        reply: 'Together with Alice’s old 30, Bob’s 25 would make the auditor count the payment twice.',
      },
    ]);

    const bob = Number(await keys.get(auditor, 'bob', 7n));
    verify(`The ${bob === 5 ? 'old' : 'new'} ${bob}`);
    auditor.knows = { text: `total: ${alice} + ${bob} = ${alice + bob}`, is: 'safe' };
    stage.step('The auditor reads as of its start at 7, so the store skips the version at 9, and the total is right.', {
      show: ['bob is'],
      blame: ['bob: 5, committed at 6'],
    });

    const later = [Number(await keys.get(auditor, 'alice', 10n)), Number(await keys.get(auditor, 'bob', 10n))] as const;
    auditor.title = 'Second auditor';
    auditor.knows = { text: `total: ${later.join(' + ')} = ${later[0] + later[1]}`, is: 'safe' };
    stage.step(
      'A second auditor, which starts at timestamp 10, sees the whole payment, and finds the same total of 35.',
      {
        show: [' is '],
        blame: [', committed at 9'],
      },
    );
  },
};
