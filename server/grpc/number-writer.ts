import { BinaryWriter } from '@bufbuild/protobuf/wire';

/** Writes a small number without the bigint that the library makes of it. The bytes are the same. */
export class NumberWriter extends BinaryWriter {
  override uint64(value: string | number | bigint): this {
    return typeof value === 'number' && value >>> 0 === value ? this.uint32(value) : super.uint64(value);
  }
}
