import { type Choices, chooseBetween, purpose } from '#harness/simulation/choices/choices';
import { FaultDraw, type FaultSpace } from '#harness/simulation/faults/fault-draw';
import {
  type Fault,
  type FaultKind,
  type FaultPlan,
  KINDS,
  definitionOf,
  isTactic,
} from '#harness/simulation/faults/kinds';

const SWARM = purpose('faults: is this kind on');
const HOW_MANY = purpose('faults: how many');
const TACTIC = purpose('faults: which tactic');
const IS_CALM = purpose('faults: is the run calm');
const STAYS = purpose('faults: does it stay in a calm run');

/** The maximum number of faults of one kind in a run. */
const MAX_OF_A_KIND = 3;

/**
 * Draws a run's faults. Swarm testing (Groce et al., ISSTA 2012): each seed disables each kind with probability 1/3,
 * because a fault that is always present hides what happens without it. Tactics are never disabled: they end, and
 * the run continues without them.
 */
export function drawFaults(choices: Choices, allowed: readonly FaultKind[], space: FaultSpace): FaultPlan {
  const kinds = KINDS.filter((kind) => allowed.includes(kind));
  const enabled = kinds.filter((kind) => isTactic(kind) || choices.choose(SWARM, KINDS.indexOf(kind), 0, 3) > 0);
  return enabled.flatMap((kind) => drawKind(choices, kind, space));
}

/**
 * Draws the faults of a run that has further kinds; see `Scenario.furtherFaults`. Such a run is too short for several
 * kinds of tactics, so it gets one. A tactic needs stores that serve, so two runs of three are calm: they keep only
 * a twelfth of their usual faults, and a third of the further ones.
 */
export function drawFurtherFaults(
  choices: Choices,
  allowed: readonly FaultKind[],
  further: readonly FaultKind[],
  space: FaultSpace,
): FaultPlan {
  const isCalm = choices.choose(IS_CALM, 0, 0, 3) > 0;
  const tactics = further.filter(isTactic);
  const tactic = tactics[choices.choose(TACTIC, 0, 0, Math.max(1, tactics.length))];
  const kinds = further.filter((kind) => !isTactic(kind) || kind === tactic);
  const stays = ({ kind }: Fault, i: number): boolean =>
    !isCalm || isTactic(kind) || choices.choose(STAYS, 0, i, further.includes(kind) ? 3 : 12) === 0;
  return drawFaults(choices, [...allowed, ...kinds], space).filter(stays);
}

function drawKind(choices: Choices, kind: FaultKind, space: FaultSpace): Fault[] {
  const subject = KINDS.indexOf(kind);
  const { tacticsMax, countMax = MAX_OF_A_KIND } = definitionOf(kind);
  const count = chooseBetween(choices, HOW_MANY, subject, 0, 1, tacticsMax ?? countMax);
  return Array.from({ length: count }, (_, number) =>
    definitionOf(kind).draw(new FaultDraw(choices, space, subject, number)),
  );
}
