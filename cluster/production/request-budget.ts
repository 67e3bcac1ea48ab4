/**
 * The bytes of the requests in progress. A region gets another request only while it uses less than is still free
 * (dynamic thresholds: Choudhury and Hahne, 1998). So a region that is stuck takes about half of the limit, the next
 * one a quarter, and so on. A region without a request in progress gets one even then, up to twice the limit.
 */
export class RequestBudget {
  private readonly usedByRegion = new Map<number, number>();

  private freeBytes: number;

  constructor(private readonly limitBytes: number) {
    this.freeBytes = limitBytes;
  }

  /** The size of a request does not decide whether it is admitted. Otherwise small ones could starve a large one. */
  tryAcquire(regionId: number, bytes: number): boolean {
    if (!this.hasRoom(regionId, 0)) return false;
    this.acquire(regionId, bytes);
    return true;
  }

  /** @param ownBytes what the request has acquired so far. It can grow for as long as it is alone in its region */
  hasRoom(regionId: number, ownBytes: number): boolean {
    const used = this.usedByRegion.get(regionId) ?? 0;
    return this.freeBytes > (used === ownBytes ? -this.limitBytes : used);
  }

  acquire(regionId: number, bytes: number): void {
    this.usedByRegion.set(regionId, (this.usedByRegion.get(regionId) ?? 0) + bytes);
    this.freeBytes -= bytes;
  }

  release(regionId: number, bytes: number): void {
    const used = this.usedByRegion.get(regionId)! - bytes;
    if (used === 0) this.usedByRegion.delete(regionId);
    else this.usedByRegion.set(regionId, used);
    this.freeBytes += bytes;
  }
}
