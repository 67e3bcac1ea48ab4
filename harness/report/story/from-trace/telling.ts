import type { Evidence } from './evidence';
import type { Reaction } from './reactions';
import type { Subject } from './subject';

/** What a step needs to know about the rest of the story. */
export interface Telling extends Evidence {
  readonly subject: Subject;
  readonly all: readonly Reaction[];
  /** The reaction that has thrown the run's error, and so has not finished. */
  readonly thrower?: Reaction | undefined;
  /** Whether the report omits a part of the run, which may have more copies of a message or command. */
  readonly omitsEvents?: boolean;
  /** Whether it matters that a write is not synced. */
  readonly showsSync?: boolean;
  /** 1 leaves out the content of batches and of Raft's messages, and 2 that of all messages and calls. */
  readonly brevity?: number;
}

export interface Deed {
  readonly text: string;
  /** Its position in the run. */
  readonly index: number;
  /** Whether the step makes no sense without it. */
  readonly isNeeded?: boolean;
  /** Whether a reader who knows Raft can tell from it which message has caused it. */
  readonly impliesCause?: boolean;
}
