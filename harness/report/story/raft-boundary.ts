/** Links the reactions of code above Raft. Raft's messages are folded, so the entries of its log are the links. */
import type { IndexedEvent, Reaction } from './reactions';

export class RaftBoundary {
  private readonly groups = new Map<string, string>();
  /** The reactions that have proposed an entry or saved a snapshot, by `entryName`. */
  private readonly proposers = new Map<string, Reaction>();
  private readonly savers = new Map<string, Reaction[]>();
  /** By node, the proposals of its current incarnation, by index. */
  private readonly proposals = new Map<string, Map<number, Reaction>>();
  /** By node, the last commands that it has applied at one moment. */
  private readonly batches = new Map<string, Reaction[]>();

  add({ actor, at, data }: IndexedEvent<'raft'>, reaction: Reaction): void {
    const { call, group, index = 0, term } = data;
    if (group !== undefined) {
      this.groups.set(actor, group);
      this.proposals.set(actor, new Map());
    }
    if (!this.groups.has(actor)) return;

    const entry = `${this.groups.get(actor)} ${index}@${term}`;
    const [proposals, savers] = [this.proposals.get(actor)!, this.savers.get(entry) ?? []];
    if (call === 'propose') {
      this.proposers.set(entry, reaction);
      proposals.set(index, reaction);
    }
    if (call === 'save') this.savers.set(entry, [...savers, reaction]);
    if (call === 'restore') reaction.origin = savers.findLast(({ node }) => node === actor) ?? savers.at(-1);
    if (call !== 'apply') return;

    [reaction.entry, reaction.origin] = [entry, this.proposers.get(entry)];
    if (proposals.get(index) !== reaction.origin) reaction.displaced = proposals.get(index);
    const batch = this.batches.get(actor);
    if (batch?.[0]!.at === at) batch.push(reaction);
    else this.batches.set(actor, [reaction]);
  }

  /** A service that awaits its proposals replies only after a whole batch. This finds the command of a reply. */
  repliedFor({ actor, at, data }: IndexedEvent<'send'>): Reaction | undefined {
    return this.batches.get(actor)?.find((apply) => {
      const proposal = apply.displaced ?? apply.origin;
      const isOwed = apply.at === at && proposal?.node === actor && proposal.input?.send.actor === data.to;
      return isOwed && !apply.events.some(({ kind }) => kind === 'send');
    });
  }

  /** Completes the reactions of a run. The fields that change with the role describe Raft, so they are left out. */
  complete(reactions: readonly Reaction[]): Reaction[] {
    const members = reactions.filter(({ node }) => this.groups.has(node));
    const ofRole = members.filter(({ cause }) => cause === 'lead' || cause === 'follow');
    const raftFields = new Set(ofRole.flatMap(({ changes }) => [...changes.keys()]));
    const leaders = new Set<string>();
    for (const reaction of members) {
      const { cause, node, changes } = reaction;
      if (cause === 'lead') leaders.add(node);
      if (cause === 'follow' || cause === 'crash') leaders.delete(node);
      [reaction.group, reaction.isLeader] = [this.groups.get(node), leaders.has(node)];
      for (const name of raftFields) changes.delete(name);
    }
    const fields = replicatedFields(members);
    for (const reaction of members) {
      const { cause, changes, origin, description } = reaction;
      reaction.replicated = [...changes.keys()].filter((name) => fields.has(name));
      if (cause === 'restore' && origin !== undefined)
        reaction.unrestored = [...fields].filter((name) => origin.description?.[name] !== description?.[name]);
    }
    return reactions.filter(({ cause }) => cause !== 'follow');
  }
}

/** The fields that one entry changes at several members. Others are a member's own, such as its waiting proposals. */
function replicatedFields(reactions: readonly Reaction[]): ReadonlySet<string> {
  const [firstNodes, fields] = [new Map<string, string>(), new Set<string>()];
  for (const { entry, node, changes } of reactions.filter(({ cause }) => cause === 'apply')) {
    for (const name of changes.keys()) {
      if (!firstNodes.has(`${entry} ${name}`)) firstNodes.set(`${entry} ${name}`, node);
      else if (firstNodes.get(`${entry} ${name}`) !== node) fields.add(name);
    }
  }
  return fields;
}
