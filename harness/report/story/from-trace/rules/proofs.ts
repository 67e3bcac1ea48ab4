import { changesState } from '../reactions';
import { decisionOf } from '../relays';
import type { Rules } from './cause-search';

/** The reactions without which the violation cannot be understood, the strongest first. */
export const PROOFS: Rules = {
  'the broken clause': ({ focus }) => [focus.clause],
  'where the violation shows': ({ focus: { culprit, request, source }, subject }) => {
    if (request === undefined) return [culprit];
    if (!subject.level.opensRequests) return request.loss === undefined ? [] : [request];
    // A node that answers from its state adds nothing to the last step, which shows the request and the answer.
    if (source === request)
      return changesState(request) || request.end?.data.outcome === 'refused' || request.group !== undefined
        ? [request]
        : [];
    if (source === undefined) return [request];
    // The rules of values decide whether a story needs a read that has taken the usual way through the log.
    const decision = decisionOf(request);
    if (source.cause === 'apply') return decision.length > 1 ? decision : [];
    return source.node === request.node ? [...decision, request] : decision;
  },
  // If the check has values, the story follows these to the requests that matter.
  'the requests that the check names': ({ proofs, subject }) => (subject.difference === undefined ? proofs : []),
  'the clients that wait': ({ earlier, run }) =>
    run.verdict === 'stuck' ? earlier.filter(({ cause, end }) => cause === 'request' && !end).slice(0, 2) : [],
};
