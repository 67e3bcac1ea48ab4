import type { CheckedFunctions } from '#grader/catalogue/part-exports';

// Each message passes `ignoresCampaign`, and then `checkTermWithPreVote`.
export const checkedFunctions: CheckedFunctions = {
  byProperty: {
    'answers to pre-votes': [['handlePreVote', 'checkTermWithPreVote', 'ignoresCampaign']],
    'asking before an election': [
      ['tickPreVote'],
      ['ignoresCampaign', 'checkTermWithPreVote', 'handlePreVoteResponse', 'startPreVote'],
    ],
    'rounds of pre-votes': [['handlePreVoteResponse', 'startPreVote', 'checkTermWithPreVote', 'handlePreVote']],
    'ignored vote requests': [['ignoresCampaign'], ['checkTermWithPreVote', 'ignoresCampaign']],
    'lower terms': [['checkTermWithPreVote', 'ignoresCampaign', 'handlePreVote', 'handlePreVoteResponse']],
    'transfers with PreVote': [['campaignForTransfer', 'ignoresCampaign', 'startPreVote', 'handlePreVoteResponse']],
  },
};
