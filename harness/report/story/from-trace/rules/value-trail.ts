/**
 * Finds the writes whose values a check has found lost, doubled or stale, and the steps in which they took effect. It
 * knows no protocol, so it goes by the data of commands and messages, and by the descriptions of the nodes.
 */
import type { DataFacts, PlainValue } from '#harness/trace/facts';

import { inputOf, valuesOf } from '../focus';
import { type Reaction, changesState, eventsOfKind, isFault, requestIn, textsIn } from '../reactions';
import { sourceOfAnswer } from '../relays';
import { type CauseSearch, narrowed } from './cause-search';

export interface Write {
  readonly request: Reaction;
  /** The value by which it is recognized in a result. Missing if the result does not show its writes, as a sum. */
  readonly value: PlainValue | undefined;
  /** The reactions in which it has probably taken effect, in the order of the run. */
  readonly executions: readonly Reaction[];
}

const trails = new WeakMap<CauseSearch, ValueTrail>();

export function trailOf(search: CauseSearch): ValueTrail {
  if (!trails.has(search)) trails.set(search, new ValueTrail(search));
  return trails.get(search)!;
}

export class ValueTrail {
  /** The write that the result lacks, and the one that it has too often or should not have any more. */
  readonly lost: Write | undefined;
  readonly surplus: Write | undefined;
  private readonly key: string | undefined;
  /** The earlier requests for the key, the latest first. */
  private readonly requests: ReadonlySet<Reaction>;
  /** The fields of descriptions in which the values of these requests appear. */
  private readonly valueFields: ReadonlySet<string>;
  /** These, and the fields that change when the key moves, such as the phase of its shard. */
  private readonly keyFields: ReadonlySet<string>;

  constructor(readonly search: CauseSearch) {
    const { earlier, focus, subject } = search;
    this.key = focus.topic[0];
    const hasKey = (each: Reaction): boolean => this.key === undefined || textsIn(requestIn(each)).includes(this.key);
    this.requests = new Set(earlier.filter((each) => each.cause === 'request' && hasKey(each)));
    this.valueFields = this.findValueFields();
    this.keyFields = this.findKeyFields();

    const { expected = [], yours = [] } = subject.difference ?? {};
    const [lost, surplus] = [this.findWrite(expected, yours), this.findWrite(yours, expected)];
    const isWrongAnswer = focus.request !== undefined && subject.values?.yours !== undefined;
    [this.lost, this.surplus] = lost || surplus || !isWrongAnswer ? [lost, surplus] : this.guessWrites();
  }

  get isFound(): boolean {
    return (this.lost ?? this.surplus) !== undefined;
  }

  /** Whether the descriptions show the followed value, so that the story needs no other changes of the state. */
  get isVisible(): boolean {
    return [this.lost, this.surplus].some((write) => write !== undefined && this.isVisiblyWritten(write));
  }

  /** Whether the descriptions show what clients write, so that a step without a change has done nothing. */
  get showsValues(): boolean {
    return this.valueFields.size > 0;
  }

  /** How many more times the description of a node shows a value after a reaction than before it. */
  gain(reaction: Reaction, value: PlainValue | undefined): number {
    const names = [...reaction.changes.keys()].filter((name) => this.valueFields.has(name));
    return value === undefined ? 0 : names.reduce((sum, name) => sum + gainIn(reaction, name, value), 0);
  }

  isVisiblyWritten({ executions, value }: Write): boolean {
    return executions.some((each) => this.gain(each, value) > 0);
  }

  /** How far the lost write has come on its way to the node that lacks it, if no log carries it there. */
  get copyForReader(): Reaction | undefined {
    const { lost, search } = this;
    const own = search.earlier.filter(({ node, group }) => node === search.nodes[0] && group === undefined);
    const copies = own.filter(({ serves }) => lost?.value !== undefined && serves === lost.request);
    return narrowed(copies, ({ cause }) => cause === 'delivery', changesState)[0];
  }

  /** That copy, if the description shows that it had no effect. */
  get ignored(): Reaction | undefined {
    const copy = this.copyForReader;
    return this.showsValues && copy?.cause === 'delivery' && !changesState(copy) ? copy : undefined;
  }

  /** Whether a step visibly ignores the lost value, or removes it without sending it to another node. */
  isLossIn(step: Reaction): boolean {
    const value = this.lost?.value;
    if (step === this.ignored) return true;
    if (value === undefined || this.gain(step.restart ?? step, value) >= 0) return false;
    return eventsOfKind(step, 'send').every(({ data }) => count(textsIn(data.request ?? data), value) === 0);
  }

  /** Whether the input of a reaction brings a state of the key. */
  carriesKey(reaction: Reaction): boolean {
    const hasKey = ({ names = [], ...facts }: DataFacts): boolean => [...textsIn(facts), ...names].includes(this.key!);
    return reaction.cause === 'restore' || inputOf(reaction).some(hasKey);
  }

  concernsKey(reaction: Reaction): boolean {
    return this.carriesKey(reaction) || [...reaction.changes.keys()].some((name) => this.keyFields.has(name));
  }

  /** Whether a reaction has the lost value, in the expected text or in its beginning, as before an append. */
  hasLostValue(reaction: Reaction): boolean {
    const [value, expected] = [this.lost?.value, this.search.subject.values?.expected ?? []];
    const versions = [...valuesOf(reaction)].filter((text) => expected.some((each) => each.startsWith(text)));
    return value !== undefined && count(versions, value) > 0;
  }

  /** Whether a request may have changed the key. One like the wrong request is a read, unless it changes its node. */
  isUpdate(request: Reaction): boolean {
    const [wrong, source] = [this.search.focus.request, sourceOfAnswer(request)];
    const nameOf = (each: Reaction): string => [requestIn(each).method, ...textsIn(requestIn(each))].join('\n');
    const isRead = wrong !== undefined && nameOf(request) === nameOf(wrong) && !(source && changesState(source));
    return this.requests.has(request) && !isRead;
  }

  /** Whether a request is for another key, or of a kind that the check understands. It is then not to blame. */
  isOrdinary(request: Reaction): boolean {
    const { method, values = [] } = requestIn(request);
    const known = [this.search.focus.request, this.lost?.request, this.surplus?.request];
    if (known.some((each) => each !== undefined && requestIn(each).method === method)) return true;
    return values.length > 0 && (!this.requests.has(request) || this.valuesInResult(request).length > 0);
  }

  /** The values of a request that the expected or the found result has. */
  private valuesInResult(request: Reaction): PlainValue[] {
    const { values, difference } = this.search.subject;
    const results = [values, difference].flatMap((sides) => [...(sides?.expected ?? []), ...(sides?.yours ?? [])]);
    return (requestIn(request).values ?? []).filter((value) => String(value) !== this.key && count(results, value) > 0);
  }

  private findValueFields(): Set<string> {
    const copies = this.search.earlier.filter(({ serves }) => serves !== undefined && this.requests.has(serves));
    const names = narrowed(copies, ({ cause }) => cause === 'apply').flatMap((each) => {
      const values = this.valuesInResult(each.serves!);
      return [...each.changes.keys()].filter((name) => values.some((value) => gainIn(each, name, value) > 0));
    });
    return new Set(names);
  }

  private findKeyFields(): Set<string> {
    const movesKey = (each: Reaction): boolean =>
      this.carriesKey(each) || [...each.changes.keys()].some((name) => this.valueFields.has(name));
    const moves = this.search.earlier.filter((each) => each.cause === 'apply' && !each.serves && movesKey(each));
    // Numbers are left out, because that of a configuration changes for all keys.
    const phases = moves.flatMap(({ changes, description }) =>
      [...changes.keys()].filter((name) => typeof description?.[name] === 'string'),
    );
    return new Set([...this.valueFields, ...phases]);
  }

  /** The last write whose value occurs more often in `more` than in `fewer`. */
  private findWrite(more: readonly string[], fewer: readonly string[]): Write | undefined {
    const writes = [...this.requests]
      .flatMap((request) => this.valuesInResult(request).map((value) => ({ request, value })))
      .filter(({ value }) => count(more, value) > count(fewer, value));
    const texts = [...new Set(writes.map(({ value }) => String(value)))];
    const [write] = narrowed(
      writes,
      // "a1" is missing as a part of "a12", too.
      ({ value }) => count(texts, value) === 1,
      ({ request }) => request.answer !== undefined,
      ({ request }) => this.search.proofs.includes(request),
    );
    return write && this.follow(write.request, write.value);
  }

  /** The update that the check names or else the last one, and an update that was executed twice. */
  private guessWrites(): [lost: Write | undefined, surplus: Write | undefined] {
    const updates = [...this.requests].filter((each) => this.isUpdate(each));
    const repeated = updates.find((each) => this.follow(each).executions.length > 1);
    const [last = repeated ? undefined : updates.find(({ answer }) => answer)] = this.search.proofs;
    return [last && this.follow(last), repeated && this.follow(repeated)];
  }

  private follow(request: Reaction, value?: PlainValue): Write {
    const { search } = this;
    const copies = search.all.filter((each) => each.serves === request && !isFault(each));
    const [applied, source] = [copies.filter(({ cause }) => cause === 'apply'), sourceOfAnswer(request)];
    if (applied.length === 0) {
      // A member of a group that has not changed has only refused or proposed the request.
      const others = copies.filter((each) => each.group === undefined || changesState(each));
      const effective = narrowed(others, (each) => this.gain(each, value) > 0);
      const node = [search.nodes[0], source?.node].find((name) => effective.some((each) => each.node === name));
      const own = effective.filter((each) => each.node === node);
      return { request, value, executions: narrowed(own, changesState) };
    }

    // A copy whose reply has other words than the final one was refused.
    const refused = applied.filter((each) => source && ![wordsOfReply(source), ''].includes(wordsOfReply(each)));
    const isAccepted = ({ entry }: Reaction): boolean => !refused.some((each) => each.entry === entry);
    const effective = narrowed(applied, (each) => this.gain(each, value) > 0, isAccepted, changesState);
    return { request, value, executions: search.oncePerEntry(effective) };
  }
}

function wordsOfReply(step: Reaction): string {
  const { values = [] } = eventsOfKind(step, 'send')[0]?.data ?? {};
  return values.filter((value) => typeof value !== 'number').join('\n');
}

/** How often a value occurs in some texts. Only a text that is not empty counts as a part of another one. */
export function count(texts: readonly string[], value: PlainValue): number {
  const occurrences = (text: string): number =>
    typeof value === 'string' && value !== '' ? text.split(value).length - 1 : Number(text === String(value));
  return texts.reduce((sum, text) => sum + occurrences(text), 0);
}

function gainIn({ changes, before }: Reaction, field: string, value: PlainValue): number {
  return count([changes.get(field)!], value) - count([before.get(field)!], value);
}
