import { once } from 'node:events';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * The network link from one store to another. It can block or delay all its connections. As in TCP, bytes are delayed
 * while the link is blocked, but never lost.
 */
export class FaultyLink {
  /** The delay of each chunk of data, in milliseconds. */
  delayMs = 0;
  private restored: Promise<void> | undefined;
  private restore: () => void = () => undefined;

  /** Forwards the data of a connection in both directions, until one of its ends closes. */
  carry(from: Socket, to: Socket): void {
    void this.forward(from, to);
    void this.forward(to, from);
  }

  /** Blocks all traffic until `mend` is called. */
  cut(): void {
    this.restored ??= new Promise((resolve) => (this.restore = resolve));
  }

  mend(): void {
    this.restore();
    this.restored = undefined;
    this.delayMs = 0;
  }

  private async forward(from: Socket, to: Socket): Promise<void> {
    try {
      for await (const piece of from) {
        if (this.delayMs > 0) await sleep(this.delayMs);
        while (this.restored !== undefined) await this.restored;
        if (to.destroyed) break;
        if (!to.write(piece as Buffer)) await Promise.race([once(to, 'drain'), once(to, 'close')]);
      }
      to.end();
    } catch {
      to.destroy();
    }
  }
}
