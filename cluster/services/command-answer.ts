import type { EngineSnapshot } from '#kit/engine';
import type { RaftCmdResponse } from '#kit/wire/raft-command';

/**
 * A store's answer to a Raft command. If `response.header.error` is set, the command had no effect and never will.
 * Otherwise it took effect.
 */
export interface CommandAnswer {
  readonly response: RaftCmdResponse;
  /** The snapshot for a read. The receiver must close it. */
  readonly reader: EngineSnapshot | undefined;
}
