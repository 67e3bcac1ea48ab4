import type { CallResult } from '#cluster/client/store-connection';
import type { WorkloadClient } from '#grader/parts/scenarios/store/client-workload';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ReplicatorGroup } from '#harness/scenario/replicator/replicator-group';
import type { ExecuteRequest } from '#harness/scenario/replicator/replicator-store';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { equalBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { CmdType, type Request } from '#kit/wire/raft-command';
import { type RawRequest, printRawRequest, rawRequestFacts } from '#harness/trace/print-request';

/** The client's timeout for one store, and its backoff when no leader is known, in virtual milliseconds. */
const TRY_MS = 1_000;
const RETRY_MS = 20;

const READ: Request = { cmdType: CmdType.Snap, snap: {} };

/** A client of a `ReplicatorGroup`. It finds the leader, and retries rejected commands. */
export class ReplicatorClient implements WorkloadClient {
  private readonly client: SimulatedClient;
  /** The index of the store to try next. */
  private next = 0;

  /** @param tryMs after this time the outcome of a command is unknown. Default: 1,000 */
  constructor(
    private readonly context: ScenarioContext,
    private readonly group: ReplicatorGroup,
    private readonly tryMs = TRY_MS,
  ) {
    this.client = context.client();
  }

  get id(): number {
    return this.client.id;
  }

  async get(key: Uint8Array): Promise<CallResult<Uint8Array | null>> {
    const result = await this.execute({ verb: 'get', key }, READ, { startKey: key, limit: 1 });
    if (result.kind !== 'answered') return result;
    const [found] = result.response;
    return { kind: 'answered', response: found !== undefined && equalBytes(found.key, key) ? found.value : null };
  }

  put(key: Uint8Array, value: Uint8Array): Promise<CallResult<undefined>> {
    const request = { cmdType: CmdType.Put, put: { cf: 'default', key, value } };
    return this.write({ verb: 'put', key, value }, request);
  }

  delete(key: Uint8Array): Promise<CallResult<undefined>> {
    return this.write({ verb: 'delete', key }, { cmdType: CmdType.Delete, delete: { cf: 'default', key } });
  }

  async scan(startKey: Uint8Array, limit: number): Promise<CallResult<KeyValue[]>> {
    const result = await this.execute({ verb: 'scan', key: startKey, limit }, READ, { startKey, limit });
    return result.kind === 'answered' ? { kind: 'answered', response: [...result.response] } : result;
  }

  private async write(raw: RawRequest, request: Request): Promise<CallResult<undefined>> {
    const result = await this.execute(raw, request, { startKey: new Uint8Array(0), limit: 0 });
    return result.kind === 'answered' ? { kind: 'answered', response: undefined } : result;
  }

  private execute(
    raw: RawRequest,
    request: Request,
    reading: ExecuteRequest['reading'],
  ): Promise<CallResult<readonly KeyValue[]>> {
    const name = printRawRequest(raw);
    const run = async (): Promise<CallResult<readonly KeyValue[]>> => {
      for (;;) {
        const result = await this.client.ask(
          this.group.stores[this.next]!,
          name,
          'execute',
          { request, reading },
          this.tryMs,
        );
        if (result.kind === 'answered' && 'entries' in result.response)
          return { kind: 'answered', response: result.response.entries };
        const leader = result.kind === 'answered' && 'leader' in result.response ? result.response.leader : 0;
        this.next = leader === 0 ? (this.next + 1) % this.group.stores.length : leader - 1;
        if (result.kind === 'unknown') return result;
        if (leader === 0) await this.context.simulation.sleep(RETRY_MS);
      }
    };
    return this.client.operation(name, run, undefined, { request: () => rawRequestFacts(raw) });
  }
}
