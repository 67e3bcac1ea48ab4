import { renamed, withNames } from '#harness/trace/renamed';
import { type TraceEvent, ofKind } from '#harness/trace/trace';
import type { CheckSubject } from '#harness/verdict/subject';

/** The part of a run that failed. */
export interface FailingPart {
  /** The events, with each actor renamed to the name that the test gave it. */
  readonly events: readonly TraceEvent[];
  /**
   * Whether the subjects (the nodes, stores or peers under test) act only when the test calls them. Then only the order
   * of the events matters, not their time.
   */
  readonly isScripted: boolean;
  /**
   * The number of nodes, stores or peers under test that are omitted, because they belong to parts of the test that
   * passed.
   */
  readonly leftOut: number;
  /** Whether the marked clause was broken in one of the parts that passed. Default: false. */
  readonly followsClause?: boolean;
  /** The names that the test gave its nodes, stores or peers, keyed by their actor names in the trace. */
  readonly names: ReadonlyMap<string, string>;
}

/** A node, store or peer that the test created (see `NoteData.subject`), and when it was created. */
interface Subject {
  readonly actor: string;
  readonly name: string;
  readonly kind: string;
  readonly madeAt: number;
}

/**
 * Extracts the failing part of a test that creates several groups of *subjects* (the nodes, stores or peers under test)
 * one after the other. It keeps the subjects that were active after the last subject was created, or since a call
 * has broken a clause on its store. Events of other actors are kept from the moment at which the first kept subject was
 * created. If the failed check names an earlier write, the calls after that write are left out first.
 */
export function failingPart(whole: readonly TraceEvent[], { writeNumber }: CheckSubject = {}): FailingPart {
  const trace = writeNumber === undefined ? whole : withoutCallsAfter(writeNumber, whole);
  const subjects = subjectsIn(trace);
  const own = subjects.filter((subject) => subject.kind !== 'shared' || beginsLastCase(subject, subjects));
  const shown = shownSubjects(trace, own, findBrokenCall(trace, subjects));
  const hidden = new Set(own.map(({ actor }) => actor));
  for (const { actor } of shown) hidden.delete(actor);
  const start = Math.min(...shown.map(({ madeAt }) => madeAt), trace.length);
  const kept = trace.filter(
    (event, i) => (i >= start || own.length === 0) && !hidden.has(event.actor) && event.kind !== 'subject',
  );
  const present = new Set(kept.map(({ actor }) => actor));
  const shared = subjects.filter((subject) => !own.includes(subject) && present.has(subject.actor));
  // Subjects (the nodes, stores or peers under test) that are not shown need names too, because a message may be
  // addressed to one of them.
  const silent = own.filter((subject) => !shown.includes(subject)).reverse();
  const names = namesOf([...shown, ...shared, ...silent]);
  const leftOut = silent.filter(({ madeAt }) => madeAt < start).length;
  const labNodes = labNodeNames(trace);
  // The `Disk` of a lab opens readers itself, so its solution knows none. Closing one marks the end of a read.
  const told = kept.filter(({ kind, actor, data }) => !(kind === 'reader' && data.opened && labNodes.has(actor)));
  return {
    events: told.map((event) => renamed(labNodes.size === 0 ? event : ofLab(event, labNodes), names)),
    isScripted: shown.some(({ kind }) => kind !== 'store'),
    leftOut,
    ...(leftOut > 0 && trace.slice(0, start).some(({ kind }) => kind === 'clause') && { followsClause: true }),
    names,
  };
}

/** If a test introduces an actor again, as a new object or in a new group, the actor's story begins again there. */
function subjectsIn(trace: readonly TraceEvent[]): readonly Subject[] {
  const subjects = trace.flatMap(({ actor, kind, data }, madeAt) =>
    kind === 'subject' ? [{ actor, name: data.name, kind: data.kind ?? '', madeAt }] : [],
  );
  const latest = new Map(subjects.map((subject) => [subject.actor, subject]));
  return subjects.filter((subject) => latest.get(subject.actor) === subject);
}

/** Whether a shared store replaces that of an earlier case, and the run has failed before any subject has used it. */
function beginsLastCase(store: Subject, subjects: readonly Subject[]): boolean {
  return store === subjects.at(-1) && subjects.some((other) => other !== store && other.name === store.name);
}

/** Keeps the events until the call that has made this write returns, and the last event, which is the verdict. */
function withoutCallsAfter(writeNumber: number, trace: readonly TraceEvent[]): readonly TraceEvent[] {
  const write = trace.findLastIndex(({ kind, data }) => kind === 'write' && data.number === writeNumber);
  const nextCall = trace.findIndex(({ kind }, i) => i > write && kind === 'call');
  if (write < 0 || nextCall < 0) return trace;
  // The states between the result and the next call already show how the test prepares that call.
  const result = trace.findLastIndex(({ kind }, i) => i < nextCall && kind === 'result');
  return [...trace.slice(0, Math.max(write, result) + 1), trace.at(-1)!];
}

/** The position of the call that has broken a clause on the last shared store, or else the end of the trace. */
function findBrokenCall(trace: readonly TraceEvent[], subjects: readonly Subject[]): number {
  const store = subjects.findLast(({ kind }) => kind === 'shared');
  const note = trace.findIndex(({ kind, actor }) => kind === 'clause' && actor === store?.actor);
  const call = trace.findLastIndex(({ kind, data }, i) => i < note && kind === 'call' && !data.continues);
  return call < 0 ? trace.length : call;
}

function shownSubjects(
  trace: readonly TraceEvent[],
  subjects: readonly Subject[],
  brokenCall: number,
): readonly Subject[] {
  const last = subjects.at(-1);
  if (last === undefined) return [];
  const rest = trace.slice(Math.min(last.madeAt + 1, brokenCall));
  const active = new Set(rest.map(({ actor }) => actor));
  const isCalled = rest.some(({ kind }) => kind === 'invoke');
  const group = last.kind === 'store' ? madeTogether(subjects) : [];
  const shown = subjects.filter((subject) => {
    if (subject.kind !== 'store' || last.kind !== 'store')
      return active.has(subject.actor) && (subject.kind !== 'store' || isCalled);
    return group.includes(subject);
  });
  // If nothing happened after the last subject (a node, store or peer under test) was created, the failure concerns
  // that subject.
  return shown.length > 0 ? shown : [last];
}

/** The last group of subjects that were created consecutively, such as the stores of one cluster. */
function madeTogether(subjects: readonly Subject[]): readonly Subject[] {
  const start = subjects.findLastIndex(({ madeAt }, i) => i === 0 || subjects[i - 1]!.madeAt !== madeAt - 1);
  return subjects.slice(start);
}

/** The subjects' names, keyed by actor. Duplicate names are numbered. */
function namesOf(subjects: readonly Subject[]): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  const uses = new Map<string, number>();
  for (const { actor, name } of subjects) {
    const use = (uses.get(name) ?? 0) + 1;
    uses.set(name, use);
    names.set(actor, use === 1 ? name : `${name} (${use})`);
  }
  return names;
}

/** The names of the nodes of `typekv/lab`, keyed by actor. */
export function labNodeNames(trace: readonly TraceEvent[]): ReadonlyMap<string, string> {
  const notes = ofKind(trace, 'subject').filter(({ data }) => data.isLabNode === true);
  return new Map(notes.map(({ actor, data }) => [actor, data.name]));
}

/** Marks the starts and reads of a lab's nodes for the report, and puts their names into notes of faults. */
function ofLab(event: TraceEvent, names: ReadonlyMap<string, string>): TraceEvent {
  const { actor, kind, data } = event;
  if (['start', 'get', 'next', 'reader'].includes(kind) && names.has(actor))
    return { ...event, data: { ...data, isLabNode: true } } as TraceEvent;
  return kind === 'fault' ? { ...event, kind, data: { ...data, what: withNames(data.what, names) } } : event;
}
