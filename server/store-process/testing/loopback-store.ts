import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { ClusterClient } from '#server/connect/cluster-client';
import { type ProcessCode, runStore } from '#server/store-process/running-store';
import { freePorts } from '#server/supervisor/free-ports';

export interface LoopbackStore {
  readonly address: string;
  readonly client: ClusterClient;
  /** The errors with which the process of the store would have ended. */
  readonly failures: readonly unknown[];
  stop(): Promise<void>;
}

/** The garbage collector begins with a sleep of many minutes, whose timer would outlive the test. */
function withoutCollector(load: ProcessCode['load']): ProcessCode['load'] {
  class IdleCollector {
    readonly start = () => (): void => undefined;
  }
  const module = { GarbageCollector: IdleCollector } as never;
  return (name) => (name.endsWith('/garbage-collector') ? module : load(name));
}

/** Runs a cluster of one production store with its scheduler in this process, on LevelDB and gRPC. For tests. */
export async function startLoopbackStore(code: Omit<ProcessCode, 'schedulerCode'>): Promise<LoopbackStore> {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-'));
  const address = `127.0.0.1:${await freePorts(1)}`;
  const failures: unknown[] = [];
  const identity = '0123456789abcdef';
  const scheduler = { founders: [1], directory: join(folder, 'scheduler'), wasInitialized: false, replicas: 1 };
  const addresses = [[1, address]] as const;
  const store = await runStore(
    { storeId: 1, identity, addresses, directory: join(folder, 'store'), wasInitialized: false, scheduler },
    // The reference keeps no state in its modules, so the scheduler's group can share them.
    { ...code, load: withoutCollector(code.load), schedulerCode: code },
    { initialized: async () => undefined, leads: () => undefined, failed: (error) => void failures.push(error) },
  );
  const client = new ClusterClient({ addresses: new Map(addresses), scheduler, identity });
  await client.keys({ timeoutMs: 60_000 }).get({ key: new Uint8Array(0) });
  const stop = async (): Promise<void> => {
    client.close();
    await store.stop();
    rmSync(folder, { recursive: true });
  };
  return { address, client, failures, stop };
}
