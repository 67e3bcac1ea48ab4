import type { Engine, WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { Storage, StorageReader } from '#kit/storage';

export class StandaloneStorage implements Storage {
  constructor(private readonly engine: Engine) {}

  start(): Promise<void> {
    return this.engine.open();
  }

  stop(): Promise<void> {
    return this.engine.close();
  }

  async write(batch: WriteBatch): Promise<void> {
    const tooLong = batch.find(({ key }) => key.length > MAX_KEY_BYTES);
    if (tooLong !== undefined) throw new TypeKVError('KeyTooLarge', 'the key is too long');
    return this.engine.write(batch, { sync: true });
  }

  reader(): StorageReader {
    return this.engine.snapshot();
  }
}
