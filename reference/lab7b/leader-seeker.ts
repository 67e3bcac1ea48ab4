import type { Node, Operation, Result } from '#kit/design/replicated-store';
import type { Timer } from '#kit/runtime';

import type { Message, Request } from './messages';

const ANSWER_TIMEOUT_MS = 100;
/** The pause after a redirect that names no leader. An election is probably in progress. */
const ELECTION_PAUSE_MS = 20;

interface Call {
  readonly request: Request;
  readonly resolve: (result: Result) => void;
}

/**
 * Sends a client's request to one server after the other, until the leader answers it (Ongaro 2014,
 * section 6.2).
 */
export class LeaderSeeker {
  private readonly node: Node<Message>;
  /** The server that is believed to be the leader. */
  private target: number;
  /**
   * Goes round all servers. Redirects do not move it, as they could lead to the same unreachable
   * leader forever.
   */
  private position: number;
  private sequence: number;
  private call: Call | undefined;
  private timer: Timer | undefined;

  constructor(node: Node<Message>) {
    this.node = node;
    this.position = node.runtime.random(node.servers.length);
    this.target = node.servers[this.position]!;
    this.sequence = 0;
  }

  execute(operation: Operation): Promise<Result> {
    return new Promise((resolve) => {
      this.call = { request: { type: 'request', sequence: ++this.sequence, operation }, resolve };
      this.sendTo(this.target);
    });
  }

  receive(from: number, message: Message): void {
    const { call } = this;
    // An answer to an earlier operation can arrive at any time.
    if (call === undefined || !('sequence' in message) || message.sequence !== this.sequence) {
      return;
    }
    if (message.type === 'reply') {
      this.timer?.cancel();
      this.target = from;
      this.call = undefined;
      call.resolve(message.result);
    } else if (message.type === 'redirect' && from === this.target) {
      if (message.leader === null) this.tryNextServerAfter(ELECTION_PAUSE_MS);
      else this.sendTo(message.leader);
    }
  }

  private sendTo(server: number): void {
    this.target = server;
    this.node.send(server, this.call!.request);
    this.tryNextServerAfter(ANSWER_TIMEOUT_MS);
  }

  private tryNextServerAfter(delayMs: number): void {
    const { servers, runtime } = this.node;
    this.timer?.cancel();
    this.timer = runtime.setTimer(delayMs, () => {
      this.position = (this.position + 1) % servers.length;
      this.sendTo(servers[this.position]!);
    });
  }
}
