import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';

import { type Ballot, NO_BALLOT, compareBallots } from './ballot';
import type { Accept, Answer, Prepare, Send } from './messages';
import { EMPTY_REGISTER, type Register } from './register';

const FAMILY = 'default';

/** What an acceptor stores per key. */
interface Slot {
  readonly promised: Ballot;
  readonly accepted: Ballot;
  readonly register: Register;
}

const EMPTY_SLOT: Slot = { promised: NO_BALLOT, accepted: NO_BALLOT, register: EMPTY_REGISTER };

export async function readSlots(engine: Engine): Promise<Map<string, Slot>> {
  const slots = new Map<string, Slot>();
  const view = engine.snapshot();
  try {
    const records = view.iterator(FAMILY);
    for (let record = await records.next(); record !== undefined; record = await records.next())
      slots.set(JSON.parse(textOf(record.key)) as string, JSON.parse(textOf(record.value)) as Slot);
  } finally {
    view.close();
  }
  return slots;
}

/** The acceptor of all keys on one server. It answers when its state is synced, and has one batch in flight. */
export class PaxosAcceptor {
  private readonly changedKeys = new Set<string>();
  private answers: [to: number, answer: Answer][] = [];
  private isFlushing = false;

  constructor(
    private readonly engine: Engine,
    private readonly slots: Map<string, Slot>,
    private readonly send: Send,
  ) {}

  promisedFor(key: string): Ballot {
    return (this.slots.get(key) ?? EMPTY_SLOT).promised;
  }

  receive(from: number, message: Prepare | Accept): void {
    const { key, ballot } = message;
    const { promised, accepted, register } = this.slots.get(key) ?? EMPTY_SLOT;
    if (compareBallots(ballot, promised) < 0) return this.send(from, { type: 'refused', key, ballot, promised });
    if (message.type === 'prepare') {
      this.save(key, { promised: ballot, accepted, register });
      this.answers.push([from, { type: 'promised', key, ballot, accepted, register }]);
    } else {
      this.save(key, { promised: ballot, accepted: ballot, register: message.register });
      this.answers.push([from, { type: 'accepted', key, ballot }]);
    }
    void this.flush();
  }

  private save(key: string, slot: Slot): void {
    this.slots.set(key, slot);
    this.changedKeys.add(key);
  }

  /** Nothing handles a failed write: the server crashes, and starts again from its disk. */
  private async flush(): Promise<void> {
    if (this.isFlushing) return;
    this.isFlushing = true;
    while (this.answers.length > 0 || this.changedKeys.size > 0) {
      const { answers } = this;
      const batch = [...this.changedKeys].map((key) => this.recordOf(key));
      this.answers = [];
      this.changedKeys.clear();
      await this.engine.write(batch, { sync: true });
      for (const [to, answer] of answers) this.send(to, answer);
    }
    this.isFlushing = false;
  }

  private recordOf(key: string): WriteOperation {
    const value = bytesOf(JSON.stringify(this.slots.get(key)));
    return { type: 'put', cf: FAMILY, key: bytesOf(JSON.stringify(key)), value };
  }
}
