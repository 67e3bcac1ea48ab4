import { cover } from '#cluster/coverage';
import { TypeKVError } from '#kit/errors';
import { CmdType, type RaftCmdRequest, type RaftRequestHeader } from '#kit/wire/raft-command';

import type { CommandAnswer } from '#cluster/services/command-answer';

/** A write of this size costs much more than its entry in the log. In bytes of keys and values. */
const SMALL_BYTES = 4 * 1024;

/** The bytes of keys and values, and the writes, of one entry. */
const JOINED_BYTES_MAX = 64 * 1024;
const JOINED_WRITES_MAX = 256;

interface Write {
  readonly command: RaftCmdRequest;
  readonly answer: (answer: CommandAnswer) => void;
  readonly fail: (error: unknown) => void;
}

/** Writes with equal headers. */
interface Group {
  readonly writes: Write[];
  bytes: number;
}

/**
 * Makes one command, and so one entry in the log, of small writes to a region that arrive together. Every replica needs
 * most of its time for the entries, however little they write.
 */
export class JoinedWrites {
  private groups: Group[] = [];
  /** The last group of each region, by the region's id. */
  private readonly last = new Map<number, Group>();

  /** @param execute begins before it returns. See `Store.execute` */
  constructor(private readonly execute: (command: RaftCmdRequest) => Promise<CommandAnswer>) {}

  /** The write waits for `start`, if it can be joined with others. @param bytes the size of its keys and values */
  run(command: RaftCmdRequest, bytes: number): Promise<CommandAnswer> {
    if (bytes > SMALL_BYTES || !isWrite(command)) return this.execute(command);
    return new Promise((answer, fail) => {
      const group = this.groupFor(command.header!, bytes);
      group.writes.push({ command, answer, fail });
      group.bytes += bytes;
    });
  }

  private groupFor(header: RaftRequestHeader, bytes: number): Group {
    const last = this.last.get(header.regionId);
    const hasRoom =
      last !== undefined && last.writes.length < JOINED_WRITES_MAX && last.bytes + bytes <= JOINED_BYTES_MAX;
    if (hasRoom && isSame(last.writes[0]!.command.header!, header)) return last;
    const group: Group = { writes: [], bytes: 0 };
    this.groups.push(group);
    this.last.set(header.regionId, group);
    return group;
  }

  /** Executes the writes that wait. */
  start(): void {
    if (this.groups.length === 0) return;
    const { groups } = this;
    this.groups = [];
    this.last.clear();
    for (const { writes } of groups) void this.executeAll(writes);
  }

  private async executeAll(writes: readonly Write[]): Promise<void> {
    if (writes.length > 1 && (await this.executeJoined(writes))) return;
    if (writes.length > 1) cover('a batch of writes was refused, and its writes were repeated one by one');
    for (const { command, answer, fail } of writes) this.execute(command).then(answer, fail);
  }

  /**
   * @returns whether the writes are answered. Otherwise none of them has taken effect: at least one is refused, and
   *   perhaps only that one
   */
  private async executeJoined(writes: readonly Write[]): Promise<boolean> {
    const { header } = writes[0]!.command;
    try {
      const { response } = await this.execute({ header, requests: writes.flatMap(({ command }) => command.requests) });
      if (response.header?.error !== undefined) return false;
      cover('writes were batched into one entry');
      let from = 0;
      for (const { command, answer } of writes) {
        const responses = response.responses.slice(from, (from += command.requests.length));
        answer({ response: { header: response.header, responses }, reader: undefined });
      }
    } catch (error) {
      if (error instanceof TypeKVError) return false;
      for (const { fail } of writes) fail(error);
    }
    return true;
  }
}

function isWrite({ header, requests, adminRequest }: RaftCmdRequest): boolean {
  if (header === undefined || adminRequest !== undefined || requests.length === 0) return false;
  return requests.every(({ cmdType }) => cmdType === CmdType.Put || cmdType === CmdType.Delete);
}

/**
 * Whether a store treats commands with these headers in the same way. Writes do not depend on the members
 * (`checkEpoch`).
 */
function isSame(one: RaftRequestHeader, other: RaftRequestHeader): boolean {
  return (
    one.term === other.term &&
    one.regionEpoch?.version === other.regionEpoch?.version &&
    one.peer?.id === other.peer?.id &&
    one.peer?.storeId === other.peer?.storeId
  );
}
