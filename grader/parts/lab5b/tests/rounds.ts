import { gradedTest } from '#grader/catalogue/define-test';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';

import { ReadGroup } from './read-group';

const PROPERTY = 'confirmed reads';

export const rounds = gradedTest('lab5b', 'read-after-round', {
  title: 'A leader answers a read after a majority has answered its heartbeats, and adds nothing to the log',
  points: 8,
  references: thesis('section 6.4'),
  docsAnchor: 'rounds',
  async run(context) {
    for (const part of [majorities, alone, commitIndex, appliedFirst]) await context.part(part);
  },
});

async function majorities(context: ScenarioContext): Promise<void> {
  for (const size of [2, 3, 4, 5]) {
    const group = await ReadGroup.led(context, { size });
    const { lastIndex } = group.status(1);
    group.read(1, 'a');
    const responses = group.answerHeartbeats();
    const needed = Math.floor(size / 2);
    for (const [i, response] of responses.slice(0, needed).entries()) {
      group.expectWaiting(
        ['a'],
        PROPERTY,
        `Node 1 leads ${size} members, and ${i} of the others have answered its heartbeats since the read began`,
      );
      group.step(1, response);
    }
    const what =
      `Node 1 leads ${size} members, and ${needed} of the others have answered its heartbeats since ` +
      'the read began';
    group.expectAnswered(['a'], PROPERTY, what);
    const added = group.status(1).lastIndex - lastIndex;
    check(
      added === 0,
      PROPERTY,
      () => `${what}. Expected that the read adds no entry to the log, found ${added} more.`,
    );
  }
}

async function alone(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 1 });
  group.read(1, 'a');
  group.expectAnswered(['a'], PROPERTY, 'Node 1 is the only member of its group');
}

/** A read need not wait for an entry that is not committed when it begins. */
async function commitIndex(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppend;
  group.propose(1, bytesOf('not committed'));
  group.read(1, 'a');
  await group.settle();
  group.expectAnswered(
    ['a'],
    PROPERTY,
    'Node 1 has proposed an entry that no other node has, and then a majority has answered its heartbeats',
  );
}

async function appliedFirst(context: ScenarioContext): Promise<void> {
  const group = await ReadGroup.led(context, { size: 3 });
  const { index } = group.propose(1, bytesOf('committed'));
  for (let left = group.inFlight.length; left > 0; left--) group.deliver();
  group.slow.add(1);
  await group.settle();
  group.readAmongOthers(1, 'a', { largest: MANY });
  await group.settle();
  const what = `Node 1 has committed entry ${index}, and its disk is slow`;
  group.expectWaiting(
    ['a'],
    PROPERTY,
    `${what}, so that it has not applied the entry. A majority has answered its heartbeats`,
  );
  group.slow.delete(1);
  group.tick(1);
  group.expectSees('a', index, PROPERTY, `${what}. Now it has applied the entry`);
}
