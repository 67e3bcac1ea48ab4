import type { RawNode } from '#cluster/raw-node';
import { equalValues } from '#harness/checkers/difference';
import { checkSame } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';

interface Answer {
  readonly error: string;
}

/** The node, with a check that no request changes the response to the request before it. */
export function withLastingResponses(node: RawNode): RawNode {
  let last: Answer | undefined;
  const watched =
    <Request, Response extends Answer>(name: string, send: (request: Request) => Promise<Response>) =>
    async (request: Request): Promise<Response> => {
      const [earlier, copy] = [last, structuredClone(last)];
      const response = await send(request);
      checkSame(earlier, copy, 'buffers', {
        print: printObject,
        message: (expected, found) =>
          `A call of ${name} has changed the response to an earlier request: expected ${expected}, found ${found}.`,
        about: () => ({ unsafe: isOtherAnswer(copy!, earlier!) }),
      });
      last = response;
      return response;
    };
  return {
    storage: node.storage,
    start: () => node.start(),
    stop: () => node.stop(),
    rawGet: watched('rawGet', (request) => node.rawGet(request)),
    rawPut: watched('rawPut', (request) => node.rawPut(request)),
    rawDelete: watched('rawDelete', (request) => node.rawDelete(request)),
    rawScan: watched('rawScan', (request) => node.rawScan(request)),
  };
}

/** Whether a changed response tells another outcome or value. A refusal may give another reason without harm. */
export function isOtherAnswer(before: Answer, after: Answer): boolean {
  const areRefusals = before.error !== '' && after.error !== '';
  return !areRefusals && !equalValues(before, after);
}
