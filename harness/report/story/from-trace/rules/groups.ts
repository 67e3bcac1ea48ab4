/** The rules of evidence for services on Raft. The members of a group have one state, so they count as one machine. */
import { inputOf } from '../focus';
import { type Reaction, changesState, contentOf, crossingIn, messageOf, textsIn } from '../reactions';
import {
  type CauseSearch,
  type Found,
  type Rule,
  type Rules,
  SHORT_STORY,
  hasSameEffect,
  narrowed,
} from './cause-search';
import { trailOf } from './value-trail';

/** A story without a value to follow shows the state at which the groups have arrived, and what they keep trying. */
function atStandstill(rule: Rule): Rule {
  return (search, chosen, silence) => {
    const { loss, end } = search.focus.request ?? {};
    const hasArrived = loss === undefined && end?.data.outcome !== 'refused';
    const isOfClerk = chosen.some((step) => isMistakeOfClerk(step, search));
    return hasArrived && !isOfClerk && !trailOf(search).isFound ? rule(search, chosen, silence) : [];
  };
}

/** Whether a step shows that a clerk has given up after a reply, or that it keeps asking a follower. */
function isMistakeOfClerk(step: Reaction, search: CauseSearch): boolean {
  const { cause, group, input, serves, isLeader } = step;
  if (group !== undefined) return cause === 'delivery' && serves !== undefined && !isLeader;
  return input?.by.group !== undefined && input.by.serves !== undefined && search.isOver(step);
}

export const REPLICAS: Rules = {
  'the first step after which the members of a group differ': (search, chosen) =>
    chosen.some(({ unrestored = [] }) => unrestored.length > 0) ? [] : findDivergence(search),
};

/** An entry with different effects, a snapshot that was restored wrongly, or a change outside of the log. */
function findDivergence({ all }: CauseSearch): Reaction[] {
  const firsts = new Map<string, Reaction>();
  for (const each of all.filter(({ cause }) => cause !== 'start')) {
    const { cause, entry, replicated = [], unrestored = [] } = each;
    if (entry === undefined) {
      if ((cause === 'restore' ? unrestored : replicated).length > 0) return [each];
    } else if (!firsts.has(entry)) firsts.set(entry, each);
    else if (!hasSameEffect(firsts.get(entry)!, each)) return [each, firsts.get(entry)!];
  }
  return [];
}

export const STANDSTILL: Rules = {
  'the last attempt of a request without an answer, and the one that had an effect': atStandstill((search) => {
    const { unanswered, earlier } = search;
    const attempts = earlier.filter(({ serves }) => serves !== undefined && serves === unanswered?.request);
    const last = farthest(attempts, search);
    // If nothing follows the reply, the node that waits for it has stopped.
    const reply = earlier.find(({ input }) => last !== undefined && input?.by === last);
    return [
      last,
      reply && search.isOver(reply) ? reply : undefined,
      attempts.findLast((each) => each.cause === 'apply' && changesState(each)),
    ];
  }),
  'a lost question that is never repeated': atStandstill((_search, _chosen, silence) =>
    silence?.last.cause === 'loss' ? [silence.last] : [],
  ),
  'what the groups have tried in vain': atStandstill((search) =>
    attemptsOfGroups(search)
      .filter((copies) => isInVain(copies, search))
      // The first attempt that fails can block the later ones.
      .sort((one, other) => one.at(-1)!.index - other.at(-1)!.index)
      .slice(0, 2)
      .flatMap((copies, i) => courseOf(copies, search).slice(0, i === 0 ? undefined : 1)),
  ),
  'the last change of the group at fault': atStandstill((search, chosen) => {
    const [changes = []] = lastChanges(search, chosen);
    const hasKey = (each: Reaction): boolean => search.focus.topic.length > 0 && trailOf(search).concernsKey(each);
    return chosen.length < SHORT_STORY || search.unanswered ? narrowed(changes, hasKey).slice(0, 1) : [];
  }),
};

export const GROUPS: Rules = {
  'the last change of a waiting clerk, or else those of the groups': atStandstill((search, chosen) => {
    const { earlier, unanswered } = search;
    const isExplained = chosen.length >= SHORT_STORY + (unanswered ? 1 : 0) || findDivergence(search).length > 0;
    if (isExplained) return [];
    const ofClerk = earlier.find(
      (each) => each.node === unanswered?.request.node && each.cause === 'delivery' && changesState(each),
    );
    return ofClerk ? [ofClerk] : lastChanges(search, chosen).map(([last]) => last);
  }),
  'the election of another leader than the node that is asked': (search, chosen) =>
    chosen
      .filter((each) => each.isLeader || (each.group && each.serves && each.cause === 'delivery'))
      .map(({ node, group, index }) => {
        const lead = lastElection(search, group, index);
        return lead?.node === node ? undefined : lead;
      }),
};

export const GROUP_CONTEXT: Rules = {
  'the elections since a step': (search, chosen) =>
    chosen.filter(actsAsLeader).map(({ group, index }) => {
      const lead = lastElection(search, group, Infinity);
      return lead !== undefined && lead.index > index ? lead : undefined;
    }),
  'earlier changes of the groups, in a short story': atStandstill((search, chosen) =>
    chosen.length < SHORT_STORY ? lastChanges(search, chosen).map(([, before]) => before) : [],
  ),
};

/**
 * An attempt, and the changes around it: the one that has ended it at its sender, the last one of its receiver, and the
 * one that has begun it.
 * @param copies the latest first
 */
function courseOf(copies: readonly Reaction[], search: CauseSearch): Found {
  const sends = copies.flatMap((each) => messageOf(each)?.by ?? []).filter(({ group }) => group !== undefined);
  const [first, last] = [sends.at(-1), sends[0]];
  const start = first && changesAt(first.node, search).find(({ index }) => index <= first.index);
  const since =
    last && search.isOver(last) ? changesAt(last.node, search).filter(({ index }) => index > last.index) : [];
  const end = since.at(-1);
  // If a reply has ended the attempt, the copy that has got this reply matters.
  const attempt = copies.find((each) => end && each === messageOf(end)?.by) ?? farthest(copies, search)!;
  return [attempt, end, changesAt(attempt.node, search).find(({ index }) => index < attempt.index), start];
}

/** Whether no copy of an attempt has had an effect, or it is still repeated without one. */
function isInVain(copies: readonly Reaction[], search: CauseSearch): boolean {
  return !copies.some(changesState) || (!search.isOver(copies[0]!) && !changesState(farthest(copies, search)!));
}

function actsAsLeader({ isLeader }: Reaction): boolean {
  return isLeader === true;
}

function lastElection({ earlier }: CauseSearch, group: string | undefined, before: number): Reaction | undefined {
  return earlier.find((each) => each.cause === 'lead' && each.group === group && each.index < before);
}

/** The copies of each message between groups, and of each command that no client has asked for, the latest first. */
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
  const recent = narrowed(attempts, (each) => !search.isOver(each));
  const group = (applied ?? recent.find((each) => each.group !== undefined))?.group;
  const own = recent.filter((each) => each.group === group);
  const leader = lastElection(search, group, own[0]?.index ?? 0)?.node;
  const last = applied ?? narrowed(own, ({ node }) => node === leader)[0];
  return last?.entry === undefined
    ? last
    : search.oncePerEntry(own.filter(({ entry }) => entry === last.entry).reverse())[0];
}

/** The changes of one member of each group. The group at fault comes first. */
function lastChanges(search: CauseSearch, chosen: readonly Reaction[]): Reaction[][] {
  const steps = [...chosen, ...search.earlier.filter(({ cause }) => cause === 'lead')];
  const members = new Map<string | undefined, string>();
  for (const node of [...search.nodes, ...steps.map((each) => each.node)])
    if (!members.has(search.groupOf(node))) members.set(search.groupOf(node), node);
  members.delete(undefined);
  return [...members.values()].map((node) => changesAt(node, search));
}

/** The changes of a member that no client has asked for, the latest first. */
function changesAt(node: string, { earlier }: CauseSearch): Reaction[] {
  const own = earlier.filter((each) => each.node === node && each.cause !== 'start');
  const inputs = own.filter((each) => each.cause === 'apply' || each.cause === 'restore' || changesState(each));
  const changes = narrowed(
    inputs.filter((each) => each.serves === undefined || changesState(each)),
    ({ serves }) => serves === undefined,
    changesState,
  );
  // Without a description, the first copy of a command is taken for the one that has had an effect.
  const firsts = new Map(changes.map((each) => [changesState(each) ? each : inputOf(each).map(textsIn).join(), each]));
  return [...firsts.values()].sort((left, right) => right.index - left.index);
}
