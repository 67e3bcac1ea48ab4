import type { NodeCall } from '#harness/simulation/node-call';
import type { Message } from './simulated-network';
import { printRequest } from '#harness/trace/print-request';

/** The message that carries a call. */
export function requestMessage(call: NodeCall): Message {
  return { type: 'request', body: { call: call.number }, call, summary: () => printRequest(call) };
}
