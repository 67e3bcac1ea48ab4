// A storage on one engine: each batch is one synced write, each reader one snapshot.
import { toHex } from '#kit/bytes';
import type { Engine, WriteBatch, WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { Storage, StorageReader } from '#kit/storage';

export class StandaloneStorage implements Storage {
  readonly #engine: Engine;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  async start(): Promise<void> {
    await this.#engine.open();
  }

  async stop(): Promise<void> {
    await this.#engine.close();
  }

  async write(batch: WriteBatch): Promise<void> {
    const long = batch.find(({ key }) => key.length > MAX_KEY_BYTES);
    if (long)
      throw new TypeKVError('KeyTooLarge', `a key of ${long.key.length} bytes exceeds the limit of ${MAX_KEY_BYTES}`);
    await this.#engine.write(netEffect(batch), { sync: true });
  }

  reader(): StorageReader {
    return this.#engine.snapshot();
  }
}

// Choice: only "the last one wins" is required, so the engine gets one operation per key, and the keys in reverse
// order.
function netEffect(batch: WriteBatch): WriteBatch {
  const last = new Map<string, WriteOperation>();
  for (const operation of batch) last.set(`${toHex(operation.key)}/${operation.cf}`, operation);
  return [...last.values()].reverse();
}
