import { StateNotes } from '#harness/scenario/state-notes';
import { type MethodTexts, tracedCalls } from '#harness/scenario/traced-calls';
import type { Simulation } from '#harness/simulation/simulation';
import { type CallNote, type ResultNote, asNote } from '#harness/trace/facts';
import type { StateNote } from '#harness/trace/vocabulary';

/**
 * Records for reports how a scripted test uses one of its objects: the calls, their effects, and the state after them.
 */
export class SubjectNotes {
  private readonly states: StateNotes;

  /** @param name the object's name in the test's messages */
  constructor(
    readonly simulation: Simulation,
    readonly actor: string,
    name: string,
    readonly actorKind?: CallNote['actorKind'],
  ) {
    simulation.note(actor, 'subject', () => ({ name }));
    this.states = new StateNotes(simulation, actor);
  }

  call(what: () => string, more?: () => Omit<CallNote, 'what'>): void {
    this.simulation.note(this.actor, 'call', () => ({ what: what(), actorKind: this.actorKind, ...more?.() }));
  }

  /** Records a step of the test that is no call of the solution. See `CallNote.isSentence`. */
  tell(sentence: () => string): void {
    this.call(sentence, () => ({ isSentence: true }));
  }

  result(describe: () => string | ResultNote): void {
    this.simulation.note(this.actor, 'result', () => asNote(describe()));
  }

  /** Records the fields of the state that have changed since the last call. */
  show(describe: () => StateNote): void {
    this.states.show(describe);
  }

  /**
   * Wraps `target` so that its calls are recorded.
   * @param describe returns the target's state, which is recorded now and after each call
   */
  traced<Target extends object>(
    target: Target,
    texts: MethodTexts<Target>,
    describe: () => StateNote = () => ({}),
  ): Target {
    this.show(describe);
    return tracedCalls(target, texts, {
      simulation: this.simulation,
      actor: this.actor,
      actorKind: this.actorKind,
      afterCall: () => this.show(describe),
    });
  }
}
