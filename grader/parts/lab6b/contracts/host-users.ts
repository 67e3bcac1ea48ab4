import type { Call } from '#grader/diagnosis/contracts/contract';
import type { SchemaHost } from '#kit/sql/schema-host';

/**
 * The running calls of one function, by their hosts. A solution can keep state per host, so the host is watched instead
 * of replaced. But then concurrent calls see each other's use of it, and none of them can be judged.
 */
export class HostUsers {
  private readonly running = new WeakMap<SchemaHost, Map<Call, string>>();

  /**
   * @param subject what the call works on. A second call for the same subject is a part of the first one
   * @returns whether to check the call
   */
  begin(call: Call, host: SchemaHost, subject: string): boolean {
    const calls = this.running.get(host) ?? new Map<Call, string>();
    this.running.set(host, calls);
    const isAlone = calls.size === 0;
    call.requires(isAlone);
    for (const [other, otherSubject] of calls) other.requires(otherSubject === subject);
    calls.set(call, subject);
    call.onReturn(() => calls.delete(call));
    call.onThrow(() => calls.delete(call));
    return isAlone;
  }
}
