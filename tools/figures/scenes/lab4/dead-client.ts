import { bytesOf } from '#kit/bytes';
import { composeTimestamp } from '#kit/timestamp';
import { Action, type CheckTxnStatusResponse } from '#kit/wire/kvrpc';
import type { Client, Scene, Stage } from '#tools/figures/stage';
import { VersionedKeys } from '#tools/figures/systems/versioned-keys';

const AMOUNT = 9;
const START = 20n;
const COMMIT = 25n;
const READ = 26n;
const TTL_MS = 3000;

export const scene: Scene = {
  title: 'A client dies in the middle of a transfer',
  freePlay: 'lab4c',
  async run(stage) {
    let isDead = false;
    const payer = stage.client('Transaction 20', 'starts', () => ({ isOff: isDead, standing: isDead ? 'dead' : '' }));
    const reader = stage.client('Reader');
    const keys = await openAccounts(stage);
    stage.begin();

    await prewrite(keys, payer);
    payer.knows = `moves ${AMOUNT} to Bob`;
    stage.step(
      'Transaction 20 moves 9 from Alice to Bob, so it “prewrites” both keys: it locks them, ' +
        'and stores the new balances.',
      {
        show: ['prewrite'],
      },
    );

    await keys.commit(payer, 'alice', START, COMMIT);
    isDead = true;
    payer.knows = 'sends nothing more';
    stage.step(
      'Its client commits one chosen key first, the “primary key” `alice`, at timestamp 25, ' +
        'and dies before it gets to `bob`.',
      {
        show: ['commit at'],
        fault: 'client dies',
      },
    );

    stage.check((await keys.get(reader, 'bob', READ)) === undefined, 'the reader meets the lock');
    reader.knows = 'cannot read bob';
    stage.step('A reader asks for `bob`, and meets a lock whose owner will never return.');
    const verify = stage.ask('What should the reader do with Bob’s uncommitted balance of 14?', [
      { text: 'Commit it', reply: 'Alice’s payment is already visible, so Bob has to receive it.', isRight: true },
      {
        text: 'Throw it away',
        reply: 'Alice’s payment is already visible, so without Bob’s 14 the 9 that she paid would vanish.',
      },
    ]);

    const { commitVersion } = await checkStatus(stage, keys, READ);
    reader.knows = 'transfer committed';
    stage.step('The lock names `alice` as the primary key, and there the reader finds that the transfer committed.');

    await resolve(stage, keys, commitVersion);
    const bob = await keys.get(reader, 'bob', READ);
    verify(bob === '14' ? 'Commit it' : 'Throw it away');
    reader.knows = { text: `Bob has ${bob}`, is: 'safe' };
    stage.step('The reader commits `bob` at the same timestamp 25, and can read the new balance.', {
      show: ['Reader → bob: commit', 'bob is'],
    });

    const again = await openAccounts(stage);
    await prewrite(again, payer);
    stage.check((await checkStatus(stage, again, READ)).lockTtl === TTL_MS, 'the lock has not expired');
    reader.knows = 'waits';
    stage.step(
      'Back to step 1: if the client dies there instead, the reader finds `alice` still locked, ' +
        'and waits for that lock to expire.',
      { after: 1, show: ['did 20 commit', 'still locked'], blame: ['alice: transaction 20'], fault: 'client dies' },
    );

    const expired = await checkStatus(stage, again, composeTimestamp({ physicalMs: TTL_MS + 1, logical: 0 }));
    stage.check(expired.action === Action.TTLExpireRollback, 'the status check rolls back the primary key');
    await resolve(stage, again, expired.commitVersion);
    reader.knows = { text: `Bob has ${await again.get(reader, 'bob', READ)}`, is: 'safe' };
    stage.step(
      'The lock expires, so the reader rolls back `alice` and then `bob`: each gets a rollback mark, ' +
        'and no money moves.',
      {
        show: ['rolled back', 'Reader → bob: roll back'],
      },
    );
  },
};

async function openAccounts(stage: Stage): Promise<VersionedKeys> {
  const keys = new VersionedKeys(stage);
  await keys.add('alice', 30, 6n);
  await keys.add('bob', 5, 6n);
  return keys;
}

async function prewrite(keys: VersionedKeys, payer: Client): Promise<void> {
  for (const [key, value] of Object.entries({ alice: 30 - AMOUNT, bob: 5 + AMOUNT }))
    await keys.prewrite(payer, { key, value, start: START, primary: 'alice', ttlMs: TTL_MS });
}

async function checkStatus(stage: Stage, keys: VersionedKeys, currentTs: bigint): Promise<CheckTxnStatusResponse> {
  stage.message('Reader', 'alice', `did ${START} commit?`);
  const status = await keys.call('alice', 'kvCheckTxnStatus', {
    primaryKey: bytesOf('alice'),
    lockTs: START,
    currentTs,
  });
  const { lockTtl, commitVersion } = status;
  const outcome = commitVersion === 0n ? 'expired: rolled back' : `committed at ${commitVersion}`;
  stage.message('alice', 'Reader', lockTtl > 0 ? 'still locked' : outcome, lockTtl > 0 ? undefined : 'ok');
  return status;
}

async function resolve(stage: Stage, keys: VersionedKeys, commitVersion: bigint): Promise<void> {
  stage.message('Reader', 'bob', commitVersion === 0n ? 'roll back' : `commit at ${commitVersion}`);
  await keys.call('bob', 'kvResolveLock', { startVersion: START, commitVersion });
}
