import type { Explained, StepEvent } from '#cli/debug/messages';
import { describeOperation } from '#harness/report/model/operations';
import { isEndOfRun, stateFieldsIn } from '#harness/report/model/event-data';

/** A notable point of a run, to which the user can jump. */
export interface Mark {
  readonly step: number;
  readonly actor: string;
  readonly text: string;
  /** `story` marks a step of the failure's story. */
  readonly kind: 'leader' | 'fault' | 'answer' | 'story' | 'end';
}

/** The steps of a story that tell of an event. Each has its number in the place of an actor. */
export function storyMarks(explained: Explained | undefined): Mark[] {
  return (explained?.view.symptom.story?.steps ?? []).flatMap(({ say, event }, i) =>
    event === undefined ? [] : [{ step: event, actor: `Step ${i + 1}`, text: say.replaceAll('`', ''), kind: 'story' }],
  );
}

/**
 * The notable points of a run: faults, new leaders, answers to clients, and the end. They are collected incrementally
 * as the trace grows.
 */
export class Marks {
  readonly all: Mark[] = [];
  private length = 0;
  private last: StepEvent | undefined;
  private readonly leaders = new Map<string, string>();
  private readonly calls = new Map<string, string>();
  private readonly answers = new Map<string, string>();

  /** Whether `trace` is the previously read trace, or an extension of it. */
  continuesIn(trace: readonly StepEvent[]): boolean {
    return this.length === 0 || trace[this.length - 1] === this.last;
  }

  /** Reads the new events of the trace. */
  read(trace: readonly StepEvent[]): void {
    for (; this.length < trace.length; this.length++) this.add(trace[this.length]!);
    this.last = trace.at(-1);
  }

  private add(event: StepEvent): void {
    const { step, actor, kind, data } = event;
    const hasRole = kind === 'status' || kind === 'description';
    const found = hasRole ? this.leader(event) : event.kind === 'return' ? this.answer(event) : otherMark(event);
    if (kind === 'invoke') this.calls.set(`${actor} ${data.operation}`, data.what);
    if (found !== undefined) this.all.push({ step, actor, ...found });
  }

  private leader(event: StepEvent): Found | undefined {
    const { region, role, term } = stateFieldsIn(event)!;
    const peer = `${event.actor} ${region ?? ''}`;
    const text =
      role === 'leader'
        ? `leader${term === undefined ? '' : `, term ${term}`}${region === undefined ? '' : `, region ${region}`}`
        : '';
    const isNew = text !== '' && this.leaders.get(peer) !== text;
    this.leaders.set(peer, text);
    return isNew ? { kind: 'leader', text } : undefined;
  }

  /**
   * Marks an answer to a client. If a retrying client gets the same answer many times, only the first one is marked.
   */
  private answer({ actor, data }: StepEvent<'return'>): Found | undefined {
    const what = this.calls.get(`${actor} ${data.operation}`) ?? '';
    const text = describeOperation({ what, outcome: data.outcome, result: data.result ?? '' });
    const isNew = this.answers.get(actor) !== text;
    this.answers.set(actor, text);
    return isNew ? { kind: 'answer', text } : undefined;
  }
}

type Found = Pick<Mark, 'kind' | 'text'>;

const FAULTS: Readonly<Record<string, string>> = {
  crash: 'crashes',
  pause: 'is paused',
  resume: 'resumes',
  heal: 'all faults end',
};

function otherMark(event: StepEvent): Found | undefined {
  const { kind, data } = event;
  if (isEndOfRun(event)) return { kind: 'end', text: `${kind}: ${event.data.property}` };
  if (kind === 'start' && (data.incarnation ?? 1) > 1) return { kind: 'fault', text: 'starts again' };
  if (kind === 'fault') return { kind: 'fault', text: data.what };
  const text = FAULTS[kind];
  return text === undefined ? undefined : { kind: 'fault', text };
}
