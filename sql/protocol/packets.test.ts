import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';

import { UnfinishedMessages } from '#cluster/services/unfinished-messages';

import { type PacketDropped, Packets } from './packets';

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

describe('with a budget', () => {
  const MIB = 1024 * 1024;
  let tick: () => void;
  let budget: UnfinishedMessages;
  beforeEach(() => {
    budget = new UnfinishedMessages({ sharedBytes: MIB, messageBytesMax: MIB }, (_, callback) => (tick = callback));
  });

  /** A connection on which the first bytes of a payload of 1 MiB have arrived. */
  function receive(bytes: number): { readonly stream: PassThrough; readonly outcome: Promise<unknown> } {
    const stream = new PassThrough();
    stream.write(Buffer.concat([Buffer.of(0, 0, 0x10, 0), Buffer.alloc(bytes)]));
    const payload = new Packets(stream, budget).next(MIB);
    return { stream, outcome: payload.then((found) => found?.length).catch((error: PacketDropped) => error.reason) };
  }

  test.each([0, 100, MIB - 1])('a payload that stops after %d bytes is dropped at its deadline', async (bytes) => {
    const { outcome } = receive(bytes);
    await setImmediate();
    for (let second = 0; second <= 30; second++) tick();
    expect(await outcome).toBe('slow');
  });

  test('payloads that together exceed it all arrive', async () => {
    const connections = Array.from({ length: 10 }, () => receive(MIB - 1));
    await setImmediate();
    expect(connections.filter(({ stream }) => stream.readableLength > MIB / 2)).toHaveLength(6);
    for (const { stream } of connections) stream.write(Buffer.of(0));
    expect(await Promise.all(connections.map(({ outcome }) => outcome))).toEqual(Array(10).fill(MIB));
  });
});
