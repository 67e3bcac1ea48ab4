import { type World, check, test } from 'typekv/lab';

import { startCoordinator } from './solution/coordinator';
import { startParticipant } from './solution/participant';
import { type Message, TIMEOUT_MS } from './solution/protocol';

/** Participant 3 votes no for every fourth transaction. */
function start(world: World) {
  const participants = world.nodes(3, 'participant', (node) =>
    startParticipant(node, (id) => node.name !== 'participant 3' || id % 4 !== 0),
  );
  const names = participants.map(({ name }) => name);
  const coordinator = world.node('coordinator', (node) => startCoordinator(node, names));
  return { participants, coordinator, client: world.client() };
}

test('A transaction commits if all participants vote yes', { id: 'votes', points: 20, gate: true }, async (world) => {
  const { coordinator, client } = start(world);
  for (const [id, expected] of [[1, 'commit'], [4, 'abort']] as const) {
    const found = await client.call(coordinator, 'commit', id);
    check('Validity', { what: `the outcome of transaction ${id}`, expected, found, at: coordinator });
  }
});

test('Participants block while the coordinator is down', { id: 'blocking', points: 30 }, async (world) => {
  const { participants, coordinator, client } = start(world);
  const stop = world.intercept<Message>((message) => {
    if (message.type === 'decision') coordinator.crash();
  });
  await client.call(coordinator, 'commit', 1);
  await world.sleep(10 * TIMEOUT_MS);
  for (const at of participants)
    check('Blocking', { what: `the state of ${at.name}`, expected: 'prepared', found: at.inspect('state', 1), at });
  stop();
  await coordinator.restart();
  for (const at of participants) {
    const found = () => at.inspect('state', 1);
    await world.eventually('Termination', { what: `the state of ${at.name}`, expected: 'commit', found, at, withinMs: 200 });
  }
});

test(
  'All participants reach the same outcome under faults',
  { id: 'faults', points: 50, seeds: 100, faults: ['crash', 'crash after send', 'loss', 'duplication', 'partition'] },
  async (world) => {
    const { participants, coordinator, client } = start(world);
    const outcomes = new Map<number, unknown>();
    await world.underFaults({ forMs: 300 }, () =>
      client.repeat(12, async (id) => {
        outcomes.set(id, await client.call(coordinator, 'commit', id));
        await world.sleep(10);
      }),
    );
    await world.sleep(4 * TIMEOUT_MS);
    for (const [id, answer] of outcomes) {
      const isCommitted = answer === 'commit' || participants.some((each) => each.inspect('state', id) === 'commit');
      for (const at of participants)
        check('Agreement', {
          what: `the state of transaction ${id} at ${at.name}`,
          expected: isCommitted ? '"commit"' : '"abort" or "unknown"',
          found: at.inspect('state', id),
          holds: (state) => (isCommitted ? state === 'commit' : state === 'abort' || state === 'unknown'),
          at,
        });
    }
  },
);
