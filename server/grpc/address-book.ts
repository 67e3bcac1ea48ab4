/** Looks up the address of a store, `host:port`; `undefined` if there is no such store. */
export type AddressSource = (storeId: number) => Promise<string | undefined>;

/** How long to wait before a failed lookup of a store is retried, in milliseconds. */
const PAUSE_MS = 500;

/** The addresses of stores: those that were known at the start, and others that are looked up when they are needed. */
export class AddressBook {
  private readonly known: Map<number, string>;
  private readonly searches = new Map<number, Promise<string | undefined>>();

  constructor(
    known: ReadonlyMap<number, string>,
    private readonly source: AddressSource = () => Promise.resolve(undefined),
  ) {
    this.known = new Map(known);
  }

  /** Returns the address if it is already known. Otherwise starts a lookup in the background. */
  get(storeId: number): string | undefined {
    const address = this.known.get(storeId);
    if (address === undefined) void this.find(storeId);
    return address;
  }

  /** Records an address that a store has announced itself. It does not replace a known address. */
  hear(storeId: number, address: string): void {
    if (!this.known.has(storeId)) this.known.set(storeId, address);
  }

  /** Returns the address, and looks it up if necessary. Never rejects. Concurrent calls share one lookup. */
  find(storeId: number): Promise<string | undefined> {
    const known = this.known.get(storeId);
    if (known !== undefined) return Promise.resolve(known);
    let search = this.searches.get(storeId);
    if (search === undefined) this.searches.set(storeId, (search = this.lookUp(storeId)));
    return search;
  }

  private async lookUp(storeId: number): Promise<string | undefined> {
    const address = await this.source(storeId).catch(() => undefined);
    if (address !== undefined) this.known.set(storeId, address);
    setTimeout(() => this.searches.delete(storeId), PAUSE_MS).unref();
    return address;
  }
}
