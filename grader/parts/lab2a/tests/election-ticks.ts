import { check } from '#harness/scenario/check';
import { quantity } from '#kit/quantity';
import { MessageType } from '#kit/wire/raft';
import { ELECTION_TICKS, type ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

const PROPERTY = 'election timeout';
/** Among 20 or more random timeouts, fewer different values are practically impossible. */
export const SPREAD_MIN = 4;

/**
 * Ticks a node, and drops the vote requests that a candidate repeats in its term. So a new message in flight means that
 * an election has started. The test `election-rules` checks the content of the repeated requests.
 */
export function tickIgnoringRepeats(group: ScriptedGroup, id: number): void {
  const [{ role, term }, { length }] = [group.status(id), group.inFlight];
  group.tick(id);
  const after = group.status(id);
  if (role !== 'candidate' || after.role !== role || after.term !== term) return;
  const sent = group.inFlight.splice(length);
  group.inFlight.push(...sent.filter(({ message }) => message.msgType !== MessageType.MsgRequestVote));
}

/**
 * Ticks a node that receives no messages until it starts an election, and returns the number of ticks.
 * @param who names the node in failure messages
 */
export function ticksToElection(group: ScriptedGroup, id: number, who = 'a follower that receives nothing'): number {
  let ticks = 0;
  while (group.inFlight.length === 0 && ticks < 3 * group.electionTicks) {
    tickIgnoringRepeats(group, id);
    ticks++;
  }
  group.takeInFlight();
  expectInRange(ticks, who, group.electionTicks);
  return ticks;
}

/** Whether node 1 has just restarted its election timer. After some events, the contract leaves that open. */
export function hasRestartedTimer(group: ScriptedGroup): boolean {
  return group.driver(1).node.inspect().electionElapsed === 0;
}

export function expectInRange(ticks: number, who: string, electionTicks = ELECTION_TICKS): void {
  const range = `[${electionTicks}, ${2 * electionTicks})`;
  const inRange = ticks >= electionTicks && ticks < 2 * electionTicks;
  check(
    inRange,
    PROPERTY,
    () => `Expected ${who} to start an election after a number of ticks in ${range}, found ${ticks}.`,
  );
}

/** @param what names the timeouts in failure messages: `the timeouts of 60 new nodes` */
export function expectSpread(all: readonly number[], min: number, what: string): void {
  const different = new Set(all).size;
  check(
    different >= min,
    PROPERTY,
    () => `Expected at least ${min} different values in ${what}, found ${different}: ${counts(all)}.`,
  );
}

/** Formats how often each value occurs: `10 (18 times), 13 (2 times)`. */
function counts(all: readonly number[]): string {
  const values = [...new Set(all)].sort((one, other) => one - other);
  return values
    .map((value) => `${value} (${quantity(all.filter((other) => other === value).length, 'time')})`)
    .join(', ');
}
