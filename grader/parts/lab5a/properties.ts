import { type PropertyRecords, explainedAt } from '#grader/catalogue/property-record';

export const properties = {
  'answers to pre-votes': explainedAt('lab5a#answering', { topic: 'vote' }),
  'asking before an election': explainedAt('lab5a#asking'),
  'ignored vote requests': explainedAt('lab5a#ignored-requests', { topic: 'vote' }),
  'lower terms': explainedAt('lab5a#nodes-in-other-terms', { topic: 'election' }),
  'mixed groups': explainedAt('lab5a#members-that-do-not-ask'),
  'rounds of pre-votes': explainedAt('lab5a#counting-answers'),
  'transfers with PreVote': explainedAt('lab5a#leader-transfer', { topic: 'transfer' }),
  'undisturbed leader': explainedAt('lab5a#a-node-that-returns', { topic: 'election' }),
} satisfies PropertyRecords;

declare module '#harness/verdict/property' {
  interface KnownProperties extends Record<keyof typeof properties, true> {}
}
