import type { StepEvent } from '#cli/debug/messages';
import { describeOperation } from '#harness/report/model/operations';
import type { ClientOperation } from '#harness/scenario/verdict';
import { END_KINDS, SIMULATION_ACTOR } from '#harness/trace/vocabulary';

import { causesOf } from './causes';
import type { Mark } from './mark';

const NEAR = 10;

/**
 * The notable steps of a run: faults, new leaders, answers to clients, the end, and its probable causes. They are
 * collected incrementally as the trace grows.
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

  /**
   * Reads the new events of the trace.
   * @param operations the client calls that violate the property
   */
  read(trace: readonly StepEvent[], operations: readonly ClientOperation[] = []): void {
    for (; this.length < trace.length; this.length++) {
      const event = trace[this.length]!;
      this.add(event);
      if (isEnd(event)) this.addCauses(causesOf(trace.slice(0, this.length + 1), operations));
    }
    this.last = trace.at(-1);
  }

  /** The last step that is a probable cause of the failure. */
  get cause(): Mark | undefined {
    return this.all.findLast(({ kind }) => kind === 'cause');
  }

  /**
   * The steps that probably caused the failure, to be shown while the user is at `step`: those near `step`, or all of
   * them if `step` is the end of the run.
   */
  causesAt(step: number): readonly Mark[] {
    const isAtEnd = this.all.at(-1)?.kind === 'end' && this.all.at(-1)!.step === step;
    return this.all.filter((mark) => mark.kind === 'cause' && (isAtEnd || Math.abs(mark.step - step) <= NEAR));
  }

  private add(event: StepEvent): void {
    const { step, at, actor, kind, data } = event;
    const hasRole = kind === 'status' || kind === 'description';
    const found = hasRole ? this.leader(event) : kind === 'return' ? this.answer(event) : otherMark(event);
    if (kind === 'invoke') this.calls.set(`${actor} ${data['operation']}`, String(data['what']));
    if (found !== undefined) this.all.push({ step, at, actor, ...found });
  }

  private addCauses(causes: readonly Mark[]): void {
    for (const cause of causes) {
      const later = this.all.findIndex((mark) => mark.step > cause.step || mark.kind === 'end');
      this.all.splice(later === -1 ? this.all.length : later, 0, cause);
    }
  }

  private leader({ actor, data: { region, role, term } }: StepEvent): Found | undefined {
    const peer = `${actor} ${region ?? ''}`;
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
  private answer({ actor, data }: StepEvent): Found | undefined {
    const what = this.calls.get(`${actor} ${data['operation']}`) ?? '';
    const outcome = data['outcome'] === 'refused' || data['outcome'] === 'unknown' ? data['outcome'] : 'answered';
    const text = describeOperation({ what, outcome, result: String(data['result'] ?? '') });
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

function isEnd({ actor, kind }: StepEvent): boolean {
  return actor === SIMULATION_ACTOR && END_KINDS.has(kind);
}

function otherMark(event: StepEvent): Found | undefined {
  const { kind, data } = event;
  if (isEnd(event)) return { kind: 'end', text: `${kind}: ${String(data['property'] ?? '')}` };
  if (kind === 'start' && Number(data['incarnation'] ?? 1) > 1) return { kind: 'fault', text: 'starts again' };
  if (kind === 'fault') return { kind: 'fault', text: String(data['what']) };
  const text = FAULTS[kind];
  return text === undefined ? undefined : { kind: 'fault', text };
}
