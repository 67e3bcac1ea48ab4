import { type Address, isClient } from '#harness/simulation/address';

import type { MajorityStep } from './majority-steps';
import type { Observation } from './player';

/** A step that does not wait for updates ends anyway after this many. */
const UPDATES_MAX = 2;
/** Gets count as a part of an update, because a shrunk run may have no updates left. */
const GETS_PER_UPDATE = 6;
/** A step ends after this many messages between stores without an operation, so that a stall never holds a flood. */
const IDLE_MESSAGES_MAX = 300;
/** The majority has a routine if this many of its messages in a row repeat a link and a type. */
const REPETITIONS_MIN = 4;

/** Counts what happens in one step of the tactic `shifting majority`; see `MajorityStep.until`. */
export class StepProgress {
  private readonly phases = new Set<string>();
  private readonly usedLinks = new Set<string>();
  private updates = 0;
  private gets = 0;
  private writes = 0;
  private idleMessages = 0;
  private repetitions = 0;

  /** @param unreachable the stores that the pivot does not reach in this step */
  constructor(
    private readonly step: Pick<MajorityStep, 'until' | 'count'>,
    private readonly unreachable: readonly Address[],
  ) {}

  /** @returns whether the observation ends the step */
  add({ kind, actor, other = actor, type, isUpdate }: Observation): boolean {
    const { until, count } = this.step;
    if (kind === 'answer') return this.addAnswer(isUpdate === true);
    if (kind === 'write') return until === 'write' && !this.unreachable.includes(actor) && ++this.writes >= count;
    if (kind !== 'send' || isClient(other)) return false;
    if (++this.idleMessages > IDLE_MESSAGES_MAX) return true;
    if (this.unreachable.includes(actor)) return false;
    if (this.unreachable.includes(other)) return until === 'routine' && this.repetitions >= REPETITIONS_MIN;
    const link = `${actor} ${other} ${type}`;
    this.repetitions = this.usedLinks.has(link) ? this.repetitions + 1 : 0;
    this.usedLinks.add(link);
    return until === 'phase' && this.phases.add(`${actor} ${type}`).size >= count;
  }

  private addAnswer(isUpdate: boolean): boolean {
    const { until, count } = this.step;
    this.idleMessages = 0;
    const updates = isUpdate ? ++this.updates : ++this.gets / GETS_PER_UPDATE;
    return updates >= (until === 'update' || until === 'linger' ? count : UPDATES_MAX);
  }
}
