import type { Address } from '#harness/simulation/address';
import type { FaultDefinition, FaultEnvironment } from '#harness/simulation/faults/fault-definition';
import type { StallFault } from '#harness/simulation/faults/kinds/clog';

/**
 * A store loses its power right after a message has left, before its disk completes anything else, and restarts at
 * once. If the message has promised something that was not synced, the store has now forgotten it. The receiver cannot
 * remind the store for a while, so a rival has time to use that.
 */
export interface CrashAfterSendFault {
  readonly kind: 'crash after send';
  /** The fault waits for its message from this time on. */
  readonly atMs: number;
  /** Only messages count whose type is at least so many times rarer than the average type on their link. */
  readonly rarityMin: number;
  /** The store that sends the n-th of these messages crashes. */
  readonly ordinal: number;
  /** How long the receiver's messages to the store are held back. */
  readonly stallMs: number;
}

const RARITIES = [0, 1, 2, 4];
const DOWN_MS = 1;

export const crashAfterSend: FaultDefinition<CrashAfterSendFault> = {
  kind: 'crash after send',
  implies: [],
  isInLabApi: true,
  isCompound: true,
  draw: (draw) => ({
    kind: 'crash after send',
    atMs: draw.atMs(),
    rarityMin: RARITIES[draw.parameter(0, 0, RARITIES.length - 1)]!,
    ordinal: draw.amount(1, 6),
    stallMs: draw.downMs(),
  }),
  describe: ({ rarityMin, stallMs }) =>
    `a node crashes right after it has sent a ${rarityMin > 1 ? 'rare ' : ''}message, restarts, ` +
    `and does not hear the receiver for ${stallMs} ms`,
  time: ({ atMs }) => ({ fromMs: atMs, toMs: atMs }),
  addresses: () => [],
  schedule(fault, environment) {
    const { network } = environment;
    network.rememberMessages();
    environment.at(fault.atMs, () => {
      let seen = 0;
      const stop = network.watch(({ from, to, rarity, atMs }) => {
        if (environment.store(from) === undefined || rarity < fault.rarityMin || ++seen < fault.ordinal) return;
        stop();
        // The crash is the next event, so that the store first finishes its step, and begins the step's writes.
        environment.at(atMs, () => strike(environment, { from: to, to: from, atMs, stallMs: fault.stallMs }));
      });
    });
  },
};

function strike(
  environment: FaultEnvironment,
  { from, to, atMs, stallMs }: { from: Address; to: Address; atMs: number; stallMs: number },
): void {
  const store = environment.store(to)!;
  store.crash('lost');
  environment.at(atMs + DOWN_MS, () => store.restart());
  const stall: StallFault = { kind: 'clog', from, to, fromMs: atMs, toMs: atMs + stallMs };
  environment.start(stall);
  environment.at(stall.toMs, () => environment.end(stall));
}
