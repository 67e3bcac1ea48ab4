import type { Peer } from '#cluster/store/peer';
import { putOf, splitOf } from '#cluster/store/testing/driven-cluster';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import type { RegionState } from '#harness/report/story/story';
import { commandOf, decodeCommand } from '#kit/store/command';
import { MessageType } from '#kit/wire/raft';
import type { Scene } from '#tools/figures/stage';
import { RegionStores } from '#tools/figures/systems/region-stores';

const DANGER =
  'Nothing orders two logs. If her put counted, stores 1 and 2 would end with her 1, ' +
  'while store 3 could apply it first, and end with Bob’s 2.';

export const scene: Scene = {
  title: 'A region splits while Alice’s put waits',
  freePlay: 'lab3b',
  async run(stage) {
    const whole = sampleRegion({ regionEpoch: { confVer: 1, version: 4 } });
    const [alice, bob] = [stage.client('Alice', 'knows version 4'), stage.client('Bob')];
    const stores = await RegionStores.start(stage, {
      stores: 3,
      config: { regions: [whole] },
      region: drawRegion,
    });
    const { cluster } = stores;
    const leader = await cluster.elect(1);
    await cluster.put(7, 'x', '0');
    await cluster.until(() => [1, 2, 3].every((id) => stores.data(id).length > 0));
    const splitIndex = leader.status().lastIndex + 1;
    /** Region 7 commits no entry after `index` while the responses to its appends wait in the network. */
    const commitUpTo = (index: number): Promise<void> => {
      stores.holds = ({ regionId, message }) =>
        regionId === 7 && message?.msgType === MessageType.MsgAppendResponse && message.index > index;
      return stores.release();
    };
    const valuesOfX = (): string => [1, 2, 3].map((id) => stores.data(id)[0]![1]).join('');
    await commitUpTo(splitIndex - 1);
    stage.begin();

    void cluster.store(1).execute(splitOf(whole, 'm', 8));
    await cluster.settle();
    stage.step(
      'Region 7 holds all keys and has version 4, a number that grows with each split; ' +
        'a split at `m` waits in its log, dashed until it is applied.',
    );

    const put = await stores.send(alice, 1, putOf(whole, 'x', '1'));
    alice.knows = 'sent with version 4';
    stage.step(
      'Alice’s put of `x` names the region’s version, which is still 4, so it joins the log behind the split, ' +
        'marked “v4”.',
      { show: ['Alice'] },
    );

    stores.cutOff.add(3);
    await commitUpTo(splitIndex);
    await cluster.until(() => cluster.leader(8) !== undefined && cluster.peer(2, 7)!.region.endKey.length > 0);
    const { region: right, self } = cluster.leader(8)!;
    stage.step('Store 3 is cut off, and stores 1 and 2 apply the split: `x` now belongs to the new region 8.', {
      show: [],
    });

    await stores.send(bob, self.storeId, putOf(right, 'x', '2'));
    await cluster.until(() => valuesOfX() === '220');
    bob.knows = { text: 'wrote x = 2', is: 'safe' };
    stage.step('Bob writes `x` in region 8, which has its own log and does not wait for region 7.', { show: ['Bob'] });
    const verify = stage.ask('Alice’s put is next in region 7’s log. Should it change `x`?', [
      { text: 'Yes', reply: DANGER },
      { text: 'No', reply: DANGER, isRight: true },
    ]);

    await commitUpTo(Infinity);
    await cluster.until(() => cluster.peer(2, 7)!.status().applied > splitIndex);
    verify(put.response?.header?.error?.epochNotMatch !== undefined && valuesOfX() === '220' ? 'No' : 'Yes');
    alice.knows = { text: 'version 4 is stale', is: 'bad' };
    stage.step(
      'Alice’s put names version 4, but the split has made it 5, ' +
        'so both stores can tell that the put is unsafe, and refuse it with the error `EpochNotMatch`.',
      {
        show: ['Alice'],
        blame: ['region 7: version 5', /Store [12], region 7: x=1/],
      },
    );

    stores.cutOff.clear();
    await cluster.until(() => valuesOfX() === '222');
    stage.step('Store 3 returns, applies the split, and refuses Alice’s put too, so all copies agree.', { show: [] });

    await stores.send(alice, self.storeId, putOf(right, 'x', '1'));
    await cluster.until(() => valuesOfX() === '111');
    alice.knows = { text: 'wrote x = 1', is: 'safe' };
    stage.step('Alice tries again in region 8, whose one log makes every store apply her put after Bob’s.', {
      show: ['Alice'],
    });
  },
};

/** Each put shows the version that it names. Leaders, and the put that prepares `x`, are not part of the story. */
function drawRegion(region: RegionState, peer: Peer): RegionState {
  const commands = peer.inspect().log.entries.filter(({ data }) => data.length > 0);
  const log = region.log!.map((cell, i) => {
    const { header, adminRequest } = decodeCommand(commandOf(commands[i]!));
    return adminRequest ? cell : { ...cell, text: `${cell.text} v${header!.regionEpoch!.version}` };
  });
  const facts = region.facts.filter(({ text }) => text !== 'leader');
  return { ...region, facts, log: log.filter(({ text }) => !text.startsWith('x=0')) };
}
