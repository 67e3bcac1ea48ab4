/**
 * Goal: later labs and the given code rely only on what a page requires, not on how the reference does it. Method: run
 * a sample of the nightly grades of variations (correct solutions that differ from the reference), and run the given
 * Raft host with each variation of lab5b.
 */
import type { RaftNode } from '#cluster/raft-node';
import { PROJECT_ROOT } from '#grader/root';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { LABS, PART_FOLDERS } from '#kit/parts';
import { makeMessage } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { ConfChangeTransition, ConfChangeType, type Message, MessageType } from '#kit/wire/raft';

import {
  DESIGNS,
  QUICK_ASSERTIONS,
  TRUE_ASSERTIONS,
  VARIATIONS,
  combinations,
  isScripted,
  variationsNamed,
  withVariations,
} from './variations';
import { WarmGrader } from './warm-grader';

const grader = new WarmGrader();

test('a solution with a variation of each part passes the tests that use all its parts together', async () => {
  const isGraded = (id: string): boolean => id.endsWith('/everything');
  expect(await grader.failuresOf(combinations()[0]!, { parts: LABS, isGraded, seedsMax: 2 })).toEqual([]);
});

for (const design of DESIGNS) {
  test(`the design ${design.id} passes the first seed of each test of its part`, async () => {
    expect(await grader.failuresOf([design], { parts: [design.folder], seedsMax: 1 })).toEqual([]);
  });
}

test('a solution with the smallest readies allowed passes the scripted tests of Raft at all sizes', async () => {
  const grade = { parts: ['lab2ac', 'lab2c', 'lab3a', 'lab5a', 'lab5b', 'lab5c'], isGraded: isScripted };
  expect(await grader.failuresOf(variationsNamed('lab2a/smallest-readies'), grade)).toEqual([]);
});

test.each([...QUICK_ASSERTIONS.labs, 'lab5', 'lab6'])(
  'true assertions hold in the remaining runs of %s',
  async (lab) => {
    const seedsSkipped = QUICK_ASSERTIONS.labs.includes(lab) ? QUICK_ASSERTIONS.seeds : 0;
    const grade = { parts: [lab], isGraded: isScripted, seedsSkipped };
    expect(await grader.failuresOf(TRUE_ASSERTIONS, grade)).toEqual([]);
  },
);

describe('a solution with caches and true assertions in the variables of its modules', () => {
  const variations = variationsNamed(...PART_FOLDERS.map((folder) => `${folder}/module-state`));

  test.each(LABS)('passes every scripted test of %s', async (lab) => {
    expect(await grader.failuresOf(variations, { parts: [lab], isGraded: isScripted, seedsMax: 1 })).toEqual([]);
  });

  test('sees a new epoch of a region after each move', async () => {
    const grade = { parts: ['lab3c'], isGraded: (id: string) => id === 'lab3c/no-back-and-forth' };
    expect(await grader.failuresOf(variations, grade)).toEqual([]);
  });

  test('passes an exploration of Raft, and that of transactions', async () => {
    const isGraded = (id: string): boolean => ['lab5a/explored-pre-votes', 'lab4c/explored'].includes(id);
    expect(await grader.failuresOf(variations, { parts: LABS, isGraded })).toEqual([]);
  });
});

test('a store that commits a change of peers and applies it in one event keeps its points in lab3b', async () => {
  const grade = { parts: ['lab3b'], isGraded: (id: string) => id === 'lab3b/moving-peers' };
  expect(await grader.failuresOf(variationsNamed('lab2b/commit-index-with-effects'), grade)).toEqual([]);
});

test.each([
  ['compacts the log before it acknowledges an append', 'lab2c/short-logs', 5],
  ['makes its own removal durable before it answers', 'lab3b/moving-peers', 9],
])('a store with one write per round keeps its points if it %s', async (_, id, seed) => {
  const grade = { parts: [id.split('/')[0]!], seed, isGraded: (other: string) => other === id };
  expect(await grader.failuresOf(variationsNamed('lab2b/one-write-a-round'), grade)).toEqual([]);
});

test('a follower may acknowledge the entry that removes it after it has written its tombstone', async () => {
  const grade = { parts: ['lab3b'], seed: 1_000_004, isGraded: (id: string) => id === 'lab3b/moving-peers' };
  expect(await grader.failuresOf(variationsNamed('lab2a/eager-commit', 'lab2b/one-write-a-round'), grade)).toEqual([]);
});

test('a prewrite that changes its request keeps its points in the exploration of transactions', async () => {
  const grade = { parts: ['lab4c'], isGraded: (id: string) => id === 'lab4c/explored' };
  expect(await grader.failuresOf(variationsNamed('lab4b/prewrite-consumes-mutations'), grade)).toEqual([]);
});

test('a Raft that applies only stable entries keeps its points in a scripted compaction of the log', async () => {
  const grade = { parts: ['lab2c'], isGraded: (id: string) => id === 'lab2c/snapshot-when-log-is-gone' };
  expect(await grader.failuresOf(variationsNamed('lab2a/stable-entries-only'), grade)).toEqual([]);
});

test('a leader announcing each new commit index at once causes no message storm in a joint configuration', async () => {
  const grade = { parts: ['lab5c'], isGraded: (id: string) => id === 'lab5c/leaving-leader' };
  expect(await grader.failuresOf(variationsNamed('lab2a/eager-commit'), grade)).toEqual([]);
});

describe.each(VARIATIONS.filter(({ folder }) => folder === 'lab5b'))('with joint consensus and $id', (variation) => {
  /** Node 1 leads the voters 1, 2 and 3, and the learners 4 and 5. */
  function leader(): Promise<RaftNode> {
    return withVariations([variation], (folders) => {
      const loader = new ModuleLoader({
        root: PROJECT_ROOT,
        parts: new Map(Object.entries(folders)),
        requireShared: require,
      });
      const { RaftNode } = loader
        .instance({ forbidden: () => undefined, output: () => undefined })
        .load('#cluster/raft-node');
      const features = { changesMembers: true, jointConsensus: true, readsWithoutLog: true };
      const node = new RaftNode(
        { id: 1, members: [1, 2, 3], electionTicks: 10, heartbeatTicks: 1, random: () => 0, ...features },
        new MemoryRaftStorage(),
      );
      node.campaign();
      answer(node, MessageType.MsgRequestVoteResponse, 2);
      settle(node);
      answer(node, MessageType.MsgAppendResponse, 2, { index: 1 });
      settle(node);
      for (const nodeId of [4, 5]) {
        const changes = [{ changeType: ConfChangeType.AddLearnerNode, nodeId }];
        node.applyConfChangeV2({ transition: ConfChangeTransition.Auto, changes, context: EMPTY_BYTES });
      }
      return node;
    });
  }

  function answer(node: RaftNode, type: MessageType, from: number, fields: Partial<Message> = {}): void {
    node.step(makeMessage(type, 1, { from, term: node.status().term, ...fields }));
  }

  function settle(node: RaftNode): Message[] {
    const sent: Message[] = [];
    while (node.hasReady()) {
      const ready = node.ready();
      sent.push(...ready.messages);
      node.advance(ready);
    }
    return sent;
  }

  /** Whether a new read is answered if only these members respond to its heartbeats. */
  function isConfirmedBy(node: RaftNode, name: string, members: readonly number[]): boolean {
    node.readIndex(bytesOf(name));
    const { context } = settle(node).findLast(({ msgType }) => msgType === MessageType.MsgHeartbeat)!;
    for (const from of members) answer(node, MessageType.MsgHeartbeatResponse, from, { context });
    node.tick();
    return node.takeReadable().length > 0;
  }

  test('the answers of one round do not confirm the next one', async () => {
    const node = await leader();
    expect([isConfirmedBy(node, 'a', [2]), isConfirmedBy(node, 'b', [])]).toEqual([true, false]);
  });

  test('a leader that demotes itself drops its pending reads', async () => {
    const node = await leader();
    node.readIndex(bytesOf('a'));
    const changes = [{ changeType: ConfChangeType.AddLearnerNode, nodeId: 1 }];
    node.applyConfChangeV2({ transition: ConfChangeTransition.Auto, changes, context: EMPTY_BYTES });
    expect(node.inspect()).toMatchObject({ role: 'follower', reads: { waiting: [], confirming: [] } });
  });

  test('the answers of learners confirm no read', async () => {
    expect(isConfirmedBy(await leader(), 'a', [4, 5])).toBe(false);
  });
});
