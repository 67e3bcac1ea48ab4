/**
 * Finds the **turning point** of a case: the first step in which the unchanged and the changed code get the same input,
 * and visibly do something else.
 */
import { failingPart } from '#harness/report/failing-part';
import { type Episode, episodesIn, eventsOfKind, inputText } from '#harness/report/story/episodes';
import type { FailedRun } from '#harness/report/story/failed-run';
import type { TraceEvent } from '#harness/trace/trace';

import type { Case } from './find-cases';
import { failedRun } from './tell-failure';

export interface TurningPoint {
  /** The run of the unchanged code, with the property and the message of the failure. */
  readonly run: FailedRun;
  /** The episodes of `run`, up to and including the turning point. */
  readonly episodes: readonly Episode[];
  /** `answer`, `messages`, `write`, or a field of the state. */
  readonly aspect: string;
  /** What the code does in this aspect, as predicates: ``returns `true` ``. */
  readonly real: readonly string[];
  readonly changed: readonly string[];
  /** The number of calls, requests and messages between the turning point and the failure. */
  readonly distance: number;
}

/** The fields of a node's state that the lessons name. How a solution sets the others is its own choice. */
export const FIELDS: ReadonlyMap<string, string> = new Map(
  Object.entries({ role: 'role', term: 'term', vote: 'vote', commit: 'commit index', log: 'log', members: 'members' }),
);

/** The note of a fake Raft node that gives the solution its input. */
export const READY_NOTE = /^raft\.ready returns /;

export function findTurningPoint(found: Case): TurningPoint | undefined {
  const { passed, failed } = found.traces;
  const run = failedRun(found, failingPart(withSubjectsOf(failed, passed)));
  const real = episodesIn(run.events).filter(isInput);
  const changed = episodesIn(failedRun(found, failingPart(failed)).events).filter(isInput);
  for (const [i, other] of changed.entries()) {
    const episode = real[i];
    if (episode?.actor !== other.actor || inputText(episode) !== inputText(other)) return undefined;
    const [deeds, otherDeeds] = [deedsIn(episode), deedsIn(other)];
    const aspect = [...deeds.keys()].find((name) => deeds.get(name)!.join() !== otherDeeds.get(name)!.join());
    if (aspect === undefined) continue;
    const all = episodesIn(run.events);
    const episodes = all.slice(0, all.findIndex(({ events }) => events[0]!.index === episode.events[0]!.index) + 1);
    const distance = changed.length - 1 - i;
    return { run, episodes, aspect, real: deeds.get(aspect)!, changed: otherDeeds.get(aspect)!, distance };
  }
  return undefined;
}

/** A run that passes continues with further nodes or stores. This ends it before those that the other run lacks. */
function withSubjectsOf(failed: readonly TraceEvent[], passed: readonly TraceEvent[]): readonly TraceEvent[] {
  const isSubject = ({ kind }: TraceEvent): boolean => kind === 'subject';
  const next = passed.filter(isSubject)[failed.filter(isSubject).length];
  return next === undefined ? passed : passed.slice(0, passed.indexOf(next));
}

function isInput({ cause }: Episode): boolean {
  return cause === 'call' || cause === 'request' || cause === 'delivery';
}

/** What the solution does in an episode, by aspect. The aspects that are easier to ask about come first. */
function deedsIn(episode: Episode): ReadonlyMap<string, readonly string[]> {
  const texts = (field: string, ...kinds: string[]): string[] =>
    eventsOfKind(episode, ...kinds).map(({ data }) => String(data[field] ?? ''));
  const notes = texts('what', 'result').filter((note) => !READY_NOTE.test(note) && !note.includes('RunFailed'));
  const isRequest = episode.cause === 'request';
  const answers = isRequest ? texts('result', 'return').map((text) => `answers ${text}`) : notes;
  const sent = isRequest ? [] : texts('summary', 'send', 'attempt');
  const written = texts('operations', 'write').flatMap((batch) => batch.split('; '));
  // The state of a peer with a fake Raft node is that of the test.
  const changes = /^region/.test(episode.actor) ? undefined : episode.changes;
  return new Map([
    ['answer', answers.map(predicate)],
    ...[...FIELDS].map(([field, name]): [string, string[]] => {
      const value = changes?.get(field);
      return [field, value === undefined ? [] : [`sets its ${name} to ${code(value)}`]];
    }),
    ['messages', sent.map((message) => `sends ${code(message)}`)],
    ['write', written.map((operation) => `writes ${code(operation)}`)],
  ]);
}

function predicate(note: string): string {
  const [, verb, object] = /^(returns|throws|answers|sends|adds to the batch):? (.+)$/s.exec(note) ?? [];
  return verb === undefined ? `calls ${code(note.replace(/ returns .*/, ''))}` : `${verb} ${code(object!)}`;
}

export function code(text: string): string {
  return `\`${text.replaceAll('`', "'").replace(/\s*\n\s*/g, ' ')}\``;
}

/** What the code does at the turning point, as one predicate. Deeds that both versions share come last. */
export function describeDeeds({ aspect }: TurningPoint, deeds: readonly string[], others: readonly string[]): string {
  const own = deeds.filter((deed) => !others.includes(deed));
  if (deeds.length > 0 && deeds.length <= 2) return deeds.join(' and ');
  if (own.length > 0) return `${own.slice(0, 2).join(' and ')}, among other things`;
  const missing = others.find((deed) => !deeds.includes(deed));
  if (deeds.length > 0 && missing !== undefined) return `does not ${missing.replace(/s /, ' ')}`;
  if (deeds.length > 0) return deeds.join(', then ');
  const nothing = { answer: 'gives no answer and no error', messages: 'sends nothing', write: 'writes nothing' }[
    aspect
  ];
  return nothing ?? `keeps its ${FIELDS.get(aspect)}`;
}
