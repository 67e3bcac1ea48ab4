import type { StoreAddresses } from '#server/directory/cluster-record';

import { Link } from './link';

interface DirectedLink {
  readonly from: number;
  readonly to: number;
  readonly link: Link;
  readonly address: string;
}

/** The network between the stores: one link in each direction between any two of them. */
export class Network {
  private constructor(
    private readonly addresses: StoreAddresses,
    private readonly links: readonly DirectedLink[],
  ) {}

  static async open(addresses: StoreAddresses): Promise<Network> {
    const pairs = [...addresses.keys()].flatMap((from) =>
      [...addresses.keys()].filter((to) => to !== from).map((to) => ({ from, to })),
    );
    const links = pairs.map(async ({ from, to }) => {
      const link = new Link(addresses.get(to)!);
      return { from, to, link, address: await link.open() };
    });
    return new Network(addresses, await Promise.all(links));
  }

  /** The addresses at which a store reaches the others, and its own. */
  addressesFrom(storeId: number): StoreAddresses {
    const links = this.links.filter(({ from }) => from === storeId);
    return new Map(
      [...this.addresses].map(([to, address]) => [to, links.find((link) => link.to === to)?.address ?? address]),
    );
  }

  /** Cuts the links between `stores` and the others, in one direction or in both. */
  cut(stores: readonly number[], direction: 'both' | 'from' | 'to'): void {
    for (const { from, to, link } of this.links) {
      const leaves = stores.includes(from) && !stores.includes(to);
      const enters = stores.includes(to) && !stores.includes(from);
      if ((leaves && direction !== 'to') || (enters && direction !== 'from')) link.cut();
    }
  }

  /** Slows down all links from and to a store. */
  slowDown(storeId: number, delayMs: number): void {
    for (const { from, to, link } of this.links) if (from === storeId || to === storeId) link.delayMs = delayMs;
  }

  mend(): void {
    for (const { link } of this.links) {
      link.mend();
      link.delayMs = 0;
    }
  }

  close(): void {
    for (const { link } of this.links) link.close();
  }
}
