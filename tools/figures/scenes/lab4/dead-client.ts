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
    stage.step('Transaction 20 moves 9 from Alice to Bob, so it locks both keys and stores the new balances.', {
      show: ['prewrite'],
    });

    await keys.commit(payer, 'alice', START, COMMIT);
    isDead = true;
    stage.step('Its client commits the primary key `alice` at 25, and dies before it gets to `bob`.', {
      show: ['commit at'],
      fault: 'client dies',
    });

    stage.check((await keys.get(reader, 'bob', READ)) === undefined, 'the reader meets the lock');
    reader.knows = 'cannot read bob';
    stage.step('A reader asks for `bob`, and meets a lock whose owner will never return.');
    const verify = stage.ask('What should the reader do with Bob’s uncommitted balance of 14?', [
      { text: 'Commit it', reply: 'Alice’s payment is already visible, so Bob has to receive it.', isRight: true },
      { text: 'Throw it away', reply: 'Alice’s payment is already visible, so the 9 that she paid would vanish.' },
    ]);

    const { commitVersion } = await checkStatus(stage, keys, READ);
    reader.knows = `it committed at ${commitVersion}`;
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
    const expired = await checkStatus(stage, again, composeTimestamp({ physicalMs: TTL_MS + 1, logical: 0 }));
    stage.check(expired.action === Action.TTLExpireRollback, 'the status check rolls back the primary key');
    reader.knows = 'it is rolled back';
    stage.step(
      'Back to step 1: had the client died there, the reader would wait for the lock to expire, and roll back `alice`.',
      { after: 1, show: ['status', 'rolled back'] },
    );

    await resolve(stage, again, expired.commitVersion);
    reader.knows = { text: `Bob has ${await again.get(reader, 'bob', READ)}`, is: 'safe' };
    stage.step('Again `bob` follows the primary key, so this time no money moves at all.', {
      show: ['Reader → bob: roll back', 'bob is'],
    });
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
  stage.message('Reader', 'alice', `status of ${START}?`);
  const status = await keys.call('alice', 'kvCheckTxnStatus', {
    primaryKey: bytesOf('alice'),
    lockTs: START,
    currentTs,
  });
  stage.check(status.lockTtl === 0, 'the transaction has ended');
  const { commitVersion } = status;
  stage.message('alice', 'Reader', commitVersion === 0n ? 'rolled back' : `committed at ${commitVersion}`, 'ok');
  return status;
}

async function resolve(stage: Stage, keys: VersionedKeys, commitVersion: bigint): Promise<void> {
  stage.message('Reader', 'bob', commitVersion === 0n ? 'roll back' : `commit at ${commitVersion}`);
  await keys.call('bob', 'kvResolveLock', { startVersion: START, commitVersion });
}
