import type { RaftNode } from '#cluster/raft-node';
import { MessagesUnchanged } from '#harness/checkers/raft/invariants/messages-unchanged';
import type { RaftDriver } from '#harness/scenario/raft/raft-driver';
import { RaftGroup, type RaftMember } from '#harness/scenario/raft/raft-group';
import type { Message } from '#kit/wire/raft';

export interface MessageInFlight {
  /** The message's number in the trace. Default: its position among all that the group has sent, from 1. */
  readonly number: number;
  readonly message: Message;
  /** Remembers the message's content at the time of sending, to check that the sender does not change it later. */
  readonly handedOut: MessagesUnchanged;
}

/**
 * A group in which nothing happens by itself: the caller ticks nodes, and delivers, drops and reorders messages. A
 * subclass says how the output of a node is handled.
 */
export abstract class ManualRaftGroup<Member extends RaftMember> extends RaftGroup<Member> {
  /** The messages in flight, oldest first. */
  inFlight: MessageInFlight[] = [];
  /** All messages that were ever sent, with their content at the time of sending. */
  readonly sent: Message[] = [];

  /** Runs an action of a node, and handles the output of the node. */
  act<Result>(id: number, action: (node: RaftNode) => Result): Result {
    const driver = this.driver(id);
    const result = action(driver.node);
    this.handleOutput(id, driver);
    return result;
  }

  protected abstract handleOutput(id: number, driver: RaftDriver): void;

  protected addInFlight(message: Message, number = this.sent.length + 1): MessageInFlight {
    const handedOut = new MessagesUnchanged([message]);
    this.sent.push(...handedOut.copies);
    const added = { number, message, handedOut };
    this.inFlight.push(added);
    return added;
  }

  /** Removes the chosen messages (default: all) from the network, and returns them, oldest first. */
  takeInFlight(isChosen: (message: Message) => boolean = () => true): readonly Message[] {
    const taken = this.inFlight.filter(({ message }) => isChosen(message));
    this.inFlight = this.inFlight.filter(({ message }) => !isChosen(message));
    for (const { message, handedOut } of taken) handedOut.check(message.from);
    return taken.map(({ message }) => message);
  }
}
