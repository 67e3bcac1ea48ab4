import type { Engine, WriteBatch } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import { MAX_KEY_BYTES } from '#kit/limits';
import type { Storage, StorageReader } from '#kit/storage';

export class StandaloneStorage implements Storage {
  private engine: Engine;

  constructor(engine: Engine) {
    this.engine = engine;
  }

  async start(): Promise<void> {
    await this.engine.open();
  }

  async stop(): Promise<void> {
    await this.engine.close();
  }

  async write(batch: WriteBatch): Promise<void> {
    batch.forEach((op) => {
      if (op.key.length > MAX_KEY_BYTES) {
        throw new TypeKVError('KeyTooLarge', 'key too large: ' + op.key.length);
      }
    });
    await this.engine.write(batch, { sync: true });
  }

  reader(): StorageReader {
    return this.engine.snapshot();
  }
}
