/**
 * Follows a value that a check finds lost, doubled or stale: to the step that wrote it, and to the step that lost it or
 * applied it again. It knows no protocol, so it goes by the data of commands and messages, and by descriptions.
 */
import type { DataFacts } from '#harness/trace/facts';

import { isRepeatedBy } from '../deliveries';
import { inputOf, valuesOf } from '../focus';
import { type Reaction, changesState, eventsOfKind, isFault, requestIn, textsIn } from '../reactions';
import { sourceOfAnswer } from '../relays';
import { CHAIN_MAX, type CauseSearch, type Found, type Rules, narrowed } from './cause-search';

/** A story has room for this many moves of a value. */
const MOVES_MAX = 2;

type Moment = Pick<Reaction, 'node' | 'index'>;

/** A request that writes, with the value by which it is recognized in a result. */
interface Write {
  readonly request: Reaction;
  readonly value?: string;
}

export const VALUES: Rules = {
  'the steps that have written the value': (search) => trailOf(search).writes(),
  'the steps that have moved or lost it': (search) => trailOf(search).moves(),
  'the read, unless a step has produced the state that it returns': ({ focus: { source }, subject }, chosen) => {
    const isFound = (value: string): boolean => subject.values?.yours?.includes(value) === true;
    const last = chosen.filter(({ group }) => group === source?.group).sort((a, b) => b.index - a.index)[0];
    const isLast = chosen.every(({ index }) => index <= (last?.index ?? 0));
    return source?.cause === 'apply' && !(isLast && [...(last?.changes.values() ?? [])].some(isFound)) ? [source] : [];
  },
  'the write before one that had no effect': (search) => trailOf(search).previousWrite(),
};

export const WRITERS: Rules = {
  'the calls whose values are lost or surplus': (search) => {
    const { lost, surplus } = trailOf(search);
    return [lost?.request, surplus?.request];
  },
};

export const REPETITIONS: Rules = {
  'the first copy of a message or command that has taken effect twice': ({ all }, chosen) =>
    chosen.map((again) => all.find((each) => isRepeatedBy(each, again) && changesState(each) && changesState(again))),
};

const trails = new WeakMap<CauseSearch, ValueTrail>();

export function trailOf(search: CauseSearch): ValueTrail {
  if (!trails.has(search)) trails.set(search, new ValueTrail(search));
  return trails.get(search)!;
}

class ValueTrail {
  /** The write that the result lacks, and the one that it has too often or should no longer have. */
  readonly lost: Write | undefined;
  readonly surplus: Write | undefined;
  private readonly key: string | undefined;
  /** The earlier requests for the key, the latest first. */
  private readonly requests: readonly Reaction[];
  /** The fields of descriptions in which the values of these requests appear. */
  private readonly valueFields = new Set<string>();
  /** These, and the fields that change together with them when the key moves, such as the phase of its shard. */
  private readonly keyFields: ReadonlySet<string>;

  constructor(private readonly search: CauseSearch) {
    const { earlier, focus, subject, proofs } = search;
    const key = (this.key = focus.topic[0]);
    this.requests = earlier.filter(
      (each) => each.cause === 'request' && (key === undefined || textsIn(requestIn(each)).includes(key)),
    );
    for (const each of earlier.filter(({ serves }) => this.requests.includes(serves!))) {
      const values = textsIn(requestIn(each.serves!)).filter((value) => value !== key);
      for (const name of each.changes.keys())
        if (values.some((value) => gainIn(each, name, value) > 0)) this.valueFields.add(name);
    }
    const movesKey = (each: Reaction): boolean =>
      this.carriesKey(each) || [...each.changes.keys()].some((name) => this.valueFields.has(name));
    const moves = earlier.filter((each) => each.cause === 'apply' && each.serves === undefined && movesKey(each));
    // A number, such as that of a configuration, counts for all keys.
    const phases = moves.flatMap(({ changes, description }) =>
      [...changes.keys()].filter((name) => typeof description?.[name] === 'string'),
    );
    this.keyFields = new Set([...this.valueFields, ...phases]);
    const { expected = [], yours = [] } = subject.difference ?? {};
    const [lost, surplus] = [this.writeOf(expected, yours), this.writeOf(yours, expected)];
    // A result such as a sum does not show its writes. Then we take those that the run or the check points to.
    const isHidden = subject.values?.yours !== undefined && focus.request !== undefined && !lost && !surplus;
    const updates = isHidden ? this.requests.filter((each) => !this.isRead(each)) : [];
    const repeated = updates.find((request) => this.executionsOf({ request }).length > 1);
    const last = isHidden ? (proofs[0] ?? (repeated ? undefined : updates.find(({ answer }) => answer))) : undefined;
    this.lost = lost ?? (last && { request: last });
    this.surplus = surplus ?? (repeated && { request: repeated });
  }

  /** The last write whose value occurs more often in `more` than in `fewer`. */
  private writeOf(more: readonly string[], fewer: readonly string[]): Write | undefined {
    const writes = this.requests.flatMap((request) =>
      (requestIn(request).values ?? []).flatMap((value) =>
        String(value) !== this.key && count(more, value) > count(fewer, value) ? { request, value: String(value) } : [],
      ),
    );
    const isWhole = ({ value }: { value: string }): boolean =>
      !writes.some((other) => other.value !== value && other.value.includes(value));
    return narrowed(
      writes,
      isWhole,
      ({ request }) => request.answer !== undefined,
      ({ request }) => this.search.proofs.includes(request),
    )[0];
  }

  /** A request like the wrong one is taken for a read, unless it visibly changes a node that it has reached. */
  private isRead(request: Reaction): boolean {
    const [own, wrong] = [requestIn(request), requestIn(this.search.focus.request ?? request)];
    const source = sourceOfAnswer(request);
    const isAlike = own.method === wrong.method && textsIn(own).join('\n') === textsIn(wrong).join('\n');
    return isAlike && this.search.focus.request !== undefined && !(source && changesState(source));
  }

  /** The reactions in which a write has probably taken effect, in the order of the run. */
  executionsOf({ request, value }: Write): Reaction[] {
    const { search } = this;
    const copies = search.all.filter((each) => each.serves === request && !isFault(each));
    const applied = copies.filter(({ cause }) => cause === 'apply');
    // A copy whose reply has other words than the final one was refused.
    const accepted = wordsOfReply(sourceOfAnswer(request));
    const refused = applied.filter((each) => accepted && ![accepted, ''].includes(wordsOfReply(each)));
    const isAccepted = ({ entry }: Reaction): boolean => !refused.some((each) => each.entry === entry);
    if (applied.length > 0)
      return search.oncePerEntry(narrowed(applied, (each) => this.gain(each, value) > 0, isAccepted, changesState));
    // A node that has not proposed the request has only refused it.
    const others = copies.filter((each) => each.group === undefined || changesState(each));
    const nodes = [search.nodes[0], sourceOfAnswer(request)?.node];
    const node = nodes.find((name) => others.some((each) => each.node === name));
    return narrowed(
      others.filter((each) => each.node === node),
      changesState,
    );
  }

  /** Where the lost value was written and acknowledged, and where the surplus one was applied first and last. */
  writes(): Found {
    const { lost, surplus } = this;
    const repeats = surplus === undefined ? [] : this.executionsOf(surplus);
    const written = lost === undefined ? [] : this.executionsOf(lost);
    const isAfterLost = (repeats.at(-1)?.index ?? 0) > (written[0]?.index ?? Infinity);
    const again = repeats.length > 1 || lost === undefined || isAfterLost ? [repeats.at(-1), repeats[0]] : [];
    if (lost === undefined) return again;
    if (written.some((each) => this.gain(each, lost.value) > 0)) return [written[0], ...again];
    return [...decisionOf(lost.request), written[0], ...again];
  }

  /** The steps that have moved, replaced or removed the state of the key since the write, the decisive one first. */
  moves(): Found {
    const { lost, surplus, search } = this;
    const repeats = surplus === undefined ? [] : this.executionsOf(surplus);
    // A doubled value needs the way between its two executions, on which the memory of the first one was lost.
    if (repeats.length > 1)
      return narrowed(this.movesBefore(repeats.at(-1)!, repeats[0]!), (move) => this.carriesKey(move)).slice(
        0,
        MOVES_MAX,
      );
    const [written] = lost === undefined ? repeats : this.executionsOf(lost);
    if (written === undefined || search.nodes[0] === undefined) return [];
    // A write that had no effect needs the state that it has met.
    if (lost?.value !== undefined && this.valueFields.size > 0 && this.gain(written, lost.value) === 0)
      return [this.lastMove(written, -1, written)].filter((move) => move && this.concernsKey(move));

    const read = search.focus.source ?? { node: search.nodes[0], index: search.focus.end };
    const moves = this.movesBefore(read, written);
    const lacking = moves.filter((move) => move.index > written.index && !this.hasLostValue(move));
    const decisive = narrowed(lacking, (move) => this.carriesKey(move)).at(-1) ?? moves[0];
    // A value that was written elsewhere may have missed a move of its key.
    const atWriter = this.isSameMachine(written, read.node) ? undefined : this.lastMove(written, -1, written);
    const before = decisive && moves[moves.indexOf(decisive) + 1];
    const isLateWrite = decisive === undefined || (senderOf(decisive) ?? decisive).index < written.index;
    const losses = search.all.filter((each) => each.cause === 'apply' && this.gain(each, lost?.value) < 0);
    const isLossTold = moves.some((move) => this.gain(move, lost?.value) < 0);
    const [loss] = isLateWrite || isLossTold ? [] : search.oncePerEntry(losses).slice(-1);
    return [decisive, before ?? (isLateWrite ? atWriter : undefined), moves[0], loss];
  }

  private isSameMachine(step: Reaction, node: string): boolean {
    return step.node === node || (step.group !== undefined && step.group === this.search.groupOf(node));
  }

  /** Goes back from a step along the commands, messages and snapshots that have brought its state, until the write. */
  private movesBefore(step: Moment, written: Reaction, room = CHAIN_MAX): Reaction[] {
    const own = this.search.earlier.find(
      ({ node, index, entry }) => node === step.node && index < step.index && entry && entry === written.entry,
    );
    const move = this.lastMove(step, this.isSameMachine(written, step.node) ? (own ?? written).index : -1, written);
    if (move === undefined || room === 0) return [];
    const from = this.carriesKey(move) || senderOf(move)?.group !== undefined ? senderOf(move) : move;
    const hasLostIt = move.cause !== 'restore' && this.gain(move, this.lost?.value) < 0;
    const isOver = from === undefined || from.index < written.index || hasLostIt;
    return [move, ...(isOver ? [] : this.movesBefore(from, written, room - 1))];
  }

  /** The reaction of a node between two positions that has most probably changed the state of the key. */
  private lastMove({ node, index }: Moment, since: number, written: Reaction): Reaction | undefined {
    const own = this.search.past.filter((each) => each.node === node && each.index < index && each.index > since);
    // A snapshot replaces everything that came before it.
    const current = own.slice(0, own.findIndex(({ cause }) => cause === 'restore') + 1 || own.length);
    const acts = current.filter((each) =>
      each.group === undefined
        ? !isFault(each)
        : each.cause === 'apply' || each.cause === 'restore' || changesState(each),
    );
    const isSuspect = (each: Reaction): boolean =>
      each.serves === undefined || (each.index > written.index && !this.isOrdinary(each.serves));
    const suspects = acts.filter(isSuspect);
    // If the description shows the values, a step without a change has done nothing.
    const isEffective = (each: Reaction): boolean =>
      this.valueFields.size === 0 || changesState(each) || each.cause === 'restore';
    const guesses = [(each: Reaction) => this.carriesKey(each), (each: Reaction) => !this.hasLostValue(each)];
    const ofKey = suspects.filter((each) => this.concernsKey(each));
    const last = narrowed(ofKey, isEffective, ...(this.valueFields.size > 0 ? [] : guesses))[0];
    const losing = acts.find((each) => this.gain(each, this.lost?.value) < 0);
    // A loss before the key has come back was only its deletion after a move.
    if (losing !== undefined && (last === undefined || !this.carriesKey(last) || last.index <= losing.index))
      return losing;
    return (
      last ??
      narrowed(
        suspects.filter((each) => each.group !== undefined && isEffective(each)),
        changesState,
      )[0]
    );
  }

  /** How many more times the description of a node shows a value after a reaction than before it. */
  private gain(reaction: Reaction, value: string | undefined): number {
    const names = [...reaction.changes.keys()].filter((name) => this.valueFields.has(name));
    return value === undefined ? 0 : names.reduce((sum, name) => sum + gainIn(reaction, name, value), 0);
  }

  /** Whether the input of a reaction brings a state of the key. */
  private carriesKey(reaction: Reaction): boolean {
    const hasKey = ({ names = [], ...facts }: DataFacts): boolean => [...textsIn(facts), ...names].includes(this.key!);
    return reaction.cause === 'restore' || inputOf(reaction).some(hasKey);
  }

  concernsKey(reaction: Reaction): boolean {
    return this.carriesKey(reaction) || [...reaction.changes.keys()].some((name) => this.keyFields.has(name));
  }

  /** Whether a request is of a kind that the check understands, so that it is not to blame. */
  private isOrdinary(serves: Reaction): boolean {
    const { focus, subject } = this.search;
    const { method, values = [] } = requestIn(serves);
    const known = [focus.request, this.lost?.request, this.surplus?.request];
    const results = [...(subject.values?.expected ?? []), ...(subject.values?.yours ?? [])];
    const isOfOtherKey = values.length > 0 && !this.requests.includes(serves);
    const isInResult = values.some((value) => count(results, value) > 0);
    return isOfOtherKey || isInResult || known.some((each) => each && requestIn(each).method === method);
  }

  /** A text that grows by appending is a beginning of the expected one. */
  private hasLostValue(reaction: Reaction): boolean {
    const [value, expected] = [this.lost?.value, this.search.subject.values?.expected ?? []];
    const isVersion = (text: string): boolean => expected.some((each) => each.startsWith(text));
    return value !== undefined && [...valuesOf(reaction)].some((text) => text.includes(value) && isVersion(text));
  }

  /** The update before the lost one, which may be the reason why that was ignored. */
  previousWrite(): Found {
    const { lost } = this;
    const source = lost && sourceOfAnswer(lost.request);
    if (source?.cause !== 'apply' || source.serves !== lost!.request) return [];
    if (this.executionsOf(lost!).some((each) => this.gain(each, lost!.value) > 0)) return [];
    if (this.valueFields.size === 0 && this.moves().some(Boolean)) return [];
    const applied = this.search.earlier.filter(
      ({ cause, serves, index }) => cause === 'apply' && serves && serves !== source.serves && index < source.index,
    );
    const isUpdate = ({ serves }: Reaction): boolean => this.requests.includes(serves!) && !this.isRead(serves!);
    return this.search.oncePerEntry(narrowed(applied, changesState, isUpdate).reverse()).slice(-1);
  }
}

/** The step that has decided an answer. If that was about another request, also the step that has mixed them up. */
export function decisionOf(request: Reaction): Found {
  const [source, relay] = [sourceOfAnswer(request), request.answer?.by];
  const replied = textsIn(relay?.input?.send.data);
  const isFaithful = textsIn(request.end?.data).every((value) => replied.includes(value));
  const isOwn = (source?.displaced ?? source)?.serves === request;
  return [source, source?.displaced, isOwn && isFaithful ? undefined : relay];
}

/** The reaction that has sent the message, or saved the snapshot, that a step handles. */
function senderOf({ cause, origin, input }: Reaction): Reaction | undefined {
  return cause === 'apply' ? origin?.input?.by : (origin ?? input?.by);
}

function wordsOfReply(step: Reaction | undefined): string {
  const [reply] = step === undefined ? [] : eventsOfKind(step, 'send');
  return (reply?.data.values ?? []).filter((value) => typeof value !== 'number').join('\n');
}

/** How often a value occurs in some texts. Only a text can be a part of another one. */
function count(texts: readonly string[], value: string | number | boolean): number {
  const occurrences = (text: string): number =>
    typeof value === 'string' ? text.split(value).length - 1 : Number(text === String(value));
  return texts.reduce((sum, text) => sum + occurrences(text), 0);
}

function gainIn({ changes, before }: Reaction, field: string, value: string): number {
  return count([changes.get(field)!], value) - count([before.get(field)!], value);
}
