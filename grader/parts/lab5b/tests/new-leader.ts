import { gradedTest } from '#grader/catalogue/define-test';
import { HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING_MAX } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';

import { checkDrawnNewLeader } from './drawn-new-leader';
import { FEW_TICKS, ReadGroup } from './read-group';

const PROPERTY = 'reads of a new leader';

/**
 * Which nodes start a read, and in which order; node 2 is the new leader. Each node is also tested as the only reader,
 * because a read that correctly waits could hide a second read that fails to wait.
 */
const READERS: readonly (readonly number[])[] = [[2], [3], [2, 3], [3, 2]];

export const newLeader = gradedTest('lab5b', 'new-leader-waits', {
  title: 'A new leader answers no read, its own or that of a follower, before the first entry of its term is committed',
  points: 8,
  references: thesis('section 6.4'),
  docsAnchor: 'a-new-leader',
  async run(context) {
    for (const size of [3, 5])
      for (const readers of READERS) await context.part(() => waitsForFirstEntry(context, size, readers));
    await checkDrawnNewLeader(context, { hasLeases: false });
  },
});

/**
 * A new leader must not serve reads until it has committed an entry of its own term. Here node 1 has committed and
 * acknowledged an entry; node 2 has it, but does not know that it is committed.
 */
async function waitsForFirstEntry(context: ScenarioContext, size: number, readers: readonly number[]): Promise<void> {
  const group = await ReadGroup.led(context, { size });
  const { index } = group.propose(1, bytesOf('acknowledged'));
  for (let left = group.inFlight.length; left > 0; left--) group.deliver();
  group.isDropped = ({ from, msgType }) => from === 1 || msgType === MessageType.MsgAppend;
  await group.settle();
  await group.elect(2);
  await group.run(2 * HEARTBEAT_TICKS, [2]);
  // One case is enough for the padding, which takes time.
  const isPadded = size === 3 && readers === READERS.at(-1);
  const names = readers.map((id) => `of node ${id}`);
  for (const [i, id] of readers.entries()) {
    if (isPadded) group.readAmongOthers(id, names[i]!, { largest: id === 2 ? PADDING_MAX : MANY });
    else group.read(id, names[i]!);
    await group.settle();
  }
  if (isPadded) group.tickForLong(2, FEW_TICKS);
  await group.run(2 * HEARTBEAT_TICKS, [2]);
  const what =
    `Node 1 has committed entry ${index}. Node 2, the next leader of ${size} members, has the entry, and does not ` +
    'know that it is committed';
  group.expectWaiting(
    names,
    PROPERTY,
    `${what}. All members have answered its heartbeats, and it has committed no entry of its own term`,
    index,
  );
  group.isDropped = ({ from, to }) => from === 1 || to === 1;
  await group.run(2 * HEARTBEAT_TICKS, [2]);
  for (const name of names)
    group.expectSees(name, index, PROPERTY, `${what}. Then it has committed the first entry of its term`);
}
