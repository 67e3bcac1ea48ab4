import { headerOf } from '#cluster/store/testing/driven-cluster';
import { bytesOf, textOf } from '#kit/bytes';
import { readCommand } from '#kit/store/command';
import type { Scene } from '#tools/figures/stage';
import { OneRegion, REGION } from '#tools/figures/systems/one-region';

export const scene: Scene = {
  title: 'Bob writes, and then Alice reads',
  freePlay: 'lab2b',
  async run(stage) {
    const [alice, bob] = [stage.client('Alice'), stage.client('Bob')];
    const region = await OneRegion.start(stage);
    const { cluster } = region;
    /** Sends a read through the log of a store. Returns the value of `x`, or `undefined` if there is no answer. */
    const readThroughLog = async (storeId: number): Promise<string | undefined> => {
      const answer = cluster.store(storeId).execute(readCommand(headerOf(region.peer(storeId).region)));
      const reader = (await Promise.race([answer, cluster.settle()]))?.reader;
      const value = await reader?.get('default', bytesOf('x'));
      reader?.close();
      return value && textOf(value);
    };
    await cluster.elect(1);
    await cluster.put(REGION, 'x', '1');
    await region.heartbeat(1);
    stage.begin();

    region.stores.cutOff.add(1);
    await region.heartbeat(1);
    stage.step('Store 1 leads and `x` is 1, when the network cuts it off from the other stores, but not from Alice.');

    await cluster.elect(2);
    stage.message(bob.name, 'Store 2', 'put x=2');
    await cluster.put(REGION, 'x', '2');
    stage.message('Store 2', bob.name, 'done', 'ok');
    await region.heartbeat(2);
    bob.knows = { text: 'wrote x=2', is: 'safe' };
    stage.step(
      'Stores 2 and 3 elect store 2, which begins with an empty entry (a no-op), ' +
        'and then commits Bob’s put of `x=2` and acknowledges it.',
      {
        show: ['Bob'],
      },
    );

    stage.message(alice.name, 'Store 1', 'get x');
    alice.knows = 'waits';
    stage.step('Afterwards, Alice asks store 1 for `x`.');
    const verify = stage.ask('Store 1 has heard nothing of all this. How should it handle a get?', [
      { text: 'Read its own data', reply: 'Store 1’s data lack Bob’s put, which was acknowledged before Alice asked.' },
      {
        text: 'Check its role, then read',
        reply: 'Store 1’s role still says "leader", because no message has reached it.',
      },
      {
        text: 'Commit an entry, then read',
        reply: 'Store 1 cannot see that it was replaced, but a replaced leader cannot commit.',
        isRight: true,
      },
    ]);

    const [own] = region.data(1);
    stage.check(region.peer(1).status().role === 'leader' && own === 'x=1', 'store 1 leads, and has the old value');
    stage.message('Store 1', alice.name, own!, 'refused');
    alice.knows = { text: `reads ${own}`, is: 'bad' };
    stage.step('If store 1 trusts its role and reads its own data, Alice gets a value that Bob has already replaced.', {
      isBroken: true,
    });

    const ofOldLeader = await readThroughLog(1);
    alice.knows = 'waits';
    stage.step(
      'Back to step 3: if store 1 adds the entry `read` to its log instead, the copies are lost, ' +
        'so it cannot commit the entry, and gives no answer.',
      {
        after: 3,
      },
    );

    stage.message(alice.name, 'Store 2', 'get x');
    const ofNewLeader = await readThroughLog(2);
    await region.heartbeat(2);
    verify(ofOldLeader === undefined && ofNewLeader === '2' ? 'Commit an entry, then read' : 'Read its own data');
    stage.message('Store 2', alice.name, `x=${ofNewLeader}`, 'ok');
    alice.knows = { text: `reads x=${ofNewLeader}`, is: 'safe' };
    stage.step('Alice gives up waiting and asks store 2, which commits her read and returns Bob’s value.', {
      show: ['Alice'],
    });
  },
};
