import type { EngineSnapshot } from '#kit/engine';
import type { RaftCmdResponse } from '#kit/wire/raft-command';

/** The answer to a command that took effect, or, with `header.error`, did not and never will. */
export interface CommandAnswer {
  readonly response: RaftCmdResponse;
  /** The snapshot for a read. The receiver must close it. */
  readonly reader: EngineSnapshot | undefined;
}
