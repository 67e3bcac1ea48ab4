/**
 * A **move** is a step that brings, replaces or removes the state of a key, without being an ordinary write: the
 * hand-over of a shard, a snapshot, a late copy. This finds the moves between a write and the wrong result.
 */
import { type Reaction, changesState, isFault, messageOf } from '../reactions';
import { misreportOf } from '../relays';
import { CHAIN_MAX, type Found, narrowed } from './cause-search';
import type { ValueTrail } from './value-trail';

type Moment = Pick<Reaction, 'node' | 'index'>;

/** The decisive move comes first. */
export function findMoves(trail: ValueTrail): Found {
  const { lost, surplus, search } = trail;
  const [first, ...repeats] = surplus?.executions ?? [];
  if (repeats.length > 0) return new Moves(trail, first!).untilRepetition(repeats.at(-1)!);

  const [written, node] = [lost === undefined ? first : lost.executions[0], search.nodes[0]];
  if (written === undefined || node === undefined) return [];
  // The value has stopped on its way to the reader, so nothing has removed it there.
  if (trail.isVisible && written.node !== node && trail.copyForReader !== undefined) return [];
  // If the write was refused, and its relay has reported a success, there is no value to follow.
  if (lost !== undefined && !trail.isVisiblyWritten(lost) && written.group && misreportOf(lost.request)) return [];
  const moves = new Moves(trail, written);
  const isIgnored = lost?.value !== undefined && trail.showsValues && !trail.isVisiblyWritten(lost);
  return isIgnored ? moves.beforeWrite() : moves.untilRead(search.focus.source ?? { node, index: search.focus.end });
}

class Moves {
  constructor(
    private readonly trail: ValueTrail,
    private readonly written: Reaction,
  ) {}

  /** The way between two executions of a write, on which the memory of the first one was lost. */
  untilRepetition(again: Reaction): Found {
    return narrowed(this.chainTo(again), (move) => this.trail.carriesKey(move)).slice(0, 2);
  }

  /** The last move of the key before the write, which may explain why that had no effect. */
  beforeWrite(): Found {
    return [this.lastBefore(this.written)].filter((move) => move && this.trail.concernsKey(move));
  }

  /** The first move that lacks the value, what has led to it, and the last move before the read. */
  untilRead(read: Moment): Found {
    const { trail, written } = this;
    const chain = this.chainTo(read);
    const lacking = chain.filter((move) => move.index > written.index && !trail.hasLostValue(move));
    const decisive = narrowed(lacking, (move) => trail.carriesKey(move)).at(-1) ?? chain[0];
    const cause = decisive && chain[chain.indexOf(decisive) + 1];

    // If the key was handed over before the write, we show how the writer has learned of that.
    const isLateWrite = decisive === undefined || (senderOf(decisive) ?? decisive).index < written.index;
    if (isLateWrite)
      return [decisive, cause ?? (this.isAtWriter(read) ? undefined : this.lastBefore(written)), chain[0]];

    const deletions = trail.search.all.filter((each) => each.cause === 'apply' && this.losesValue(each));
    const isLossTold = chain.some((move) => this.losesValue(move));
    return [decisive, cause, chain[0], isLossTold ? undefined : trail.search.oncePerEntry(deletions).at(-1)];
  }

  /** Goes back from a step along the moves that have brought its state, until the write. */
  private chainTo(step: Moment, room = CHAIN_MAX): Reaction[] {
    const { trail, written } = this;
    const ownWrite = trail.search.earlier.find(
      ({ node, index, entry }) => node === step.node && index < step.index && entry && entry === written.entry,
    );
    const move = this.lastBefore(step, this.isAtWriter(step) ? (ownWrite ?? written).index : undefined);
    if (move === undefined || room === 0) return [];
    const from = trail.carriesKey(move) || senderOf(move)?.group !== undefined ? senderOf(move) : move;
    const isEnd =
      from === undefined || from.index < written.index || (move.cause !== 'restore' && this.losesValue(move));
    return [move, ...(isEnd ? [] : this.chainTo(from, room - 1))];
  }

  /** The reaction of a node before a step that has most probably changed the state of the key last. */
  private lastBefore(step: Moment, since = -1): Reaction | undefined {
    const { trail, written } = this;
    const inputs = this.inputsBefore(step).filter(({ index }) => index > since);
    const suspects = inputs.filter(
      ({ serves, index }) => !serves || (index > written.index && !trail.isOrdinary(serves)),
    );
    const ofKey = suspects.filter((each) => trail.concernsKey(each));
    if (!trail.showsValues) {
      const [last] = narrowed(
        ofKey,
        (each) => trail.carriesKey(each),
        (each) => !trail.hasLostValue(each),
      );
      return last ?? this.guess(suspects);
    }

    const [last] = narrowed(ofKey, hasEffect);
    const loss = inputs.find((each) => this.losesValue(each));
    // If the key has come back after the loss, that was only its deletion after a move.
    const isBack = last !== undefined && trail.carriesKey(last) && last.index > (loss?.index ?? -1);
    return isBack ? last : (loss ?? last ?? this.guess(suspects.filter(hasEffect)));
  }

  /** An empty hand-over does not name the key. We take the first one from the writer, or else the last command. */
  private guess(suspects: readonly Reaction[]): Reaction | undefined {
    const { group, index } = this.written;
    const commands = narrowed(
      suspects.filter((each) => each.group !== undefined),
      changesState,
    );
    const isFromWriter = (each: Reaction): boolean => each.group !== group && senderOf(each)?.group === group;
    return commands.findLast((each) => each.index > index && isFromWriter(each)) ?? commands[0];
  }

  /** What can have changed the state of a node, the latest first. A snapshot replaces everything before it. */
  private inputsBefore({ node, index }: Moment): Reaction[] {
    const { search } = this.trail;
    const all = search.groupOf(node) === undefined ? search.past : search.earlier;
    const own = all.filter(
      (each) => each.node === node && each.index < index && !isFault(each) && each.cause !== 'start',
    );
    const current = own.slice(0, own.findIndex(({ cause }) => cause === 'restore') + 1 || own.length);
    return current.filter((each) => each.group === undefined || each.cause === 'apply' || hasEffect(each));
  }

  private isAtWriter({ node }: Moment): boolean {
    const { written, trail } = this;
    return written.node === node || (written.group !== undefined && written.group === trail.search.groupOf(node));
  }

  private losesValue(reaction: Reaction): boolean {
    return this.trail.gain(reaction, this.trail.lost?.value) < 0;
  }
}

function hasEffect(reaction: Reaction): boolean {
  return reaction.cause === 'restore' || changesState(reaction);
}

/** The reaction that has sent the message, or saved the snapshot, that a step handles. */
function senderOf(step: Reaction): Reaction | undefined {
  return step.cause === 'restore' ? step.origin : messageOf(step)?.by;
}
