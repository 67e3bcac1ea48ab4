export type Operation = { method: 'get'; key: string } | { method: 'put' | 'append'; key: string; value: string };

/** A clerk numbers its operations. Each retry has the same `sequence`. */
export type Request = { type: 'request'; clerk: string; sequence: number } & Operation;

export interface Result {
  status: 'ok' | 'not leader' | 'wrong group';
  value?: string;
}

export interface ShardData {
  values: Record<string, string>;
  /** The sequence number of each clerk's last write to this shard. */
  sessions: Record<string, number>;
}

/** The old owner sends the shard that it has lost in this configuration. */
export type Handover = { type: 'handover'; configuration: number; shard: number } & ShardData;

/** The new owner has committed the handover, so the old owner can delete the shard. */
export type Receipt = { type: 'receipt'; configuration: number; shard: number };

export type Message = Request | ({ type: 'reply'; sequence: number } & Result) | Handover | Receipt;
