import { bytesOf, concatBytes } from './bytes';
import { onlyLastBytes, printEnds } from './print-ends';

const PREFIX = bytesOf('customers/'.repeat(4));

test('a short key is printed whole, and a long one with both ends', () => {
  expect(printEnds(bytesOf('alice'))).toBe('"alice"');
  expect(printEnds(concatBytes(PREFIX, bytesOf('alice')))).toBe('"customers/cu"…"tomers/alice" (45 bytes)');
});

test('a label keeps the last bytes of each long key, and all other text', () => {
  const [text, binary] = [bytesOf('alice'), Uint8Array.of(0xff, 1)].map((end) => printEnds(concatBytes(PREFIX, end)));
  expect(onlyLastBytes(`commit "a", ${text}, ${binary} at 7`)).toBe('commit "a", "…rs/alice", 0x…732fff01 at 7');
});
