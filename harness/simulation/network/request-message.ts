import type { NodeCall } from '#harness/simulation/node-call';
import type { Message } from './simulated-network';
import type { Printers } from '#harness/trace/printers';

/** The message that carries a call. */
export function requestMessage(call: NodeCall, printers: Printers): Message {
  const summary = () => ({
    summary: printers.request(call),
    request: printers.requestFacts(call),
    callNumber: call.number,
  });
  return { type: 'request', body: { call: call.number }, call, summary };
}
