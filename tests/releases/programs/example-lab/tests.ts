import { type NodeHandle, type TestOptions, type World, check, test } from 'typekv/lab';

import { startCoordinator } from './solution/coordinator';
import { startParticipant } from './solution/participant';
import { type Message, type Outcome, TIMEOUT_MS } from './solution/protocol';
import { addThreePhaseTests } from './three-phase';

/** The time limit that the page states under "Termination". */
const RECOVERY_MS = 10 * TIMEOUT_MS;

/** Participant 3 votes no for every fourth transaction. All other votes are yes. */
const isRefused = (id: number): boolean => id % 4 === 0;

/** Starts the nodes, and checks after every event that no node has a wrong outcome. */
function start(world: World) {
  const participants = world.nodes(3, 'participant', (node) =>
    startParticipant(node, (id) => node.name !== 'participant 3' || !isRefused(id)),
  );
  const names = participants.map(({ name }) => name);
  const coordinator = world.node('coordinator', (node) => startCoordinator(node, [...names]));
  const client = world.client();
  // The transactions that have begun, each with the first outcome that a node has reported.
  const outcomes = new Map<number, Outcome | undefined>();

  function checkOutcome(at: NodeHandle<unknown>, id: number, found: unknown): void {
    if (found !== 'commit' && found !== 'abort') return;
    const what = `the outcome of transaction ${id} at ${at.name}`;
    if (isRefused(id)) check('Validity', { what, expected: 'abort', found, at });
    check('Agreement', { what, expected: outcomes.get(id) ?? found, found, at });
    outcomes.set(id, found);
  }

  world.invariant(() => {
    for (const id of outcomes.keys()) for (const at of participants) checkOutcome(at, id, at.inspect('state', id));
  });

  async function commit(id: number) {
    outcomes.set(id, undefined);
    const answer = await client.call(coordinator, 'commit', id);
    checkOutcome(coordinator, id, answer);
    return answer;
  }

  /** Waits until each participant has the outcome, or, without one, until none is prepared. */
  async function expectEnd(id: number, outcome?: Outcome): Promise<void> {
    for (const at of participants)
      await world.eventually('Termination', {
        what: `the state of transaction ${id} at ${at.name}`,
        expected: outcome === undefined ? 'any state but "prepared"' : `"${outcome}"`,
        found: () => at.inspect('state', id),
        holds: (state) => (outcome === undefined ? state !== 'prepared' : state === outcome),
        withinMs: RECOVERY_MS,
        at,
      });
  }

  /** Runs a transaction while there are no faults, so that only the votes decide. */
  async function commitWithoutFaults(id: number): Promise<void> {
    const expected = isRefused(id) ? 'abort' : 'commit';
    check('Validity', { what: `the result of commit(${id})`, expected, found: await commit(id), at: coordinator });
    await expectEnd(id, expected);
  }

  return { participants, coordinator, client, outcomes, commit, expectEnd, commitWithoutFaults };
}

test('A transaction commits if all participants vote yes', { id: 'votes', points: 20, gate: true }, async (world) => {
  const { participants, client, commitWithoutFaults } = start(world);
  await client.repeat(5, (id) => commitWithoutFaults(id));
  // Transaction 0 has never begun, so nobody has voted for it.
  for (const at of participants) {
    const isCommitted = at.inspect('state', 0) === 'commit';
    check('Validity', { what: `whether ${at.name} has committed transaction 0`, expected: false, found: isCommitted });
  }
});

test('Participants block while the coordinator is down', { id: 'blocking', points: 30 }, async (world) => {
  const { participants, coordinator, outcomes, commit, expectEnd } = start(world);
  const stop = world.intercept<Message>((message) => {
    if (message.type === 'decision') coordinator.crash();
  });
  await commit(1);
  await participants[0]!.restart();
  await world.sleep(RECOVERY_MS);
  for (const at of participants) {
    const found = at.inspect('state', 1);
    check('Blocking', { what: `the state of transaction 1 at ${at.name}`, expected: 'prepared', found, at });
  }
  stop();
  // All votes were yes, so the decision that never left was to commit.
  outcomes.set(1, 'commit');
  await coordinator.restart();
  await expectEnd(1, 'commit');
});

const faults: TestOptions['faults'] = ['crash', 'crash after send', 'loss', 'duplication', 'reordering', 'partition'];

test('All nodes agree on outcomes under faults', { id: 'faults', points: 50, seeds: 100, faults }, async (world) => {
  const { client, outcomes, commit, expectEnd, commitWithoutFaults } = start(world);
  await world.underFaults({ forMs: 300 }, () => client.repeat(16, (id) => commit(id)));
  for (const id of outcomes.keys()) {
    await expectEnd(id);
    if (outcomes.get(id) === 'commit') await expectEnd(id, 'commit');
  }
  // Under faults, any transaction may abort. This one must not, so code that always aborts fails.
  await world.sleep(RECOVERY_MS);
  await commitWithoutFaults(17);
});

addThreePhaseTests();
