import { type ActorOfNode, nodeActor } from '#harness/checkers/raft/raft-invariant';

/** Lists nodes in words: `node 1`, `stores 1 and 3`, `nodes 1, 2 and 3`. */
export function printNodes(nodes: readonly number[], actorOf: ActorOfNode = nodeActor): string {
  const names = nodes.map((id) => actorOf(id));
  const [first] = names;
  if (first === undefined) return 'no node';
  if (names.length === 1) return first;
  const word = nodeWord(first);
  const isAlike = names.every((name) => nodeWord(name) === word);
  const items = isAlike ? names.map((name) => name.slice(word.length + 1)) : names;
  return `${isAlike ? `${word}s ` : ''}${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

/** The first word of an actor's name: `node`, `store`. */
export function nodeWord(actor: string): string {
  return actor.split(' ')[0]!;
}

export function capitalized(actor: string): string {
  return actor.charAt(0).toUpperCase() + actor.slice(1);
}
