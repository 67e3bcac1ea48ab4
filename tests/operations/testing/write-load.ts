import type { KvClient } from '#cluster/client/kv-client';
import { ClusterClient } from '#server/connect/cluster-client';
import type { ClusterFile } from '#server/directory/cluster-record';
import { bytesOf } from '#kit/bytes';

/** The keys of all puts, grouped by the outcome of the put. Each key is put once, with the key itself as the value. */
export interface PutOutcomes {
  readonly acknowledged: Set<string>;
  /** The keys whose puts were refused, and so not applied. */
  readonly refused: Set<string>;
  /** The keys whose puts may or may not have been applied. */
  readonly unknown: Set<string>;
}

/** Clients in a closed loop that put new keys until they are stopped. */
export class WriteLoad {
  readonly outcomes: PutOutcomes = { acknowledged: new Set(), refused: new Set(), unknown: new Set() };
  private readonly client: ClusterClient;
  private readonly running: readonly Promise<void>[];
  private isStopped = false;
  private waiting: { readonly acknowledged: number; readonly reached: () => void } | undefined;

  constructor(cluster: ClusterFile, clients: number) {
    this.client = new ClusterClient(cluster);
    this.running = Array.from({ length: clients }, (_, client) => this.put(client));
  }

  /** Completes when `count` more puts have been acknowledged. */
  more(count: number): Promise<void> {
    return new Promise(
      (reached) => (this.waiting = { acknowledged: this.outcomes.acknowledged.size + count, reached }),
    );
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.running);
    this.client.close();
  }

  private async put(client: number): Promise<void> {
    const kv = kvClient(this.client);
    for (let i = 0; !this.isStopped; i++) {
      const key = `client ${client}, put ${i}`;
      const { kind } = await kv.put({ key: bytesOf(key), value: bytesOf(key) });
      this.outcomes[kind === 'answered' ? 'acknowledged' : kind].add(key);
      if (this.waiting !== undefined && this.outcomes.acknowledged.size >= this.waiting.acknowledged)
        this.waiting.reached();
    }
  }
}

/** The timeout of a put: long enough for an election on a busy machine. */
const TIMEOUT_MS = 60_000;

export function kvClient(client: ClusterClient): KvClient {
  return client.keys({ timeoutMs: TIMEOUT_MS });
}
