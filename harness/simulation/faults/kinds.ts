import type { Disturbance, FaultDefinition, FaultDescription } from '#harness/simulation/faults/fault-definition';
import { clock } from '#harness/simulation/faults/kinds/clock';
import { stall } from '#harness/simulation/faults/kinds/clog';
import { crash } from '#harness/simulation/faults/kinds/crash';
import { crashAfterSend } from '#harness/simulation/faults/kinds/crash-after-send';
import { asymmetricPartition } from '#harness/simulation/faults/kinds/cut';
import { delay } from '#harness/simulation/faults/kinds/delay';
import { diskError } from '#harness/simulation/faults/kinds/disk-error';
import { duplication } from '#harness/simulation/faults/kinds/duplication';
import { FILE_FAULTS, type FileFault } from '#harness/simulation/faults/kinds/files';
import { ghosts } from '#harness/simulation/faults/kinds/ghosts';
import { hold } from '#harness/simulation/faults/kinds/hold';
import { type Interception, interception } from '#harness/simulation/faults/kinds/interception';
import { loss } from '#harness/simulation/faults/kinds/loss';
import { partition } from '#harness/simulation/faults/kinds/partition';
import { pause } from '#harness/simulation/faults/kinds/pause';
import { reordering } from '#harness/simulation/faults/kinds/reordering';
import { type RequestFault, requestFault } from '#harness/simulation/faults/kinds/request';
import { slowDisk } from '#harness/simulation/faults/kinds/slow-disk';
import { slowStore } from '#harness/simulation/faults/kinds/slow-store';
import { ambush } from '#harness/simulation/faults/tactics/ambush';
import { chase } from '#harness/simulation/faults/tactics/chase';
import { duel } from '#harness/simulation/faults/tactics/duel';
import { echo } from '#harness/simulation/faults/tactics/echo';
import { handover } from '#harness/simulation/faults/tactics/handover';
import { interruption } from '#harness/simulation/faults/tactics/interruption';
import { lateRetry } from '#harness/simulation/faults/tactics/late-retry';
import { powerCut } from '#harness/simulation/faults/tactics/power-cut';
import { roundTrip } from '#harness/simulation/faults/tactics/round-trip';
import { shiftingMajority } from '#harness/simulation/faults/tactics/shifting-majority';

/**
 * All kinds of faults, except those that a scenario starts itself. The random choices for a kind depend on its position
 * in this list. So add new kinds at the end, or existing seeds will draw different faults.
 */
const DEFINITIONS = [
  crash,
  pause,
  slowDisk,
  slowStore,
  diskError,
  clock,
  loss,
  duplication,
  reordering,
  delay,
  stall,
  asymmetricPartition,
  partition,
  ambush,
  chase,
  duel,
  echo,
  interruption,
  lateRetry,
  powerCut,
  handover,
  ghosts,
  crashAfterSend,
  hold,
  roundTrip,
  shiftingMajority,
] as const;

type FaultOf<Definition> = Definition extends FaultDefinition<infer Fault> ? Fault : never;

/** One fault of a run, as data. A correct solution must tolerate every kind of fault. */
export type Fault = FaultOf<(typeof DEFINITIONS)[number]> | FileFault | RequestFault | Interception;

export type FaultKind = Fault['kind'];

/** The faults that happen at a time which the seed chooses. These are all of `DEFINITIONS`, except the tactics. */
export type TimedFault = FaultOf<Exclude<(typeof DEFINITIONS)[number], { readonly tacticsMax: number }>>;

/**
 * The faults of one run, as data: drawn before the run, printed with a failure, replayed and shrunk. Times are virtual
 * milliseconds since the start of the run.
 */
export type FaultPlan = readonly Fault[];

/** The names of the kinds that `drawFaults` draws, in the order of `DEFINITIONS`. */
export const KINDS: readonly FaultKind[] = DEFINITIONS.map(({ kind }) => kind);

const BY_KIND = new Map<string, FaultDefinition<Fault>>(
  DEFINITIONS.map((definition) => [definition.kind, definition as FaultDefinition<Fault>]),
);

/** The kinds that have one effect each. All other kinds combine these effects. */
export const SIMPLE_KINDS: readonly FaultKind[] = KINDS.filter((kind) => BY_KIND.get(kind)!.isCompound !== true);

export function definitionOf(kind: FaultKind): FaultDefinition<Fault> {
  return BY_KIND.get(kind)!;
}

/** Also knows the faults of files and of requests, and interceptions, which a scenario starts itself. */
export function descriptionOf(kind: FaultKind): FaultDescription<Fault> {
  return (
    BY_KIND.get(kind) ??
    ([...FILE_FAULTS, requestFault, interception].find((other) => other.kind === kind) as FaultDescription<Fault>)
  );
}

export function isFaultKind(kind: unknown): kind is FaultKind {
  return [...DEFINITIONS, ...FILE_FAULTS].some((other) => other.kind === kind);
}

/** Whether faults of this kind react to observations. They do nothing in a scenario that reports none. */
export function isTactic(kind: FaultKind): boolean {
  return BY_KIND.get(kind)?.tacticsMax !== undefined;
}

/**
 * Whether a test with these kinds of faults also survives the disturbance. A kind that a scenario starts itself implies
 * nothing. For example, a test expects a `power failure` only in the stages that it has chosen.
 */
export function survives(kinds: readonly FaultKind[], disturbance: Disturbance): boolean {
  return kinds.some((kind) => BY_KIND.get(kind)?.implies.includes(disturbance) === true);
}
