/**
 * A host that waits for its disk takes no messages, so the queue of its node can be long. No rule depends on that. The
 * drivers therefore give a node each input behind many old messages, which the test never sees.
 */
import type { RaftNode } from '#cluster/raft-node';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { padded } from '#grader/parts/scenarios/padded-tests';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import type { RaftNodeClass } from '#harness/scenario/raft/raft-driver';
import type { Setting } from '#harness/scenario/settings';
import type { RaftState } from '#kit/raft/state';
import type { Message } from '#kit/wire/raft';

import { vote } from './fake-messages';

const QUEUED_MESSAGES: Setting<number> = {
  ...PADDING,
  name: 'queuedMessages',
  meaning: 'The number of old messages that wait in `state.messages` while a node handles an input.',
  values: [4_400],
};

/** The old messages reject the vote requests of this node, which is not a member of any group. */
const REMOVED_NODE = 999;

/** A queue with more messages of the test's own is long enough, and would be copied for each input. */
const OWN_MESSAGES_MAX = 1_000;

const INPUTS = [
  'tick',
  'campaign',
  'step',
  'propose',
  'proposeConfChange',
  'proposeConfChangeV2',
  'applyConfChange',
  'applyConfChangeV2',
  'transferLeader',
  'readIndex',
] as const;

/** Lists the settings of the padding in each scripted test that has several seeds. */
export function withRaftPadding(tests: readonly GradedTest[]): readonly GradedTest[] {
  return tests.map((test) => {
    const isScripted = test.kind === 'simulated' && test.method === 'scripted' && test.seeds > 1;
    return isScripted ? padded(test, [PADDING, QUEUED_MESSAGES]) : test;
  });
}

/** The class of a node that has the run's old messages in its queue during each input. */
export function withLongQueue(context: ScenarioContext, Node: RaftNodeClass): RaftNodeClass {
  const amount = context.setting(QUEUED_MESSAGES);
  if (amount === 0) return Node;
  const queue = new LongQueue(context.inputs.size('queued messages', amount));
  if (!busyClasses.has(Node)) busyClasses.set(Node, busyClass(Node));
  return new Proxy(busyClasses.get(Node)!, {
    construct(Busy, parameters: ConstructorParameters<RaftNodeClass>) {
      const node = new Busy(...parameters);
      queues.set(node, queue);
      return node;
    },
  });
}

/** With a subclass for each node, V8 could not optimize the methods of a node for the rest of the grade. */
const busyClasses = new WeakMap<RaftNodeClass, RaftNodeClass>();
const queues = new WeakMap<RaftNode, LongQueue>();

function busyClass(Node: RaftNodeClass): RaftNodeClass {
  class BusyNode extends Node {}
  for (const name of INPUTS) {
    const input = Node.prototype[name];
    Object.defineProperty(BusyNode.prototype, name, {
      value(this: RaftNode, ...parameters: unknown[]): unknown {
        return queues.get(this)!.during(this.inspect(), () => Reflect.apply(input, this, parameters));
      },
    });
  }
  return BusyNode;
}

/** The nodes that get their inputs without the old messages at the moment. */
const unqueued = new WeakSet<RaftState>();

/** Runs thousands of equal inputs without the old messages, because a solution may search its queue at each input. */
export function withoutLongQueue(node: RaftNode, inputs: () => void): void {
  unqueued.add(node.inspect());
  try {
    inputs();
  } finally {
    unqueued.delete(node.inspect());
  }
}

class LongQueue {
  /** All inputs use the same array, so that their time does not depend on its length. */
  private messages: Message[] | undefined;

  constructor(private readonly length: number) {}

  during(state: RaftState, input: () => unknown): unknown {
    const { length } = this;
    // A node in term 0 has never sent a message.
    if (state.term === 0 || state.messages.length > OWN_MESSAGES_MAX || unqueued.has(state)) return input();
    const old = this.messages?.[0] ?? vote({ from: state.config.id, to: REMOVED_NODE, term: state.term }, true);
    this.messages ??= new Array<Message>(length).fill(old);
    this.messages.push(...state.messages);
    state.messages = this.messages;
    try {
      const result = input();
      // The host relies on this: it fills in `from` and `term` only behind the earlier length of the queue.
      check(
        state.messages[length - 1] === old,
        'messages',
        () =>
          `Node ${state.config.id} handled an input while ${length} messages waited to be sent. ` +
          'Expected that they stay at the start of `state.messages`, found that some are missing or have moved. ' +
          'Only add messages at the end, because the host finds the new ones by their position.',
      );
      return result;
    } finally {
      state.messages = state.messages.slice(length);
      this.messages.length = length;
    }
  }
}
