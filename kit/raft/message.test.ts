import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';

import { TRANSFER_CONTEXT, contextOf } from './context';
import { describeMessage, makeMessage } from './message';

const FROM_1 = { from: 1, term: 5 };

test.each([
  [
    MessageType.MsgPreVote,
    { index: 3, logTerm: 4, context: contextOf(7) },
    'asks for an election in term 5, log ends at 3@4, round "7"',
  ],
  [MessageType.MsgPreVoteResp, { context: contextOf(7) }, 'yes to an election in term 5, round "7"'],
  [MessageType.MsgPreVoteResp, { reject: true, context: contextOf(7) }, 'no, the voter is in term 5, round "7"'],
  [MessageType.MsgRequestVote, { index: 3, logTerm: 4 }, 'log ends at 3@4'],
  [
    MessageType.MsgRequestVote,
    { index: 3, logTerm: 4, context: TRANSFER_CONTEXT },
    'log ends at 3@4, for a leader transfer',
  ],
  [MessageType.MsgReadIndex, { context: bytesOf('a') }, 'read "a"'],
  [MessageType.MsgReadIndexResp, { index: 9, context: bytesOf('a') }, 'index 9 for read "a"'],
])(
  'a message of type %s is described with what it asks or answers, and with its round or read',
  (msgType, fields, details) => {
    expect(describeMessage(makeMessage(msgType, 2, { ...FROM_1, ...fields }))).toMatch(
      new RegExp(`^[a-z -]+ 1→2 term 5: ${details}$`),
    );
  },
);
