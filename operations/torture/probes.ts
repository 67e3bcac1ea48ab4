import { setTimeout as sleep } from 'node:timers/promises';

import type { KvClient } from '#cluster/client/kv-client';
import { bytesOf } from '#kit/bytes';

import { rawKey } from './key-space';
import type { Answer } from './recovery';

const PROBES = 8;
const PAUSE_MS = 200;

/** Continuously reads keys across the whole key space, to detect when some of them are unavailable. */
export class Probes {
  readonly answers: readonly Answer[][] = Array.from({ length: PROBES }, () => []);
  private isStopped = false;
  private running: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly kv: KvClient,
    private readonly now: () => number,
  ) {}

  start(): void {
    this.running = Promise.all(this.answers.map((answers, number) => this.probe(answers, number)));
    // Avoid an unhandled rejection: `stop` reports the error, but is not called after an interrupt.
    this.running.catch(() => undefined);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running;
  }

  /**
   * Completes when each probe has an answer to a request that it sent after this method was called.
   * @returns false if that takes longer than `timeoutMs`
   */
  async allAnswer(timeoutMs: number): Promise<boolean> {
    const from = this.now();
    while (this.now() < from + timeoutMs) {
      if (this.answers.every((answers) => (answers.at(-1)?.calledAt ?? -1) >= from)) return true;
      await sleep(20);
    }
    return false;
  }

  private async probe(answers: Answer[], number: number): Promise<void> {
    const key = bytesOf(rawKey((number + 0.5) / PROBES, 'probe'));
    while (!this.isStopped) {
      const calledAt = this.now();
      const { kind } = await this.kv.get({ key });
      if (kind === 'answered') answers.push({ calledAt, answeredAt: this.now() });
      await sleep(PAUSE_MS);
    }
  }
}
