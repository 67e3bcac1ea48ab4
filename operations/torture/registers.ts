import type { KvClient } from '#cluster/client/kv-client';
import {
  type KeyValueInput,
  keyValueModel,
  type KeyValueOutput,
} from '#harness/checkers/linearizability/models/key-value';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import { History } from '#harness/scenario/history';
import { bytesOf } from '#kit/bytes';

import { rawKey } from './key-space';

const REGISTERS = 16;
const ALL = { shouldRun: () => true };

/** A few keys that many clients read, put and delete at the same time. Their history must be linearizable. */
export class Registers {
  readonly history = new History<KeyValueInput, KeyValueOutput>(ALL, keyValueModel);
  private puts = 0;

  constructor(
    private readonly kv: Pick<KvClient, 'get' | 'put' | 'delete'>,
    private readonly random: () => number,
  ) {}

  async use(client: number): Promise<void> {
    const key = keyOf(Math.floor(this.random() * REGISTERS));
    const what = this.random();
    if (what < 0.5) await this.get(client, key);
    else if (what < 0.95) await this.put(client, key);
    else
      await this.history.record(
        client,
        { kind: 'delete', key },
        () => this.kv.delete({ key }),
        () => ({}),
      );
  }

  /** @returns whether all keys could be read */
  async readAll(client: number): Promise<boolean> {
    const ends = await Promise.all(Array.from({ length: REGISTERS }, (_, number) => this.get(client, keyOf(number))));
    return ends.every((end) => end === 'answered');
  }

  /** @throws RunFailed if the history is not linearizable */
  check(): void {
    checkLinearizable(keyValueModel, this.history);
  }

  private get(client: number, key: Uint8Array): Promise<string> {
    return this.history.record(
      client,
      { kind: 'get', key },
      () => this.kv.get({ key }),
      (value) => ({ value: value ?? null }),
    );
  }

  private async put(client: number, key: Uint8Array): Promise<void> {
    const value = bytesOf(`${client}.${++this.puts}`);
    await this.history.record(
      client,
      { kind: 'put', key, value },
      () => this.kv.put({ key, value }),
      () => ({}),
    );
  }
}

function keyOf(number: number): Uint8Array {
  return bytesOf(rawKey(number / REGISTERS, 'register'));
}
