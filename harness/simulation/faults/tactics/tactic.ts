import type { FaultData, FaultDefinition, FaultEnvironment } from '#harness/simulation/faults/fault-definition';

import type { TacticPlayer } from './player';

export interface TacticData extends FaultData {
  /** The earliest start. The tactic also waits for the end of earlier tactics. */
  readonly atMs: number;
}

/** What the driver of faults gives to a tactic. */
export interface TacticEnvironment extends FaultEnvironment {
  readonly tactics: TacticPlayer;
}

/** Virtual milliseconds in which a store can sync a write, and its message can arrive. */
export const SETTLE_MS = 25;

interface Tactic<Fault extends TacticData> extends Pick<FaultDefinition<Fault>, 'kind' | 'draw' | 'describe'> {
  /** How many of these tactics a run has at most. */
  readonly countMax: number;
  /** Whether its moves include ghosts, for which the network must keep all messages from the start. */
  readonly usesGhosts?: boolean;
  play(fault: Fault, player: TacticPlayer): Promise<void>;
}

export interface TacticDefinition<Fault extends TacticData> extends FaultDefinition<Fault> {
  readonly tacticsMax: number;
}

/** Defines a kind of fault that reacts to observations. */
export function tactic<Fault extends TacticData>(definition: Tactic<Fault>): TacticDefinition<Fault> {
  const { kind, draw, countMax } = definition;
  const describe = (fault: Fault): string => `tactic "${kind}": ${definition.describe(fault)}`;
  return {
    kind,
    draw,
    describe,
    tacticsMax: countMax,
    isCompound: true,
    implies: [],
    isInLabApi: false,
    time: ({ atMs }) => ({ fromMs: atMs, toMs: atMs }),
    addresses: () => [],
    schedule(fault, { tactics, network }: TacticEnvironment) {
      if (definition.usesGhosts === true) network.rememberMessages();
      tactics.enqueue(fault, describe(fault), () => definition.play(fault, tactics));
    },
  };
}
