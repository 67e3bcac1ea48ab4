/** Plays a follower of node 1, which leads a group of three. The follower's log is a prefix of the leader's. */
import type { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';

/** The number of round trips in which the follower gets no entry, after which the test stops waiting. */
const IDLE_ROUND_TRIPS_MAX = 40;

/** Takes the leader's messages, and returns its appends to one follower. The other messages are lost. */
export function takeAppends({ node }: ScriptedNode, follower: number): Message[] {
  return node.takeMessages().filter(({ msgType, to }) => msgType === MessageType.MsgAppend && to === follower);
}

/**
 * The follower, whose log ends at `match`, responds until it has the whole log. It answers all appends of a round trip
 * with one response.
 * @returns for each round trip, the entries of each accepted append that has some
 */
export function catchUp(node: ScriptedNode, { id, match }: { readonly id: number; match: number }): Entry[][][] {
  const { lastIndex } = node.status;
  const rounds: Entry[][][] = [];
  let idle = 0;
  while (match < lastIndex && idle < IDLE_ROUND_TRIPS_MAX) {
    const appends = takeAppends(node, id);
    const accepted: Entry[][] = [];
    for (const { index, entries } of appends) {
      if (index !== match) continue;
      accepted.push(entries);
      match += entries.length;
    }
    rounds.push(accepted.filter(({ length }) => length > 0));
    if (rounds.at(-1)!.length === 0) idle++;
    if (appends.length === 0) node.answer(MessageType.MsgHeartbeatResponse, id);
    else if (accepted.length > 0) acknowledge(node, id, match);
    else node.answer(MessageType.MsgAppendResponse, id, { reject: true, index: match, logTerm: termOf(node, match) });
  }
  return rounds;
}

/**
 * The leader and one follower are a majority, so the acceptance commits an entry of the leader's term, and no other.
 */
function acknowledge(node: ScriptedNode, id: number, index: number): void {
  const { term, commit } = node.status;
  node.acknowledge(id, index);
  const entryTerm = termOf(node, index);
  const what = `Node ${id} acknowledged ${index}@${entryTerm} to the leader of term ${term}`;
  node.expectStatus({ commit: entryTerm === term ? Math.max(commit, index) : commit }, what);
}

function termOf({ node }: ScriptedNode, index: number): number {
  return node.inspect().log.entries[index - 1]?.term ?? 0;
}
