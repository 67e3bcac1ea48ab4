/**
 * Keeps out two kinds of stores: those that are too old, and those that run on an older copy of their folder.
 *
 * In a **meeting**, two stores exchange new marks (see `history-file.ts`), and each checks that it has the mark which
 * the other remembers of it. A store that lacks it is an older copy, and stops. A store accepts Raft messages only from
 * a run that has passed this check. Stores meet at their start and stop, and regularly in between, so that a copy of a
 * running store soon lacks a mark, too.
 */
import { SingleFlight } from '#cluster/client/single-flight';
import type { StoreDirectory, StoreEntry } from '#cluster/members/store-directory';
import { TypeKVError } from '#kit/errors';
import { type HistoryFile, isMark, type Mark } from '#server/directory/history-file';
import type { StreamRefusal } from '#server/grpc/serve/store-service';
import type { StoreAddress } from '#server/grpc/store-address';
import { OLD_STORE } from '#server/grpc/store-version';

/** The request and the response of a meeting. */
export interface Greeting extends StoreAddress {
  /** A new mark of the sender. Missing while one of the two only asks whether it may start, or is an older copy. */
  readonly own?: Mark | undefined;
  /** The latest mark of the receiver that the sender knows. */
  readonly yours?: Mark | undefined;
  /** Whether the sender lacks the mark that the receiver knows. */
  readonly isOlderCopy?: boolean;
  /** With `isOlderCopy`: see `KnownCopy`. */
  readonly mayHaveRun?: boolean;
  /** The stores that the sender knows. Only a response has them. */
  readonly stores?: readonly StoreEntry[];
}

/** Stores of 0.12.0 and older cannot meet. `silent`: the store has not answered. */
export type Reply = Greeting | '0.12.0' | 'too old' | 'silent';

/** The data of this store are an older copy. */
export class OlderCopy extends Error {
  override readonly name = 'OlderCopy';

  constructor(witness: number) {
    super(`its data are an older copy: store ${witness} has met this store after the copy was made`);
  }
}

export interface MeetingsEnvironment {
  readonly self: StoreAddress;
  readonly history: HistoryFile;
  readonly stores: StoreDirectory;
  /** Never rejects. */
  readonly greet: (store: StoreAddress, greeting: Greeting) => Promise<Reply>;
  /** Called with `OlderCopy` or a `DiskError`. The store must stop. */
  readonly failed: (error: unknown) => void;
}

export class Meetings {
  /** Whether the store takes part in its cluster. If not, it must send no Raft message, and it accepts none. */
  isMember = false;
  private readonly inFlight = new SingleFlight<number, Reply>();
  private readonly tooOld = new Set<number>();

  constructor(private readonly environment: MeetingsEnvironment) {}

  /**
   * Asks all stores that answer whether this one may start. It gives them no mark. Otherwise, a store that knows no
   * better would remember a copy that another one refuses, and would later refuse the latest folder.
   * @throws OlderCopy; TypeKVError `DiskError`
   */
  async begin(): Promise<void> {
    const { self, history, stores, greet } = this.environment;
    history.load();
    const asked = new Set<number>();
    const ask = async (store: StoreAddress): Promise<void> => {
      asked.add(store.storeId);
      const reply = await greet(store, self);
      if (typeof reply === 'string') return;
      await this.checkSelf(store, reply);
      // A copy does not know the stores that have joined after it was made.
      stores.learn(reply.stores ?? []);
    };
    for (let next = this.others(); next.length > 0; next = this.others().filter(({ storeId }) => !asked.has(storeId)))
      await Promise.all(next.map(ask));
    this.isMember = true;
  }

  async meetAll(): Promise<void> {
    await Promise.all(this.others().map((store) => this.meet(store)));
  }

  /** Concurrent calls share a meeting. Never rejects. */
  meet(store: StoreAddress): Promise<Reply> {
    return this.inFlight.run(store.storeId, () =>
      this.exchangeMarks(store).catch((error: unknown): Reply => {
        this.fail(error);
        return 'silent';
      }),
    );
  }

  /** Whether the store was too old at its last answer. */
  isTooOld(storeId: number): boolean {
    return this.tooOld.has(storeId);
  }

  /**
   * Decides about the sender of a stream of Raft messages, or of a snapshot. Never rejects.
   * @param run missing if the sender has version 0.12.0 or older
   * @returns `undefined` if its messages may count
   */
  async admit(storeId: number, run: string | undefined): Promise<StreamRefusal | undefined> {
    const { self, history, stores } = this.environment;
    const hasMet = (): boolean => run !== undefined && history.markOf(storeId)?.run === run;
    const address = await stores.find(storeId);
    let reply: Reply = 'silent';
    // A meeting that is in flight may have begun before the sender has started.
    for (let attempt = 0; attempt < 2 && reply === 'silent' && !hasMet() && address !== undefined; attempt++)
      reply = await this.meet({ storeId, address });
    // The run must be on disk before this store acts on one of its messages.
    await history.saved().catch((error: unknown) => this.fail(error));

    const refusal = (cause: string): StreamRefusal => ({ reason: `store ${storeId} is refused: ${cause}` });
    const notYet = { reason: `store ${self.storeId} could not check store ${storeId} yet`, isTemporary: true };
    if (!this.isMember) return notYet;
    if (hasMet()) return undefined;
    if (stores.isRemoved(storeId)) return refusal('it was removed from the cluster');
    if (reply === 'too old') return refusal(OLD_STORE);
    if (reply === '0.12.0' && run === undefined) return history.markOf(storeId) && refusal(WENT_BACK);
    const isCopy = history.olderCopies.some((copy) => copy.storeId === storeId);
    return isCopy ? refusal('its data are an older copy') : notYet;
  }

  /** Handles the request of a meeting. @throws TypeKVError `InvalidArgument`, `DiskError` */
  async answer(request: Greeting): Promise<Greeting> {
    const { self, history, stores } = this.environment;
    if (!isGreeting(request)) throw new TypeKVError('InvalidArgument', 'this is not the greeting of a store');
    const { storeId, address, own, yours } = request;
    if (yours !== undefined && !history.has(yours)) {
      this.giveUp({ storeId, address }).catch((error: unknown) => this.fail(error));
      return self;
    }
    const known = history.markOf(storeId);
    try {
      const givesMark = own !== undefined && this.isMember;
      const [mark] = await Promise.all([givesMark ? history.newMark() : undefined, this.record(request)]);
      return { ...self, own: mark, yours: known, stores: stores.entries() };
    } catch (error) {
      this.fail(error);
      throw error;
    }
  }

  private async record({ storeId, address, own, isOlderCopy, mayHaveRun }: Greeting): Promise<void> {
    const { history } = this.environment;
    if (isOlderCopy === true) return history.metOlderCopy({ storeId, mayHaveRun: mayHaveRun === true });
    if (own === undefined) return;
    if (own.run === history.markOf(storeId)?.run) return history.met(storeId, own);
    // This run has not shown yet that it has the mark which we know. So we call back.
    void this.meet({ storeId, address });
  }

  private async exchangeMarks(store: StoreAddress): Promise<Reply> {
    const { self, history, greet } = this.environment;
    const { storeId } = store;
    if (!this.isMember) return 'silent';
    const reply = await greet(store, { ...self, own: await history.newMark(), yours: history.markOf(storeId) });
    if (reply === 'too old') this.tooOld.add(storeId);
    else if (reply !== 'silent') this.tooOld.delete(storeId);
    if (typeof reply === 'string' || !this.isMember) return reply;
    await this.checkSelf(store, reply);
    if (reply.own !== undefined) await history.met(storeId, reply.own);
    return reply;
  }

  /** @throws OlderCopy */
  private async checkSelf(witness: StoreAddress, { yours }: Greeting): Promise<void> {
    if (yours !== undefined && !this.environment.history.has(yours)) await this.giveUp(witness);
  }

  /** A copy tells its witness, so that the status on other machines can say why it does not run. @throws OlderCopy */
  private async giveUp(witness: StoreAddress): Promise<never> {
    const { self, history, greet } = this.environment;
    this.isMember = false;
    await greet(witness, { ...self, isOlderCopy: true, mayHaveRun: history.hasRunWithout(witness.storeId) });
    throw new OlderCopy(witness.storeId);
  }

  private others(): StoreAddress[] {
    const { self, stores } = this.environment;
    const ids = stores.ids().filter((id) => id !== self.storeId);
    return ids.map((storeId) => ({ storeId, address: stores.get(storeId)! }));
  }

  private fail(error: unknown): void {
    this.isMember = false;
    this.environment.failed(error);
  }
}

const WENT_BACK =
  'it has gone back to TypeKV 0.12.0, which cannot show that its data are the latest. Start it with this version';

function isGreeting(found: Partial<Greeting> | null): boolean {
  const { storeId, address, own, yours } = found ?? {};
  const hasMarks = [own, yours].every((mark) => mark === undefined || isMark(mark));
  return Number.isSafeInteger(storeId) && typeof address === 'string' && hasMarks;
}
