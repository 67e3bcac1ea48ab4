/** Lets the simulation see what crosses the boundary between Raft and a service, so that a story can tell it. */
import type { Node } from '#kit/node';

export type Crossing =
  /** `prefix` begins the types of Raft's messages, and its keys on the disk. */
  | { readonly call: 'start'; readonly group: string; readonly prefix: string }
  /** The role, the term or the known leader has changed. */
  | { readonly call: 'lead' | 'follow'; readonly term: number }
  /** The service has applied the command, or restored the snapshot. */
  | { readonly call: 'return' }
  /** `json` is the command, or the state in the snapshot. */
  | {
      readonly call: 'propose' | 'apply' | 'save' | 'restore';
      readonly index: number;
      readonly term: number;
      readonly json: string;
    };

/** The symbol is registered, because each incarnation loads its own instance of this module. */
export const RAFT_OBSERVER = Symbol.for('typekv: observer of Raft');

export interface ObservedNode extends Node {
  /** Missing if a solution has built a `Node` field by field. A story then shows Raft's messages. */
  readonly [RAFT_OBSERVER]?: (crossing: Crossing) => void;
}

export function observe(node: ObservedNode, crossing: Crossing): void {
  node[RAFT_OBSERVER]?.(crossing);
}
