import type { EngineSnapshot } from '#kit/engine';
import type { RaftCmdResponse } from '#kit/wire/raft-command';

/** Receives the result of a command. Exactly one of the two methods is called, once. */
export interface Callback {
  /**
   * Answers the command. If the header of `response` has no error, the command took effect. If it has one, the command
   * did not take effect and never will, so a client can safely retry. `success` and `refusal` of `#kit/store/command`
   * create the responses.
   * @param reader the snapshot for a read; the receiver must close it
   */
  answer(response: RaftCmdResponse, reader?: EngineSnapshot): void;

  /** Reports that this store does not know, and never will, whether the command took effect. */
  outcomeUnknown(): void;
}
