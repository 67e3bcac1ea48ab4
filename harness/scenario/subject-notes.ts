import { StateNotes } from '#harness/scenario/state-notes';
import { type MethodTexts, tracedCalls } from '#harness/scenario/traced-calls';
import type { Simulation } from '#harness/simulation/simulation';
import type { NoteData, StoreStatus } from '#harness/trace/vocabulary';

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
  ) {
    simulation.note(actor, 'subject', () => ({ name }));
    this.states = new StateNotes(simulation, actor);
  }

  call(what: () => string, more?: () => Omit<NoteData['call'], 'what'>): void {
    this.simulation.note(this.actor, 'call', () => ({ what: what(), ...more?.() }));
  }

  result(what: () => string): void {
    this.simulation.note(this.actor, 'result', () => ({ what: what() }));
  }

  /** Records the fields of the state that have changed since the last call. */
  show(describe: () => StoreStatus): void {
    this.states.show(describe);
  }

  /**
   * Wraps `target` so that its calls are recorded.
   * @param describe returns the target's state, which is recorded now and after each call
   */
  traced<Target extends object>(
    target: Target,
    texts: MethodTexts<Target>,
    describe: () => StoreStatus = () => ({}),
  ): Target {
    this.show(describe);
    return tracedCalls(target, texts, {
      simulation: this.simulation,
      actor: this.actor,
      afterCall: () => this.show(describe),
    });
  }
}
