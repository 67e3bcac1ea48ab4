import { ScriptedNode, type ScriptedNodeOptions, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import type { Position } from '#grader/parts/lab2a/tests/log-settings';
import { printPosition } from '#grader/parts/lab2a/tests/read-log';
import { equalValues } from '#harness/checkers/difference';
import { compareValues } from '#harness/checkers/compare';
import type { ScenarioContext } from '#harness/scenario/context';
import { describeInput } from '#harness/trace/describe-ready';
import type { Ready } from '#kit/raft/ready';
import { type Message, MessageType } from '#kit/wire/raft';
import type { Diagnosis } from '#harness/verdict/cause';
import type { DescribeSubject } from '#harness/verdict/subject';

import { type SnapshotFields, snapshotAt, snapshotMessage } from './compacted-log';
import { type Receipt, isHarmfulReceipt } from './snapshot-harm';

/**
 * A node that receives snapshots. Its readies are handled at once, but nothing of them is persisted: the tests only
 * read them.
 */
export class SnapshotNode extends ScriptedNode {
  /** `undefined` unless the last message was a snapshot. */
  private receipt: Receipt | undefined;

  static override async start(context: ScenarioContext, options: ScriptedNodeOptions): Promise<SnapshotNode> {
    return new SnapshotNode(await loadCode(context), options);
  }

  /** Node 2, the leader of `term`, sends a snapshot. */
  snapshot(term: number, fields: SnapshotFields): readonly Ready[] {
    const { vote, members, log, term: ownTerm } = this.node.inspect();
    const before = { term: ownTerm, vote, members: [...members], log: { ...log, entries: [...log.entries] } };
    const readies = this.receive(snapshotMessage(term, fields));
    const output = { messages: messagesOf(readies), installed: installedIndexes(readies).at(-1) };
    this.receipt = { snapshot: snapshotAt(fields).metadata!, before, after: this.node.inspect(), ...output };
    return readies;
  }

  /** Like `snapshot`, but fast enough for thousands of them. It checks only the commit index. */
  receiveMany(term: number, count: number, fields: (i: number) => SnapshotFields): void {
    this.receipt = undefined;
    for (let i = 0; i < count; i++) {
      const next = fields(i);
      this.node.step(snapshotMessage(term, next));
      this.node.advance(this.node.ready());
      const { committed } = this.node.inspect().log;
      this.check(
        committed === next.index,
        () => `Snapshot ${i + 1} in a row had the index ${next.index}. Expected that commit index, found ${committed}.`,
      );
    }
  }

  /** Says whether the node's handling of the last message has done harm, if that was a snapshot. */
  readonly harm = (): Diagnosis => (this.receipt === undefined ? {} : { unsafe: isHarmfulReceipt(this.receipt) });

  protected override check(isRight: boolean, message: () => string, about?: DescribeSubject): asserts isRight {
    super.check(isRight, message, () => ({ ...about?.(), ...this.harm() }));
  }

  receive(message: Message): readonly Ready[] {
    const event = `the message "${describeInput(message)}"`;
    this.receipt = undefined;
    this.node.step(message);
    return this.settleUnpersisted(event);
  }

  settleUnpersisted(event: string): readonly Ready[] {
    return this.settle((ready) => this.node.advance(ready), event);
  }

  /** The last compacted entry and the entries of the log, as `termAt` reports them. */
  private known(): Position[] {
    const { lastIndex } = this.status;
    const all = Array.from({ length: lastIndex + 1 }, (_, index) => ({ index, term: this.node.termAt(index)! }));
    return all.filter(({ term }) => term !== undefined);
  }

  /** Formats the index and term of each entry in the log, and of the last compacted entry: `11@2 12@2 after 10@2`. */
  log(): string {
    return printLog(this.known());
  }

  /** @param log the expected log in the notation of `log`. Its numbers are compared with those of the node */
  expectLog(log: string, what: string): void {
    const listed = [...log.matchAll(/(\d+)@(\d+)/g)].map(([, index, term]) => ({
      index: Number(index),
      term: Number(term),
    }));
    this.check(
      equalValues(this.known(), [listed.at(-1), ...listed.slice(0, -1)]),
      () => `${what}. Expected the log ${log}, found ${this.log()}.`,
      () => ({ comparison: compareValues(log, this.log(), 'log') }),
    );
  }

  /**
   * Checks that the node's last response to the leader acknowledges the log up to `index`, the node's commit index.
   * @param stale the index of a stale snapshot, which the response may name instead
   */
  expectResponse(readies: readonly Ready[], index: number, what: string, stale = index): void {
    const expected = `Expected a response to the leader that the log matches up to ${index}`;
    const response = messagesOf(readies).findLast(
      ({ msgType, to }) => msgType === MessageType.MsgAppendResponse && to === 2,
    );
    this.check(response !== undefined, () => `${what}. ${expected}, found no response.`);
    this.check(!response.reject, () => `${what}. ${expected}, found a rejection.`);
    this.check(
      [index, stale].includes(response.index),
      () => `${what}. ${expected}, found that it matches up to ${response.index}.`,
    );
  }
}

function printLog(known: readonly Position[]): string {
  const [before, ...kept] = known.map(printPosition);
  return `${kept.join(' ') || 'nothing'} after ${before}`;
}

export function messagesOf(readies: readonly Ready[]): readonly Message[] {
  return readies.flatMap(({ messages }) => messages);
}

/** The indexes of the snapshots that were handed out to be installed. */
export function installedIndexes(readies: readonly Ready[]): number[] {
  return readies.flatMap(({ snapshot }) => snapshot?.metadata?.index ?? []);
}

/** Formats `installedIndexes`: `20 25`, or `none`. */
export function installed(readies: readonly Ready[]): string {
  return installedIndexes(readies).join(' ') || 'none';
}
