/** Stops a request that uses a key outside its region, or writes a key without its latch. */
import { RegionReader } from '#cluster/store/service/region-reader';
import { violation } from '#harness/verdict/verdict';
import { keyId } from '#kit/bytes';
import { decodeUserKey } from '#kit/mvcc/keys';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { printEnds } from '#kit/print-ends';
import { describeKey } from '#kit/store/describe-record';
import { RegionRefusal } from '#kit/store/region-errors';

/** The reader of a replicated store. Its error has another message, because a stored key is hard to read. */
export class LimitedReader extends RegionReader {
  override async get(cf: string, key: Uint8Array): Promise<Uint8Array | undefined> {
    this.check(cf, key);
    return super.get(cf, key);
  }

  check(cf: string, key: Uint8Array): void {
    try {
      this.checkKey(key);
    } catch (error) {
      const message = `a request cannot use ${describeKey(cf, key)}, because this key is in another region`;
      throw new RegionRefusal({ ...(error as RegionRefusal).regionError, message });
    }
  }
}

/**
 * Reports a misuse of latches as a violation. The store would throw anyway, but a violation links to the section that
 * explains latches.
 */
export function checkingLatches(store: MvccStore): MvccStore {
  const checked =
    <Response>(keys: readonly Uint8Array[] | undefined, request: (transaction: MvccTransaction) => Promise<Response>) =>
    async (transaction: MvccTransaction): Promise<Response> => {
      const response = await request(transaction);
      if (transaction.batch.length === 0) return response;
      const latched = new Set(keys?.map(keyId));
      const unlatched = transaction.batch.find(({ key }) => !latched.has(keyId(decodeUserKey(key))));
      if (unlatched === undefined) return response;
      const given = keys?.map((key) => printEnds(key)).join(', ');
      const cause =
        given === undefined
          ? 'It has called read(), which takes no latches and is for requests that only read.'
          : `It has called update() with ${given === '' ? 'no keys' : `the keys ${given}`}.`;
      throw violation(
        'latches',
        `A request writes ${describeKey(unlatched.cf, unlatched.key)} without the latch of this key. ${cause}`,
      );
    };
  return {
    read: (startTimestamp, request) => store.read(startTimestamp, checked(undefined, request)),
    update: (startTimestamp, keys, request) => store.update(startTimestamp, keys, checked(keys, request)),
  };
}
