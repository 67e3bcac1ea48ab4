import { type ChangePosition, afterChange, afterTimestamp, isBefore } from '#cluster/changes/change-position';
import type { RegionRequests } from '#cluster/client/region-requests';
import { equalBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { KeyRange } from '#kit/engine';
import { contains } from '#kit/store/key-range';
import { printTimestamp } from '#kit/timestamp';
import type { ChangedKey, ChangesRequest, ChangesResponse } from '#kit/wire/kvrpc';

/** A region's response: all changes of a key range between two positions. */
interface Answer {
  readonly regionId: number;
  readonly range: KeyRange;
  readonly from: ChangePosition;
  readonly to: ChangePosition;
  readonly resolved: bigint;
  readonly changes: readonly ChangedKey[];
}

/** Records the regions' responses to a feed reader, so that a failure can say where a missing change was lost. */
export class RegionAnswers {
  private readonly answers: Answer[] = [];

  /** Wraps `requests` so that their responses are recorded. */
  watch(requests: RegionRequests): Pick<RegionRequests, 'send' | 'regionOf'> {
    const send: RegionRequests['send'] = async (method, key, request, timeoutMs) => {
      let sent: ReturnType<typeof request>;
      const reply = await requests.send(method, key, (context, region) => (sent = request(context, region)), timeoutMs);
      if (method === 'kvChanges' && reply.kind === 'answered')
        this.add(reply.region.id, sent as ChangesRequest, reply.response as ChangesResponse);
      return reply;
    };
    return { send, regionOf: (key) => requests.regionOf(key) };
  }

  private add(
    regionId: number,
    request: ChangesRequest,
    { changes, hasMore, resolvedVersion: resolved }: ChangesResponse,
  ): void {
    const { startKey: start, endKey, fromVersion: timestamp, fromKey: key } = request;
    const range = { start, ...(endKey.length > 0 && { end: endKey }) };
    const last = changes.at(-1);
    const to =
      hasMore && last !== undefined
        ? afterChange({ key: last.key, commitTimestamp: last.commitVersion })
        : afterTimestamp(resolved);
    this.answers.push({ regionId, range, from: { timestamp, key }, to, resolved, changes });
  }

  /**
   * @param change a committed change that the feed has not delivered
   * @returns a sentence that names the part of the solution that lost it
   */
  explainMissing(change: Change): string {
    const wrong = this.answers.find(
      ({ range, from, to, changes }) =>
        contains(range, change.key) &&
        !isBefore(change, from) &&
        isBefore(change, to) &&
        !changes.some(
          ({ key, commitVersion }) => commitVersion === change.commitTimestamp && equalBytes(key, change.key),
        ),
    );
    if (wrong === undefined)
      return 'The answers of the regions have this change. So the ChangeMerger has lost it, or delivers it too late.';
    const resolved = printTimestamp(wrong.resolved);
    return (
      `Region ${wrong.regionId} has answered without this change, and with the resolved timestamp ${resolved}. ` +
      `So its RegionFeed has left out the change, or has promised ${resolved} too early.`
    );
  }
}
