/**
 * What solutions of the first release use and what has another name or type today. The type check of such a solution
 * includes this file. An editor accepts these names in `labs/` if a file of its own, `labs/released.ts`, has the line
 * `import '#releases/09afe4b/types';`.
 */
import type { WriteOperation } from '#kit/engine';
import type { RaftConfig } from '#kit/raft/config';
import type { AppliedAdmin } from '#kit/store/store-peer';
import type { Entry } from '#kit/wire/raft';
import type { AdminResponse, RaftCmdRequest } from '#kit/wire/raft-command';

declare module '#kit/store/store-peer' {
  interface PeerRaft {
    discardThrough(index: number): void;
  }

  interface StorePeer {
    applyAdmin(entry: Entry, command: RaftCmdRequest, batch: WriteOperation[]): AppliedAdmin & AdminResponse;
  }
}

declare module '#kit/raft/config' {
  export function validated(config: RaftConfig): Required<RaftConfig>;
}
