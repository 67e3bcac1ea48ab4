import type { Simulation } from '#harness/simulation/simulation';
import { type StateNote, type TraceValue, shownFields } from '#harness/trace/vocabulary';

/**
 * Records an actor's internal state in the trace whenever it changes, for reports. Does nothing if events are not kept.
 */
export class StateNotes {
  private readonly shown = new Map<string, TraceValue>();

  constructor(
    private readonly simulation: Simulation,
    private readonly actor: string,
  ) {}

  /**
   * Records the fields that have changed.
   * @param describe returns the complete state
   */
  show(describe: () => StateNote): void {
    if (!this.simulation.trace.keepsEvents) return;
    const state = describe();
    const { region, ...fields } = shownFields(state);
    const changed = Object.entries(fields).filter(([name, value]) => this.isNew(`${region ?? ''} ${name}`, value));
    if (changed.length === 0) return;
    const note: StateNote = { ...(region === undefined ? {} : { region }), ...Object.fromEntries(changed) };
    if ('log' in note) note.logFacts = state.logFacts;
    if ('proposals' in note) note.lastProposal = state.lastProposal;
    if (state.progressFields?.some((name) => name in note)) note.progressFields = state.progressFields;
    this.simulation.note(this.actor, 'state', () => note);
  }

  /** Whether a field has changed. An empty value of a field that was never set is no change. */
  private isNew(name: string, value: TraceValue): boolean {
    if ((this.shown.get(name) ?? '') === (value ?? '')) return false;
    this.shown.set(name, value);
    return true;
  }
}
