/**
 * The two runs of three-phase commit that the page shows. They use no code of the student. The nodes handle a single
 * transaction, all votes are yes, and a crashed node never returns, so they need no disk.
 */
import { type Node, type World, check, test } from 'typekv/lab';

type Message =
  | { type: 'prepare' | 'vote' | 'precommit' | 'acknowledge' | 'commit' }
  /** A participant that misses the coordinator tells the others how far it has come. */
  | { type: 'status'; isPrecommitted: boolean };

const TIMEOUT_MS = 50;

function startCoordinator(node: Node<Message>, participants: readonly string[]) {
  const answers = { vote: new Set<string>(), acknowledge: new Set<string>() };
  function broadcast(type: 'prepare' | 'precommit' | 'commit'): void {
    for (const participant of participants) node.send(participant, { type });
  }
  node.onMessage((from, { type }) => {
    if (type === 'vote' && answers.vote.add(from).size === participants.length) broadcast('precommit');
    if (type === 'acknowledge' && answers.acknowledge.add(from).size === participants.length) broadcast('commit');
  });
  return { begin: () => broadcast('prepare') };
}

function startParticipant(node: Node<Message>) {
  let state: 'unknown' | 'prepared' | 'precommitted' | 'commit' | 'abort' = 'unknown';
  let hasHeardOfPrecommit = false;

  function enter(next: typeof state, reason: string): void {
    state = next;
    node.runtime.log(`${next}: ${reason}`);
  }

  async function finishWithoutCoordinator(): Promise<void> {
    if (state === 'commit') return;
    const isPrecommitted = state === 'precommitted';
    for (const other of node.group) if (other !== node.name) node.send(other, { type: 'status', isPrecommitted });
    await node.runtime.sleep(TIMEOUT_MS);
    if (isPrecommitted || hasHeardOfPrecommit) enter('commit', 'I know of a precommit');
    else enter('abort', 'I know of no precommit');
  }

  node.onMessage((from, message) => {
    if (message.type === 'prepare') {
      enter('prepared', 'I vote yes');
      node.send(from, { type: 'vote' });
      node.runtime.setTimer(TIMEOUT_MS, () => void finishWithoutCoordinator());
    } else if (message.type === 'precommit') {
      enter('precommitted', 'all votes were yes');
      node.send(from, { type: 'acknowledge' });
    } else if (message.type === 'commit') enter('commit', 'the coordinator has decided');
    else if (message.type === 'status') hasHeardOfPrecommit ||= message.isPrecommitted;
  });
  return { state: () => state };
}

/** The coordinator crashes when only participant 1 has been sent its `precommit`. Returns the final states. */
async function crashDuringPrecommit(world: World, { isPartitioned }: { isPartitioned: boolean }) {
  const participants = world.nodes(3, 'participant', startParticipant);
  const names = participants.map(({ name }) => name);
  const coordinator = world.node('coordinator', (node) => startCoordinator(node, names));
  world.intercept<Message>(({ type }, _, to) => {
    if (type === 'precommit' && to === 'participant 2') coordinator.crash();
  });
  if (isPartitioned) world.partition(participants.slice(0, 1), participants.slice(1));
  await world.client().call(coordinator, 'begin');
  await world.sleep(3 * TIMEOUT_MS);
  return participants.map((participant) => participant.inspect('state'));
}

export function addThreePhaseTests(): void {
  const options = { points: 0, seeds: 1 };
  const what = 'the states of the participants';

  test('Three-phase commit decides without its coordinator', { id: 'three-phase-crash', ...options }, async (world) => {
    const found = await crashDuringPrecommit(world, { isPartitioned: false });
    check('Three-phase commit', { what, expected: ['commit', 'commit', 'commit'], found });
  });

  test('A partition breaks three-phase commit', { id: 'three-phase-partition', ...options }, async (world) => {
    const found = await crashDuringPrecommit(world, { isPartitioned: true });
    check('Three-phase commit', { what, expected: ['commit', 'abort', 'abort'], found });
  });
}
