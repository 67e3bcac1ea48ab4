/** Links the reactions of code above Raft. Raft's messages are folded, so the entries of its log are the links. */
import { type IndexedEvent, type Reaction, crossingIn } from './reactions';

export class RaftBoundary {
  private readonly groups = new Map<string, string>();
  /** The reactions that have proposed an entry or saved a snapshot, by the name of the entry. */
  private readonly proposers = new Map<string, Reaction>();
  private readonly savers = new Map<string, Reaction[]>();
  /** For each restored snapshot, the reactions that had saved one with the same last entry. */
  private readonly saversBefore = new Map<Reaction, readonly Reaction[]>();
  /** By node, the proposals of its current incarnation, by index. */
  private readonly proposals = new Map<string, Map<number, Reaction>>();
  /** By node, the last commands that it has applied at one moment. */
  private readonly batches = new Map<string, Reaction[]>();
  /** The calls of TypeKV's stores, by caller, store and number. */
  private readonly calls = new Map<string, Reaction>();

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
    if (call === 'restore') this.saversBefore.set(reaction, savers);
    if (call !== 'apply') return;

    [reaction.entry, reaction.origin] = [entry, this.proposers.get(entry)];
    if (proposals.get(index) !== reaction.origin) reaction.displaced = proposals.get(index);
    const batch = this.batches.get(actor);
    if (batch?.[0]!.at === at) batch.push(reaction);
    else this.batches.set(actor, [reaction]);
  }

  /** A store answers a call when Raft has done its work, so the answer continues the reaction to the call. */
  addCall(reaction: Reaction): void {
    const { actor, data } = reaction.input?.send ?? {};
    if (data?.type === 'request') this.calls.set(`${actor} ${data.to} ${data.callNumber}`, reaction);
  }

  /** The reaction to which a reply belongs. A service that awaits its proposals replies only after a whole batch. */
  repliedFor(reply: IndexedEvent<'send'>): Reaction | undefined {
    const { actor, at, data } = reply;
    const call = data.type === 'response' ? this.calls.get(`${data.to} ${actor} ${data.callNumber}`) : undefined;
    if (call !== undefined) return call;
    return this.batches.get(actor)?.find((apply) => {
      const proposal = apply.displaced ?? apply.origin;
      const isOwed = apply.at === at && proposal?.node === actor && isReplyTo(reply, proposal);
      return isOwed && !apply.events.some(({ kind }) => kind === 'send');
    });
  }

  /** Adds what only the whole run shows. A change to another role than the leader's is no step, so it is left out. */
  complete(reactions: readonly Reaction[]): Reaction[] {
    const members = reactions.filter(({ node }) => this.groups.has(node));
    const ofRole = members.filter(({ cause }) => cause === 'lead' || cause === 'follow');
    const roleFields = new Set(ofRole.flatMap(({ changes }) => [...changes.keys()]));
    const stateFields = this.stateFields(members);
    // A field that shows both the state and the role differs between the members.
    const replicated = [...stateFields].filter((name) => !roleFields.has(name));
    const leaders = new Set<string>();
    for (const reaction of members) {
      const { cause, node, changes, description } = reaction;
      // A proposal also shows a leader whose election is in the omitted part of a long run.
      if (cause === 'lead' || crossingIn(reaction, 'propose')) leaders.add(node);
      if (cause === 'follow' || cause === 'crash') leaders.delete(node);
      [reaction.group, reaction.isLeader] = [this.groups.get(node), leaders.has(node)];
      for (const name of roleFields) if (cause === 'lead' || !stateFields.has(name)) changes.delete(name);
      reaction.replicated = replicated.filter((name) => changes.has(name));
      if (cause !== 'restore') continue;
      const origin = (reaction.origin = this.findSaver(reaction));
      if (origin !== undefined)
        reaction.unrestored = replicated.filter((name) => origin.description?.[name] !== description?.[name]);
    }
    return reactions.filter(({ cause }) => cause !== 'follow');
  }

  /** A node restores its own snapshot, or else that of a leader. */
  private findSaver(restore: Reaction): Reaction | undefined {
    const savers = this.saversBefore.get(restore) ?? [];
    const own = savers.filter(({ node }) => node === restore.node);
    const candidates = own.length > 0 ? own : savers;
    return candidates.findLast(({ isLeader }) => isLeader) ?? candidates[0];
  }

  /**
   * The fields that commands change. One that proposals change too, such as the number of waiting calls, counts only if
   * an entry changes it at several members.
   */
  private stateFields(reactions: readonly Reaction[]): ReadonlySet<string> {
    const proposals = reactions.filter((each) => crossingIn(each, 'propose') !== undefined);
    const ofProposals = new Set(proposals.flatMap(({ changes }) => [...changes.keys()]));
    const [firstNodes, fields] = [new Map<string, string>(), new Set<string>()];
    for (const { entry, node, changes } of reactions.filter(({ cause }) => cause === 'apply')) {
      for (const name of changes.keys()) {
        if (!ofProposals.has(name)) fields.add(name);
        else if (!firstNodes.has(`${entry} ${name}`)) firstNodes.set(`${entry} ${name}`, node);
        else if (firstNodes.get(`${entry} ${name}`) !== node) fields.add(name);
      }
    }
    return fields;
  }
}

function isReplyTo({ data }: IndexedEvent<'send'>, { input }: Reaction): boolean {
  return input?.send.actor === data.to && input.send.data.callNumber === data.callNumber;
}
