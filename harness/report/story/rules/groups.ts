/** The rules of evidence for services on Raft. The members of a group have one state, so they count as one machine. */
import { inputOf } from '../focus';
import { type Reaction, type Sent, changesState, contentOf, crossingIn, eventsOfKind, textsIn } from '../reactions';
import { type CauseSearch, type Rule, type Rules, hasSameEffect, narrowed } from './cause-search';
import { trailOf } from './value-trail';

/** A story without a value to follow shows the state at which the groups have arrived, and what they keep trying. */
function atStandstill(rule: Rule): Rule {
  return (search, chosen) => {
    const { lost, surplus } = trailOf(search);
    // If the request was lost, or a clerk has given up, the groups are not to blame.
    const isGivenUp = chosen.some(
      (each) => each.input?.by.group && each.group === undefined && search.isOver(each) && each.input.by.serves,
    );
    return (lost ?? surplus ?? search.unanswered?.request.loss) === undefined && !isGivenUp ? rule(search, chosen) : [];
  };
}

export const REPLICAS: Rules = {
  'the first step after which a member has another state than the others': ({ all }) => {
    const firsts = new Map<string | undefined, Reaction>();
    for (const each of all) {
      const { cause, entry, replicated = [], unrestored = [] } = each;
      if (cause === 'apply' && !firsts.has(entry)) firsts.set(entry, each);
      if (cause === 'apply' && !hasSameEffect(firsts.get(entry)!, each)) return [each, firsts.get(entry)];
      if (cause !== 'apply' && cause !== 'start' && (cause === 'restore' ? unrestored : replicated).length > 0)
        return [each];
    }
    return [];
  },
};

export const STANDSTILL: Rules = {
  'the last attempt of a request without an answer': atStandstill((search) => {
    const { unanswered, earlier } = search;
    const attempts = earlier.filter(({ serves }) => serves !== undefined && serves === unanswered?.request);
    const last = farthest(attempts, search);
    // If nothing follows the reply, the node that waits for it has stopped.
    const reply = earlier.find(({ input }) => last !== undefined && input?.by === last);
    return [last, reply && search.isOver(reply) ? reply : undefined];
  }),
  'the last change of the group at fault': atStandstill((search, chosen) => {
    const [changes = []] = lastChanges(search, chosen);
    const hasKey = (each: Reaction): boolean => search.focus.topic.length > 0 && trailOf(search).concernsKey(each);
    return narrowed(changes, hasKey).slice(0, 1);
  }),
  'what the groups have tried in vain': atStandstill((search) => {
    const inVain = attemptsOfGroups(search).filter((copies) => {
      const isRepeated = !search.isOver(copies[0]!) && !changesState(farthest(copies, search)!);
      return isRepeated || !copies.some(changesState);
    });
    return inVain.slice(0, 2).map((copies) => farthest(copies, search));
  }),
};

export const GROUPS: Rules = {
  'the last change of a node that waits for a group': atStandstill(({ earlier, unanswered }) => [
    earlier.find((each) => each.node === unanswered?.request.node && each.cause !== 'request' && changesState(each)),
  ]),
  'the last changes of the groups': atStandstill((search, chosen) => lastChanges(search, chosen).map(([last]) => last)),
  'the last input of a leader that has become silent': atStandstill((search, chosen) => {
    const group = lastChanges(search, chosen)[0]?.[0]?.group;
    const lead = lastElection(search, group, Infinity);
    const own = search.earlier.filter(
      ({ node, input, serves }) => !serves && [node, input?.send.actor].includes(lead?.node),
    );
    return lead !== undefined && search.isOver(own[0]!) ? [own[0]] : [];
  }),
  'the election that has deposed a node which still acts as the leader': (search, chosen) =>
    chosen.filter(actsAsLeader).map(({ node, group, index }) => {
      const lead = lastElection(search, group, index);
      return lead?.node === node ? undefined : lead;
    }),
};

export const GROUP_CONTEXT: Rules = {
  'a change of the leader between two steps': (search, chosen) =>
    chosen.map(({ group, index }) => {
      const lead = lastElection(search, group, index);
      return lead && chosen.some((each) => each.group === group && each.index < lead.index && actsAsLeader(each))
        ? lead
        : undefined;
    }),
  'the read': ({ focus }) => [focus.source],
  'earlier changes of the groups': atStandstill((search, chosen) =>
    [1, 2].flatMap((age) => lastChanges(search, chosen).map((changes) => changes[age])),
  ),
};

function actsAsLeader(step: Reaction): boolean {
  return (
    step.group !== undefined && (eventsOfKind(step, 'send').length > 0 || crossingIn(step, 'propose') !== undefined)
  );
}

function lastElection({ earlier }: CauseSearch, group: string | undefined, before: number): Reaction | undefined {
  return earlier.find((each) => each.cause === 'lead' && each.group === group && each.index < before);
}

function messageOf({ cause, origin, input }: Reaction): Sent | undefined {
  return cause === 'apply' ? origin?.input : input;
}

/** The messages between groups, and the commands that no client has asked for. Each has its copies, the latest first. */
function attemptsOfGroups({ earlier }: CauseSearch): Reaction[][] {
  const attempts = new Map<string, Reaction[]>();
  for (const each of earlier.filter(({ group, serves }) => group !== undefined && serves === undefined)) {
    const message = messageOf(each);
    const isOfOtherGroup = message?.by.group !== undefined && message.by.group !== each.group;
    const content = isOfOtherGroup ? contentOf(message.send) : crossingIn(each, 'apply')?.summary;
    if (content === undefined) continue;
    const name = `${each.group}\n${content}`;
    if (!attempts.has(name)) attempts.set(name, []);
    attempts.get(name)!.push(each);
  }
  return [...attempts.values()];
}

/**
 * Among the last attempts at each member of a group, the one that has come farthest.
 * @param attempts the latest first
 */
function farthest(attempts: readonly Reaction[], search: CauseSearch): Reaction | undefined {
  // The last attempt may still be on its way through the log when the run ends.
  const [applied] = attempts.filter((each) => each.cause === 'apply' && !search.isOver(each));
  const group = (applied ?? attempts.find((each) => each.group !== undefined))?.group;
  const own = attempts.filter((each) => each.group === group);
  const leader = lastElection(search, group, own[0]?.index ?? 0)?.node;
  const last = applied ?? narrowed(own, ({ node }) => node === leader)[0];
  return last?.entry === undefined
    ? last
    : search.oncePerEntry(own.filter(({ entry }) => entry === last.entry).reverse())[0];
}

/** For each group, the changes that no client has asked for, the latest first. The group at fault comes first. */
function lastChanges(search: CauseSearch, chosen: readonly Reaction[]): Reaction[][] {
  const { earlier, nodes } = search;
  const members = new Map<string | undefined, string>();
  for (const node of [
    ...nodes,
    ...[...chosen, ...earlier.filter(({ cause }) => cause === 'lead')].map((each) => each.node),
  ])
    if (!members.has(search.groupOf(node))) members.set(search.groupOf(node), node);
  members.delete(undefined);
  return [...members.values()].map((node) => {
    const own = earlier.filter((each) => each.node === node && each.cause !== 'start');
    const inputs = own.filter((each) => each.cause === 'apply' || each.cause === 'restore' || changesState(each));
    const changes = narrowed(inputs, ({ serves }) => serves === undefined, changesState);
    // Without a description, the first copy of a command is taken for the one that has had an effect.
    const firsts = new Map(
      changes.map((each) => [changesState(each) ? each : inputOf(each).map(textsIn).join(), each]),
    );
    return [...firsts.values()].sort((left, right) => right.index - left.index);
  });
}
