import { existsSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';

import { ClusterError } from '#server/system/cluster-error';
import { readClusterFile, writeClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile, NetworkRecord, SchedulerRecord, StoreAddresses } from '#server/directory/cluster-record';
import type { StoreInspection } from '#server/store-process/store-inspection';
import { nextPlace } from './listening-places';
import { securityOf } from '#server/directory/network-record';
import { OpenGeneration, recordedGeneration } from '#server/directory/folder-generation';
import { identityOfDirectory } from '#server/directory/folder-identity';
import { type AccessOptions, prepareLocalToken } from './local-access';
import { OtherStores } from './other-stores';
import { type PlaceOptions, placeStores } from './place-stores';

/**
 * The stores of a cluster's directory, kept in sync with `cluster.json`. Once the cluster has started, every method
 * that changes them writes the file durably before it returns.
 */
export class DirectoryRecord {
  addresses: StoreAddresses;
  /** The stores of other machines. */
  others: OtherStores;
  private network: NetworkRecord | undefined;
  private localTokenFile: string | undefined;
  /** The generations of the folders of each running store. */
  private readonly open = new Map<number, OpenGeneration[]>();
  /** The content that was written last. */
  file: ClusterFile = { addresses: new Map(), initialized: new Set() };

  /**
   * @throws ClusterError if the directory has another number of stores, or if other machines could reach the stores
   *   without TLS
   */
  constructor(private readonly options: PlaceOptions & AccessOptions) {
    const { addresses, network } = placeStores(options, readClusterFile(options.directory));
    [this.addresses, this.network] = [addresses, network];
    this.others = new OtherStores(network?.others ?? new Map(), securityOf({ network }));
  }

  /**
   * Reads the `cluster.json` of the last start.
   * @throws ClusterError if the directory has data of stores, but no such file
   */
  read(): ClusterFile | undefined {
    const { directory } = this.options;
    const known = readClusterFile(directory);
    // Without the file, we know neither the number of stores nor which of them were initialized.
    if (known === undefined && existsSync(directory) && readdirSync(directory).some((name) => /^store-\d+$/.test(name)))
      throw new ClusterError(
        `${directory} has the data of stores, but no cluster.json, which says how many there are. ` +
          'Use another directory with --directory.',
      );
    return known;
  }

  /** Call it before `begin`. @throws ClusterError as `prepareLocalToken` does */
  async prepareToken(): Promise<void> {
    const { network } = this;
    const localTokenFile = (this.localTokenFile = await prepareLocalToken(this.options, network));
    this.others = new OtherStores(this.others.addresses, securityOf({ network, localTokenFile }));
  }

  /**
   * Writes `cluster.json` before the stores start, so that the number of stores is recorded. The file keeps the ports
   * of the previous start until this start succeeds (`savePlaces`).
   */
  begin(known: ClusterFile | undefined, scheduler: SchedulerRecord | undefined, solution?: string): void {
    const identity = identityOfDirectory(this.options.directory, known);
    this.save({
      ...(known ?? { ...this.places(), initialized: new Set() }),
      ...(identity !== undefined && { identity }),
      ...(scheduler && { scheduler }),
      ...(this.localTokenFile && { localTokenFile: this.localTokenFile }),
      solution,
      ...(solution !== undefined && { ranOwnCode: true }),
    });
  }

  private save(file: ClusterFile): void {
    this.file = file;
    writeClusterFile(this.options.directory, file);
  }

  savePlaces(): void {
    this.save({ ...this.file, ...this.places() });
  }

  places(): Pick<ClusterFile, 'addresses' | 'network'> {
    return { addresses: this.addresses, ...(this.network && { network: this.network }) };
  }

  /** Where the stores of this directory listen. */
  get listen(): StoreAddresses {
    return new Map([...this.addresses].map(([id, address]) => [id, this.network?.listen.get(id) ?? address]));
  }

  /** Records the identity on which the stores of an earlier release's cluster have agreed. */
  identified(identity: string): void {
    if (this.file.identity !== undefined) return;
    try {
      this.save({ ...this.file, identity });
    } catch {
      // The folders have the identity, and the next change or start writes it.
    }
  }

  /**
   * Records that the disks of a store are initialized, and that it starts on them. From now on, earlier copies are old.
   * @throws TypeKVError `DiskError`; ClusterError
   */
  started(storeId: number): void {
    const { initialized, scheduler } = this.file;
    const folders: OpenGeneration[] = [];
    this.open.set(storeId, folders);
    for (const kind of scheduler ? ['store', 'scheduler'] : ['store'])
      folders.push(new OpenGeneration(join(this.options.directory, `${kind}-${storeId}`), this.file));
    this.save({
      ...this.withGenerations(folders, 0),
      initialized: new Set([...initialized, storeId]),
      ...(scheduler && { scheduler: { ...scheduler, initialized: new Set([...scheduler.initialized, storeId]) } }),
    });
  }

  /**
   * Records that the process of a store has ended, in whatever way. From now on, the copies that were made while it ran
   * are old. It never throws: if a write fails, the record stays lower than the folders, which refuses nothing.
   * @param isOld whether another store has proved that the folders are old. Then they are marked, and never start again
   */
  ended(storeId: number, isOld: boolean): void {
    const folders = this.open.get(storeId) ?? [];
    this.open.delete(storeId);
    const written = folders.filter((open) => open.close(isOld ? 0 : open.number + 1));
    if (isOld || written.length === 0) return;
    try {
      // The user may have deleted or replaced the whole directory meanwhile. Its file is not ours then.
      const found = readClusterFile(this.options.directory);
      if (found === undefined || found.identity !== this.file.identity) return;
      if (written.every(({ folder, number }) => recordedGeneration(folder, found) === number))
        this.save(this.withGenerations(written, 1));
    } catch {
      // The next start reports a directory that cannot be used.
    }
  }

  private withGenerations(folders: readonly OpenGeneration[], increment: number): ClusterFile {
    const changed = folders.map(({ folder, number }) => [basename(folder), number + increment] as const);
    return { ...this.file, generations: new Map([...(this.file.generations ?? []), ...changed]) };
  }

  /**
   * Chooses an address for a new store, and records it.
   * @param id default: the next unused id
   * @returns the store's id
   * @throws ClusterError if no port is free
   */
  async add(id?: number): Promise<number> {
    const { removed = new Set() } = this.file;
    const storeId = id ?? Math.max(...this.addresses.keys(), ...removed) + 1;
    const { listen, address } = await nextPlace(this);
    if (this.network !== undefined)
      this.network = { ...this.network, listen: new Map([...this.network.listen, [storeId, listen]]) };
    this.addresses = new Map([...this.addresses, [storeId, address]]);
    this.savePlaces();
    return storeId;
  }

  /** Records that a store was removed. Its id is never reused. */
  forget(storeId: number): void {
    const { removed = [] } = this.file;
    this.file = { ...this.file, removed: new Set([...removed, storeId]) };
    this.addresses = new Map([...this.addresses].filter(([id]) => id !== storeId));
    this.savePlaces();
  }

  /**
   * Records the stores that have joined from other machines.
   * @param inspections the states of the stores that answer
   * @returns whether any of them is new or has changed
   */
  learn(inspections: readonly StoreInspection[]): boolean {
    const { removed } = this.file;
    if (!this.others.learn(inspections, (id) => !this.addresses.has(id) && removed?.has(id) !== true)) return false;
    this.network = { listen: this.addresses, ...this.network, others: this.others.addresses };
    this.savePlaces();
    return true;
  }
}
