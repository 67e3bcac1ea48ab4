import type { Address } from '#harness/simulation/address';
import type { Incarnation } from '#harness/simulation/incarnation';
import type { Message, Receive, SimulatedNetwork } from './simulated-network';

export interface SendOptions<Body> {
  /** One line for people, made of the copy. */
  readonly summary?: (copy: Body) => string;
  /** Is called with the copy before it is sent. */
  readonly sending?: (copy: Body) => void;
  /**
   * Messages of different regions that are sent in the same event share a network message. Default: the message leaves
   * alone.
   */
  readonly region?: number;
}

/** @param bodies those of all messages in the network message; `body` is the first */
export type ReceiveBody = (from: Address, type: string, body: unknown, bodies: readonly unknown[]) => void;

/** How a store's code exchanges messages with other stores. */
export interface StoreMessages {
  /** Sends a copy of `body`, plain data. It may arrive late, twice, or never. The sender is not told. */
  send<Body>(to: Address, type: string, body: Body, options?: SendOptions<Body>): void;
  /** Calls `receive` for each network message that arrives. The last function that was set counts. */
  onMessage(receive: ReceiveBody): void;
}

/** One incarnation's end of the network. */
export class SimulatedMessages implements StoreMessages {
  private handler: Receive = () => undefined;

  constructor(
    private readonly incarnation: Incarnation,
    private readonly network: SimulatedNetwork,
    private readonly address: Address,
  ) {}

  send<Body>(to: Address, type: string, body: Body, { summary, sending, region }: SendOptions<Body> = {}): void {
    if (!this.incarnation.alive) return;
    const message = { type, body, region, summary: summary as ((copy: unknown) => string) | undefined };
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

  /** A network message has arrived for this store. */
  readonly receive: Receive = (from, messages) => this.handler(from, messages);
}

function bodyOf({ body }: Message): unknown {
  return body;
}
