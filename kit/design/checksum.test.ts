import { bytesOf } from '#kit/bytes';

import { checksum } from './checksum';

test('the checksum has the check value of CRC-32C, also if it is continued', () => {
  expect(checksum(bytesOf('123456789'))).toBe(0xe3069283);
  expect(checksum(bytesOf('6789'), checksum(bytesOf('12345')))).toBe(0xe3069283);
});
