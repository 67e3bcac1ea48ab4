import { CommitRequest } from '#kit/wire/kvrpc';

import { STORE_SERVICE } from './client-methods';
import { BATCH_COMMANDS_MAX, REQUEST_FIELDS_MAX, decodeRequest } from './decode-request';

/** A message in which the field with this number is repeated, and always empty. */
const repeated = (field: number, count: number): Buffer => Buffer.alloc(2 * count, Uint8Array.of(8 * field + 2, 0));

test.each([
  ['kvPrewrite', 2, REQUEST_FIELDS_MAX],
  ['kvCommit', 3, REQUEST_FIELDS_MAX],
  ['coprocessor', 4, REQUEST_FIELDS_MAX],
  ['commands', 1, BATCH_COMMANDS_MAX],
])('a message of %s with too many empty items is refused', (method, field, max) => {
  const refused = expect.objectContaining({ code: 'InvalidArgument' }) as Error;
  expect(() => void STORE_SERVICE[method]!.requestDeserialize(repeated(field, max + 1))).toThrow(refused);
});

test('a large request is read if it has as many fields as the limit', () => {
  const bytes = CommitRequest.encode(CommitRequest.create({ keys: [new Uint8Array(99), new Uint8Array(99)] })).finish();
  expect(decodeRequest(CommitRequest.decode, bytes, 2).keys).toHaveLength(2);
});
