import { actorName, isClient } from '#harness/simulation/address';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import type { Simulation } from '#harness/simulation/simulation';
import type { Description } from '#kit/design/replicated-store';

/** What one incarnation of a node says about its state, if the harness knows nothing about its design. */
export class NodeDescription {
  /** The solution replaces this function. */
  describe: () => Description = () => ({});
  private shown: string | undefined;

  constructor(
    private readonly simulation: Simulation,
    private readonly node: Pick<NodeInterfaces, 'address' | 'isAlive'>,
  ) {
    this.shown = isClient(node.address) ? '{}' : undefined;
    this.note();
  }

  /** Records the description for reports, if it has changed. */
  note(): void {
    const { simulation, node } = this;
    if (!simulation.trace.keepsEvents || !node.isAlive()) return;
    const description = this.read();
    const text = JSON.stringify(description);
    if (text !== this.shown) simulation.note(actorName(node.address), 'description', () => description);
    this.shown = text;
  }

  /** An error must not end the run, because only a run that keeps its events asks for descriptions. */
  private read(): Description {
    try {
      const fields = Object.entries(this.describe());
      return Object.fromEntries(fields.filter(([, value]) => ['string', 'number', 'boolean'].includes(typeof value)));
    } catch {
      return { error: 'the function given to onDescribe has thrown' };
    }
  }
}
