import { type Choices, chooseBetween, latencyPurpose, purpose } from '#harness/simulation/choices/choices';
import type { LinkCondition, LinkConditions, Window } from '#harness/simulation/faults/conditions';
import { RunningHash } from '#harness/trace/hash';
import { type Address, actorName, isClient } from '#harness/simulation/address';
import { Batches } from './batches';
import { copyMessage } from './copy-message';
import type { MessagesInFlight } from '#harness/simulation/event-queue';
import { SentMessages } from './flood';
import { PastMessages } from './past-messages';
import type { NodeCall } from '#harness/simulation/node-call';
import { MICROSECONDS_PER_MILLISECOND, type Simulation, toMicroseconds } from '#harness/simulation/simulation';
import { type MessageNote, asMessageNote } from '#harness/trace/facts';

const LATENCY = latencyPurpose('network: latency');
const LOSS = purpose('network: is it lost');
const LOSS_WITHOUT_FAULT = purpose('network: is it lost without a fault');
const DUPLICATION = purpose('network: does it come twice');
const SECOND_LATENCY = latencyPurpose('network: how much later the second time');
const REORDERING = latencyPurpose('network: is it late');
const LATENESS = latencyPurpose('network: how late');
const GHOSTS = purpose('ghosts: does the message bring any');
const GHOST_ANSWERS = purpose('ghosts: does the message bring any from its receiver');
const GHOST_COPIES = purpose('ghosts: does it come twice');
const GHOST_LATENCY = latencyPurpose('ghosts: latency');

/**
 * A link has ghosts at most once in this many virtual microseconds. The answers to ghosts bring further ghosts, and
 * that must not grow into a flood.
 */
const GHOSTS_INTERVAL = 20_000;

const MILLION = 1_000_000;

/** Marks a drop in reports. It is not hashed. */
const BY_TEST = () => ({ byTest: true });

export interface NetworkOptions {
  /** The inclusive bounds of a message's latency without faults, in virtual microseconds. */
  readonly latencyMin: number;
  readonly latencyMax: number;
  /** See `SentMessages`. */
  readonly floodLimit?: number;
}

/** The links between nodes without faults, if they differ from those of clients. */
export interface NodeLinks extends Pick<NetworkOptions, 'latencyMin' | 'latencyMax'> {
  readonly lossProbability: number;
}

/** A message. `body` is plain data; the receiver gets a copy. */
export interface Message {
  /** The message type, for reports and filters: `append`, `vote response`. */
  readonly type: string;
  readonly body: unknown;
  /** Describes the copied body in one line. Called only if the run keeps its events. */
  readonly summary?: (body: unknown) => string | MessageNote;
  /**
   * A request to a node. The receiver gets a copy, as with `body`. The request is not added to the trace hash, because
   * the seed already determines what clients request.
   */
  readonly call?: NodeCall;
  /** Whether the body is a `NodeAnswer`. */
  readonly isAnswer?: boolean;
  /**
   * Whether the answer is a refused or broken connection. It reaches the caller as a message does. But a node that is
   * down sends nothing, so the trace does not have it.
   */
  readonly isConnectionError?: boolean;
  /**
   * Messages with a region that are sent in the same event are batched; see `Batches`. Other messages are sent
   * individually.
   */
  readonly region?: number;
  /** The scenario holds the message back for this time, in virtual milliseconds. `Infinity`: it is lost. */
  readonly heldMs?: number;
  /** The message's number, which the network assigns. It is unique in a run. */
  readonly number?: number;
}

/** @param messages the contents of one network message, in the order of sending */
export type Receive = (from: Address, messages: readonly Message[]) => void;

interface Receiver {
  readonly receive: Receive;
  readonly isUp: () => boolean;
}

/** What `SimulatedNetwork.watch` reports about a network message. */
export interface Departure {
  readonly from: Address;
  readonly to: Address;
  readonly atMs: number;
  /** See `PastMessages.rarity`. */
  readonly rarity: number;
}

interface Link {
  readonly key: number;
  readonly from: Address;
  readonly to: Address;
  /** Whether both ends are on one machine; see `colocate`. */
  isLocal: boolean;
  sent: number;
  /** The arrival time of the link's last message. Without a reordering fault, no later message arrives before it. */
  lastArrival: number;
  readonly batches: Batches<Flight>;
  readonly recent: SentMessages;
  /** Empty unless `rememberMessages` was called. */
  readonly past: PastMessages<Flight>;
  ghosts: number;
  lastGhostsAt: number;
}

/** A network message in flight. It carries one message or a batch. */
export interface Flight extends MessagesInFlight {
  readonly link: Link;
  /** The sequence number of the network message on its link. The link and this number identify its random choices. */
  readonly ordinal: number;
  readonly messages: Message[];
  /** How many copies have not arrived yet. The link's past counts as a copy that never arrives. */
  copies: number;
  readonly sentAtMs: number;
  isDelivered: boolean;
  /** If the network message was dropped at the time of sending, the reason why. */
  lost?: string;
}

/** An upper bound for addresses: every address is less than this. */
const ADDRESSES = 65_536;

/**
 * Delivers messages between stores, clients and the scheduler. Each direction of each link has its own latency, losses,
 * duplicates, reordering, stalls and asymmetric partitions.
 */
export class SimulatedNetwork {
  /** Applies to the messages that leave from now on. */
  betweenNodes: NodeLinks | undefined;
  private readonly choices: Choices;
  private readonly links = new Map<number, Link>();
  private readonly receivers = new Map<Address, Receiver>();
  private readonly held = new Map<Window, Flight[]>();
  private readonly watchers = new Set<(departure: Departure) => void>();
  private remembers = false;

  constructor(
    private readonly simulation: Simulation,
    private readonly faults: LinkConditions,
    private readonly options: NetworkOptions,
  ) {
    this.choices = simulation.choices;
  }

  /**
   * Calls `receive` with each message for `address`, until the returned function is called.
   * @param isUp if it returns false, the trace records a drop. `receive` is still called, to refuse a connection
   */
  attach(address: Address, receive: Receive, isUp = () => true): () => void {
    this.receivers.set(address, { receive, isUp });
    return () => {
      if (this.receivers.get(address)?.receive === receive) this.receivers.delete(address);
    };
  }

  /**
   * Puts two addresses on one machine, so that no fault affects the messages between them. These take the minimal
   * latency, because a loop of calls that take no time would stop the clock.
   */
  colocate(first: Address, second: Address): void {
    this.link(first, second).isLocal = true;
    this.link(second, first).isLocal = true;
  }

  /**
   * Sends a copy of `message`. The sender does not learn of losses.
   * @param sending is called with the copy of the body before it is sent
   * @throws TypeKVError `InvalidArgument` for a body that is not plain data
   * @throws RunFailed if the sender floods the receiver. This also stops an endless loop that sends
   */
  send(from: Address, to: Address, message: Message, sending?: (body: unknown) => void): void {
    const hash = new RunningHash();
    // The test checks an answer itself, and can name the wrong field.
    const body = copyMessage(message.body, hash, message.isAnswer !== true);
    try {
      sending?.(body);
    } catch (error) {
      this.noteAttempt(from, to, message, body);
      throw error;
    }
    const number = this.simulation.nextMessageNumber();
    const call = message.call && copyMessage(message.call, isClient(from) ? new RunningHash() : hash);
    const { type, region, summary, isAnswer, isConnectionError, heldMs } = message;
    const copy: Message = { type, body, summary, call, isAnswer, isConnectionError, region, number };
    const link = this.link(from, to);
    hash.addText(type);
    const digest = hash.shortDigest();
    const begun = region === undefined ? undefined : link.batches.next(this.simulation.events, region);
    const data = { message: number, to: actorName(to), type, digest };
    const shown = begun === undefined ? data : { ...data, with: begun.messages[0]!.number! };
    const more = () => ({
      ...asMessageNote(summary?.(body)),
      ...(Number.isFinite(heldMs) && { isDelayed: true }),
      ...this.simulation.messageLines(actorName(from), message.body),
    });
    if (!isConnectionError) this.simulation.record(actorName(from), 'send', shown, more);
    if (begun !== undefined) return this.join(begun, copy);
    if (link.recent.add(this.simulation.now))
      throw this.simulation.flood(actorName(from), actorName(to), link.recent.describeLimit());
    const flight: Flight = {
      kind: 'message',
      link,
      ordinal: ++link.sent,
      messages: [copy],
      copies: 1,
      sentAtMs: this.simulation.now / MICROSECONDS_PER_MILLISECOND,
      isDelivered: false,
    };
    if (region !== undefined) link.batches.begin(flight);
    if (heldMs === Infinity) return this.lose(flight, 'loss', BY_TEST);
    if (heldMs === undefined) this.depart(flight, this.faults.link(from, to));
    else this.simulation.schedule(toMicroseconds(heldMs), () => this.depart(flight, this.faults.link(from, to)));
    if (this.remembers && !isOnConnection(flight)) this.remember(flight, type);
  }

  /** Keeps all messages from now on, for `watch` and for ghosts. This costs time, but does not change the run. */
  rememberMessages(): void {
    this.remembers = true;
  }

  /** Calls `watcher` for each message that is remembered, until the returned function is called. */
  watch(watcher: (departure: Departure) => void): () => void {
    this.watchers.add(watcher);
    return () => this.watchers.delete(watcher);
  }

  private remember(flight: Flight, type: string): void {
    const { link } = flight;
    const { from, to, past } = link;
    const rarity = past.rarity(type);
    if (this.happens(GHOSTS, flight, rarity * this.faults.link(from, to).ghostsPerMille)) this.sendGhosts(from, to);
    if (this.happens(GHOST_ANSWERS, flight, rarity * this.faults.link(to, from).ghostsPerMille))
      this.sendGhosts(to, from);
    flight.copies++;
    past.add(type, flight);
    for (const watcher of this.watchers) watcher({ from, to, atMs: flight.sentAtMs, rarity });
  }

  /** Delivers one old message of each type, some of them twice. They tend to be faster than a new message. */
  sendGhosts(from: Address, to: Address): void {
    const link = this.link(from, to);
    if (this.simulation.now < link.lastGhostsAt + GHOSTS_INTERVAL) return;
    link.lastGhostsAt = this.simulation.now;
    for (const flight of link.past.pick(this.faults.link(from, to).ghostsBeforeMs)) {
      const ordinal = ++link.ghosts;
      const delay = this.choices.choose(GHOST_LATENCY, link.key, ordinal, this.options.latencyMax >> 1 || 1);
      for (let copies = this.choices.choose(GHOST_COPIES, link.key, ordinal, 3) === 0 ? 2 : 1; copies > 0; copies--) {
        flight.copies++;
        this.simulation.schedule(delay, () => this.arrive(flight, 'ghost'), flight);
      }
    }
  }

  /**
   * Records in the trace a message that was not sent because it violates an invariant. The report shows the message,
   * because it explains why the run ended.
   */
  private noteAttempt(
    from: Address,
    to: Address,
    { type, body: original, summary, region }: Message,
    body: unknown,
  ): void {
    this.simulation.note(actorName(from), 'attempt', () => ({
      to: actorName(to),
      type,
      ...asMessageNote(summary?.(body)),
      region,
      ...this.simulation.messageLines(actorName(from), original),
    }));
  }

  /**
   * Adds a message to a batch that was sent in this event. The message shares the latency and the faults of the batch.
   */
  private join(flight: Flight, message: Message): void {
    flight.messages.push(message);
    if (flight.lost !== undefined) this.drop([message], flight.lost, flight.link.from);
  }

  private link(from: Address, to: Address): Link {
    const key = from * ADDRESSES + to;
    let link = this.links.get(key);
    if (link !== undefined) return link;
    const logs = {
      batches: new Batches<Flight>(),
      recent: new SentMessages(this.options.floodLimit),
      past: new PastMessages<Flight>(this.choices, key),
    };
    link = { key, from, to, isLocal: false, sent: 0, lastArrival: 0, ghosts: 0, lastGhostsAt: -Infinity, ...logs };
    this.links.set(key, link);
    return link;
  }

  private depart(flight: Flight, condition: Readonly<LinkCondition>): void {
    if (flight.link.isLocal)
      return void this.simulation.schedule(this.options.latencyMin, () => this.arrive(flight), flight);
    if (condition.cut) return this.lose(flight, 'cut');
    const isOfLostType = flight.messages[0]!.type === condition.lostType;
    if (isOfLostType || this.happens(LOSS, flight, condition.lossPerMille)) return this.lose(flight, 'loss');
    if (this.isLostWithoutFault(flight)) return this.lose(flight, 'loss');
    if (condition.stall !== undefined) return this.hold(flight, condition.stall);
    const arrival = this.arrivalOf(flight, condition);
    this.simulation.schedule(arrival - this.simulation.now, () => this.arrive(flight), flight);
    if (!this.happens(DUPLICATION, flight, condition.duplicationPerMille) || isOnConnection(flight)) return;
    flight.copies++;
    if (condition.lateDuplicates !== undefined) return this.hold(flight, condition.lateDuplicates);
    const later = this.latency(SECOND_LATENCY, flight) * 2;
    this.simulation.schedule(arrival + later - this.simulation.now, () => this.arrive(flight), flight);
  }

  private arrivalOf(flight: Flight, condition: Readonly<LinkCondition>): number {
    const { link } = flight;
    const onTime = this.simulation.now + this.latency(LATENCY, flight) + toMicroseconds(condition.delayMs);
    if (this.happens(REORDERING, flight, condition.reorderingPerMille)) {
      return (
        onTime + this.choices.choose(LATENESS, link.key, flight.ordinal, toMicroseconds(condition.reorderingMs) + 1)
      );
    }
    link.lastArrival = Math.max(onTime, link.lastArrival);
    return link.lastArrival;
  }

  private latency(what: typeof LATENCY, { link, ordinal }: Flight): number {
    const { latencyMin, latencyMax } = this.nodeLinksFor(link) ?? this.options;
    return chooseBetween(this.choices, what, link.key, ordinal, latencyMin, latencyMax);
  }

  private isLostWithoutFault({ link, ordinal }: Flight): boolean {
    const perMillion = (this.nodeLinksFor(link)?.lossProbability ?? 0) * MILLION;
    return perMillion > 0 && this.choices.choose(LOSS_WITHOUT_FAULT, link.key, ordinal, MILLION) < perMillion;
  }

  private nodeLinksFor({ from, to }: Link): NodeLinks | undefined {
    return this.betweenNodes === undefined || isClient(from) || isClient(to) ? undefined : this.betweenNodes;
  }

  private happens(what: typeof LOSS, { link, ordinal }: Flight, perMille: number): boolean {
    return perMille > 0 && this.choices.choose(what, link.key, ordinal, 1000) < perMille;
  }

  /** Delivers a copy of a message now. The original still arrives later. */
  duplicate(flight: Flight): void {
    flight.copies++;
    this.arrive(flight);
  }

  /** Drops a message that is due to arrive now. */
  loseOnArrival(flight: Flight): void {
    flight.copies--;
    this.drop(flight.messages, 'loss', flight.link.to);
  }

  private arrive(flight: Flight, as?: 'ghost'): void {
    const { link, messages } = flight;
    const isLastCopy = --flight.copies === 0;
    const receiver = this.receivers.get(link.to);
    if (receiver === undefined) return this.drop(messages, 'receiver down', link.to);
    // A partition also drops messages in flight.
    if (as !== 'ghost' && !link.isLocal && this.faults.link(link.from, link.to).cut)
      return this.drop(messages, 'cut', link.to);
    flight.isDelivered = true;
    if (receiver.isUp()) this.recordArrival(flight, as);
    else this.drop(messages, 'receiver down', link.to);
    // The receiver may modify the messages, so it gets copies as long as a duplicate is still in flight.
    receiver.receive(link.from, isLastCopy ? messages : messages.map(copyOf));
  }

  private recordArrival({ link, messages }: Flight, as?: 'ghost'): void {
    for (const { number, isConnectionError } of messages) {
      if (isConnectionError) continue;
      const data = { message: number!, from: actorName(link.from) };
      this.simulation.record(actorName(link.to), 'receive', as === 'ghost' ? { ...data, isGhost: true } : data);
    }
  }

  private lose(flight: Flight, why: string, more?: typeof BY_TEST): void {
    flight.lost = why;
    this.drop(flight.messages, why, flight.link.from, more);
  }

  private drop(messages: readonly Message[], why: string, where: Address, more?: typeof BY_TEST): void {
    for (const { number, isConnectionError } of messages)
      if (!isConnectionError) this.simulation.record(actorName(where), 'drop', { message: number!, why }, more);
  }

  private hold(flight: Flight, stall: Window): void {
    const flights = this.held.get(stall);
    if (flights === undefined) this.held.set(stall, [flight]);
    else flights.push(flight);
  }

  /** Delivers the messages that a fault has held, in order. Called when the fault ends. */
  release(stall: Window): void {
    const flights = this.held.get(stall) ?? [];
    this.held.delete(stall);
    for (const flight of flights) this.depart(flight, this.faults.link(flight.link.from, flight.link.to));
  }
}

/** Whether this is a client's call or its answer. They use a connection, which never duplicates a message. */
function isOnConnection({ link, messages: [first] }: Flight): boolean {
  return (isClient(link.from) || isClient(link.to)) && (first!.call !== undefined || first!.isAnswer === true);
}

function copyOf(message: Message): Message {
  const { body, call } = copyMessage({ body: message.body, call: message.call }, new RunningHash());
  return { ...message, body, call };
}
