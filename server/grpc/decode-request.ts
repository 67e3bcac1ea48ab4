import { BinaryReader } from '@bufbuild/protobuf/wire';
import { TypeKVError } from '#kit/errors';

/**
 * The limit for the fields of a request, of which each key is one. An empty key takes 2 bytes in a message and a
 * hundred times as much in memory, so the limit on bytes is not enough. The writes of more keys fit into no Raft entry.
 */
export const REQUEST_FIELDS_MAX = 300_000;

/** The same for the commands of a batch. Our own batches have at most 1 MiB, which holds fewer. */
export const BATCH_COMMANDS_MAX = 100_000;

const FIELD_BYTES_MIN = 2;

/**
 * Decodes a message of a client.
 * @throws TypeKVError `InvalidArgument` if the bytes are no such message, or have more than `fieldsMax` fields
 */
export function decodeRequest<Bytes extends Uint8Array, Request>(
  decode: (bytes: Bytes) => Request,
  bytes: Bytes,
  fieldsMax = REQUEST_FIELDS_MAX,
): Request {
  try {
    if (bytes.length > FIELD_BYTES_MIN * fieldsMax) checkFields(bytes, fieldsMax);
    return decode(bytes);
  } catch (error) {
    throw new TypeKVError('InvalidArgument', `the request cannot be read: ${(error as Error).message}`);
  }
}

function checkFields(bytes: Uint8Array, fieldsMax: number): void {
  const reader = new BinaryReader(bytes);
  for (let fields = 1; reader.pos < reader.len; fields++) {
    if (fields > fieldsMax) throw new Error(`it has more than ${fieldsMax} keys or commands; send several requests`);
    const [field, type] = reader.tag();
    reader.skip(type, field);
  }
}
