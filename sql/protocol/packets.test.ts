import { PassThrough } from 'node:stream';

import { Packets } from './packets';

const PACKET_MAX = 0xffffff;

test.each([0, 300, PACKET_MAX - 1, PACKET_MAX, PACKET_MAX + 1])(
  'a payload of %d bytes arrives whole between two others, and one that has failed leaves no trace',
  async (bytes) => {
    const stream = new PassThrough();
    const [sender, receiver] = [new Packets(stream), new Packets(stream)];
    const payloads = [Buffer.from('first'), Buffer.alloc(bytes, 'abcdefg'), Buffer.from('last')];
    for (const payload of payloads) {
      expect(() => sender.compose((broken) => broken.text('half').bigInteger(undefined!, 8))).toThrow();
      sender.compose((output) => output.bytes(payload));
    }
    const flushed = sender.flush();
    for (const payload of payloads) expect((await receiver.next(Infinity))!.equals(payload)).toBe(true);
    await flushed;
  },
);
