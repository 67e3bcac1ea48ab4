import type { Engine, WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { Storage, StorageReader } from '#kit/storage';

export class StandaloneStorage implements Storage {
  constructor(private readonly disk: Engine) {}

  async start(): Promise<void> {
    await this.disk.open();
  }

  async stop(): Promise<void> {
    await this.disk.close();
  }

  async write(batch: WriteBatch): Promise<void> {
    if (batch.some((operation) => operation.key.byteLength > MAX_KEY_BYTES)) {
      throw new TypeKVError('KeyTooLarge', `keys have at most ${MAX_KEY_BYTES} bytes`);
    }
    await this.disk.write(batch, { sync: true });
  }

  reader(): StorageReader {
    return this.disk.snapshot();
  }
}
