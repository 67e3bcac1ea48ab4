import { TypeKVError } from '#kit/errors';

import { recordDamage } from './files/damaged-file';
import { Damage } from './files/file-reader';
import { isCorruption, levelError } from './level-error';
import { hasValidChecksum, withoutChecksum } from './value-checksum';

/** Whether an open database is intact. After the first damage, all reads and writes fail, and so do later starts. */
export class Integrity {
  private failure: TypeKVError | undefined;

  /** @param damaged called once, with the error of the first damage */
  constructor(
    private readonly directory: string,
    private readonly damaged: (error: TypeKVError) => void,
  ) {}

  /** @throws TypeKVError `DiskError` if damage was found */
  require(): void {
    if (this.failure !== undefined) throw this.failure;
  }

  /** Records damage. @returns the `DiskError` that all calls get from now on */
  found(damage: Damage): TypeKVError {
    if (this.failure !== undefined) return this.failure;
    this.failure = new TypeKVError('DiskError', `the database in ${this.directory} cannot be used: ${damage.message}`);
    recordDamage(this.directory, damage);
    this.damaged(this.failure);
    return this.failure;
  }

  /** The value in an entry that was read from LevelDB. @throws TypeKVError `DiskError` if the entry is damaged */
  verifiedValue(key: Uint8Array, stored: Uint8Array): Uint8Array {
    if (hasValidChecksum(key, stored)) return withoutChecksum(stored);
    throw this.found(new Damage('a key or its value is damaged: their checksum does not match'));
  }

  /** The `DiskError` for a read that has failed. If LevelDB could not parse its own data, that is damage. */
  readError(error: unknown): TypeKVError {
    if (isCorruption(error)) return this.found(new Damage(`a table is damaged: ${(error as Error).message}`));
    return levelError('cannot read', error);
  }
}
