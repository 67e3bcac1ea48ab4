import { namesCode } from './expect-error';

test.each([
  ['Stopped', true],
  ['Stopped: this is no DiskError', true],
  ['TypeKVError: it is closed (Stopped)', true],
  ['DiskError: Stopped: it is closed', false],
  ['StorageError: it is Stopped', false],
  ['[DiskError] it is Stopped', false],
])('a test that overlooks the form of an error takes "%s" for Stopped: %s', (text, isAccepted) => {
  expect(namesCode(text, 'Stopped', ['fields of errors'])).toBe(isAccepted);
});
