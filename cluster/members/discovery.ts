import type { GetAllStoresResponse, GetMembersResponse, Member } from '#kit/wire/scheduler';

import { type Route, SchedulerSearch, type SchedulerSearchOptions, type SearchEnvironment } from './scheduler-search';
import type { StoreDirectory } from './store-directory';

export interface DiscoveryOptions extends Omit<SchedulerSearchOptions, 'exhausted'> {
  readonly clusterId: number;
  /** The id of the store that discovers the others. Missing for a client. */
  readonly storeId?: number | undefined;
  /** Reads the addresses again with which the directory began. It is called if no known store is the scheduler. */
  readonly seeds?: (() => Promise<ReadonlyMap<number, string>>) | undefined;
}

/** How often the owner of a `Discovery` must call `refresh`, in milliseconds. */
export const REFRESH_MS = 2_000;

/** A store contacts one other store in every so many calls of `refresh`. */
const GOSSIP_EVERY = 3;

/** The timeout of a question to one store, in milliseconds. */
const ASK_TIMEOUT_MS = 1_000;

/** The minimum time between two questions to all stores, and between two lookups of one store, in milliseconds. */
const PAUSE_MS = 500;

/**
 * Keeps a directory up to date. The scheduler knows all stores, so it is asked first. If it cannot be found, all known
 * stores are asked whom they know, and whether they are the scheduler.
 *
 * In a partial partition, the scheduler does not answer the caller, but still answers other stores. The search then
 * gets a detour through one of them, until the direct route works again.
 */
export class Discovery {
  readonly directory: StoreDirectory;
  readonly search: SchedulerSearch;
  /** The store that was the scheduler at the last `refresh`; `undefined` if none was found. */
  scheduler: number | undefined;
  private readonly lookups = new Map<number, { readonly done: Promise<void>; againAt: number }>();
  private askAllAt = -Infinity;
  private refreshes = 0;
  private contacted = 0;

  constructor(
    private readonly environment: SearchEnvironment,
    private readonly options: DiscoveryOptions,
  ) {
    this.directory = environment.directory;
    this.search = new SchedulerSearch(environment, { ...options, exhausted: () => void this.askAll() });
    this.directory.lookUp = (storeId) => this.lookUp(storeId);
  }

  /**
   * Fetches the list of stores. Even an idle client needs it: otherwise all stores that it knows could be replaced
   * before its next call. Never rejects.
   */
  async refresh(): Promise<void> {
    const { search, options } = this;
    // A store that was down for a long time may know only removed stores. It learns of the others when one calls it.
    if (options.storeId !== undefined && ++this.refreshes % GOSSIP_EVERY === 0)
      void this.ask((this.contacted = search.after(this.contacted)));
    const { route } = search;
    if (route.via !== undefined) void this.tryDirectRoute(route.storeId);
    const isAnswered = await this.askScheduler(route);
    this.scheduler = isAnswered ? route.storeId : undefined;
    if (!isAnswered) await this.askAll();
  }

  /** Learns the stores that the scheduler knows. @returns whether it has answered on this route */
  private async askScheduler(route: Route): Promise<boolean> {
    const request = { header: { clusterId: this.options.clusterId }, excludeTombstoneStores: false };
    const response = await this.tryCall<GetAllStoresResponse>(route, 'getAllStores', request);
    this.directory.learn(response?.stores ?? []);
    return response !== undefined;
  }

  private async tryDirectRoute(storeId: number): Promise<void> {
    if ((await this.ask(storeId)) === storeId) this.found({ storeId });
  }

  private found(route: Route): void {
    this.scheduler = route.storeId;
    this.search.prefer(route);
  }

  /** Asks all known stores, and then those that they name. If none is the scheduler, also asks the seeds. */
  private async askAll(): Promise<void> {
    const { directory, search } = this;
    const now = this.environment.runtime.now();
    if (now < this.askAllAt) return;
    this.askAllAt = now + PAUSE_MS;
    const asked = new Set<number>();
    let isFound = false;
    const askNew = async (): Promise<void> => {
      const ids = directory.ids().filter((id) => !asked.has(id));
      for (const id of ids) asked.add(id);
      await Promise.all(ids.map(askOne));
    };
    const askOne = async (storeId: number): Promise<void> => {
      const named = await this.ask(storeId);
      if (named !== storeId) return void (await Promise.all([askNew(), tryDetour(named, storeId)]));
      isFound = true;
      this.found({ storeId });
    };
    // A store may name a scheduler that has just failed. So believe it only if it gets an answer from there.
    const tryDetour = async (storeId: number | undefined, via: number): Promise<void> => {
      if (storeId === undefined || via === this.options.storeId || isFound) return;
      if (!(await this.askScheduler({ storeId, via })) || isFound) return;
      isFound = true;
      this.found({ storeId, via });
      // The scheduler may have been elected just after it was asked.
      void this.tryDirectRoute(storeId);
    };
    await askNew();
    if (isFound || search.isClosed) return;
    const seeds = await this.options.seeds?.().catch(() => undefined);
    if (seeds !== undefined) directory.configure(seeds);
    await askNew();
  }

  /** Learns the stores that a store knows. @returns the id of the store that it considers the scheduler */
  private async ask(storeId: number): Promise<number | undefined> {
    const { clusterId, storeId: own } = this.options;
    const sender = this.directory.entries().find(({ id }) => id === own);
    const request = { header: { clusterId }, sender };
    const response = await this.tryCall<GetMembersResponse>({ storeId }, 'getMembers', request);
    if (response === undefined) return undefined;
    this.directory.learn(response.knownStores?.stores ?? []);
    return response.leader && storeIdOf(response.leader);
  }

  private async tryCall<Response>(route: Route, method: string, request: object): Promise<Response | undefined> {
    if (this.search.isClosed) return undefined;
    const response = await this.search.attempt(route, method, request, ASK_TIMEOUT_MS).catch(() => undefined);
    return response as Response | undefined;
  }

  /** Concurrent lookups of a store share one request. */
  private lookUp(storeId: number): Promise<void> {
    const { runtime } = this.environment;
    const last = this.lookups.get(storeId);
    if (last !== undefined && runtime.now() < last.againAt) return last.done;
    const lookup = { done: this.askForStore(storeId), againAt: Infinity };
    this.lookups.set(storeId, lookup);
    void lookup.done.then(() => (lookup.againAt = runtime.now() + PAUSE_MS));
    return lookup.done;
  }

  /** Asks the scheduler. The search for it asks the other stores too, and one of them may answer first. */
  private askForStore(storeId: number): Promise<void> {
    const { directory, search, options } = this;
    return new Promise((resolve) => {
      const end = (): void => {
        unwatch();
        resolve();
      };
      const unwatch = directory.watch((id) => id === storeId && end());
      search.calls
        .getStore({ header: { clusterId: options.clusterId }, storeId })
        .then(({ store }) => directory.learn(store === undefined ? [] : [store]))
        .then(end, end);
    });
  }
}

function storeIdOf({ name }: Member): number | undefined {
  const digits = /^store-([1-9]\d*)$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
