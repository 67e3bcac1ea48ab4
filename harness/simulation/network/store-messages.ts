import type { Address } from '#harness/simulation/address';
import type { Incarnation } from '#harness/simulation/incarnation';
import type { MessageNote } from '#harness/trace/facts';
import type { Message, Receive, SimulatedNetwork } from './simulated-network';

export interface SendOptions<Body> {
  /** Describes the copied body in one line, for reports. */
  readonly summary?: (copy: Body) => string | MessageNote;
  /** Is called with the copy before it is sent. */
  readonly sending?: (copy: Body) => void;
  /**
   * Messages of different regions that are sent in the same event share a network message. Default: the message is sent
   * individually.
   */
  readonly region?: number;
  /** See `Message.heldMs`. */
  readonly heldMs?: number;
}

/**
 * Handles a network message, which may be a batch of several messages.
 * @param bodies the bodies of all messages in the batch; `body` is the first of them
 */
export type ReceiveBody = (from: Address, type: string, body: unknown, bodies: readonly unknown[]) => void;

/** The interface through which a store's code exchanges messages with other stores. */
export interface StoreMessages {
  /** Sends a copy of `body`, plain data. It may arrive late, twice, or never. The sender is not told. */
  send<Body>(to: Address, type: string, body: Body, options?: SendOptions<Body>): void;
  /** Calls `receive` for each network message that arrives. Replaces the previous handler. */
  onMessage(receive: ReceiveBody): void;
}

/** The network endpoint of one incarnation of a store. */
export class SimulatedMessages implements StoreMessages {
  private handler: Receive = () => undefined;

  constructor(
    private readonly incarnation: Incarnation,
    private readonly network: SimulatedNetwork,
    private readonly address: Address,
  ) {}

  send<Body>(
    to: Address,
    type: string,
    body: Body,
    { summary, sending, region, heldMs }: SendOptions<Body> = {},
  ): void {
    if (!this.incarnation.alive) return;
    const message = { type, body, region, heldMs, summary: summary as Message['summary'] };
    this.network.send(this.address, to, message, sending as ((copy: unknown) => void) | undefined);
    this.incarnation.countCall();
  }

  onMessage(receive: ReceiveBody): void {
    this.handler = (from, messages) => {
      const { type, body } = messages[0]!;
      receive(from, type, body, messages.map(bodyOf));
    };
  }

  /**
   * The object for the store's code. It has only the methods of `StoreMessages`, so that the code cannot reach the
   * simulation.
   */
  facade(): StoreMessages {
    return Object.freeze<StoreMessages>({
      send: (to, type, body, options) => this.send(to, type, body, options),
      onMessage: (receive) => this.onMessage(receive),
    });
  }

  /** Handles a network message that has arrived for this store. */
  readonly receive: Receive = (from, messages) => this.handler(from, messages);
}

function bodyOf({ body }: Message): unknown {
  return body;
}
