import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';

import { OpenStreams } from './open-streams';

test('beyond the limit, the connection with the most streams is closed, and its streams stop counting', async () => {
  const streams = new OpenStreams(4);
  const [leaking, modest] = [{ destroy: jest.fn() }, { destroy: jest.fn() }];
  const open = (connection: typeof modest, count: number): EventEmitter[] =>
    Array.from({ length: count }, () => {
      const stream = new EventEmitter();
      streams.add(connection, stream);
      return stream;
    });
  for (const stream of open(modest, 4)) stream.emit('close');
  const leaked = open(leaking, 3);
  open(modest, 2);
  for (const stream of leaked) stream.emit('close');
  open(modest, 2);
  await setImmediate();
  expect([leaking.destroy.mock.calls.length, modest.destroy.mock.calls.length]).toEqual([1, 0]);
});
