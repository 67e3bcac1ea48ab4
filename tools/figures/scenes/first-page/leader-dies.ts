import { textOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';
import type { Scene } from '#tools/figures/stage';
import { RaftNodes, isVote, labelMessage } from '#tools/figures/systems/raft-nodes';

export const scene: Scene = {
  title: 'Three stores survive the death of their leader',
  freePlay: 'lab2b',
  async run(stage) {
    const client = stage.client('Client', 'waits');
    const stores = new RaftNodes(stage, {
      size: 3,
      noun: 'Store',
      // The first page comes before any lesson, so it shows neither terms nor no-ops.
      box: (state) => ({ ...state, detail: undefined }),
      cell: ({ note, is = 'safe' }) => (note === undefined ? undefined : { text: note.replace('=', ' = '), is }),
      label: (message) =>
        message.msgType === MessageType.MsgAppendResponse
          ? 'I have it'
          : labelMessage(message, ({ data }) => textOf(data)),
    });
    const put = (id: number, write: string): number => {
      stage.message(client.name, stores.name(id), `put ${write}`);
      const { index } = stores.propose(id, write);
      stores.deliver();
      return index;
    };
    const answer = (id: number, index: number, saved: string): void => {
      stores.settle();
      // The next heartbeat tells the followers that the write is committed.
      stores.tick(id);
      stores.settle();
      stage.check(stores.status(id).applied >= index, 'the write is committed and applied');
      stage.message(stores.name(id), client.name, 'ok', 'ok');
      client.knows = { text: `${saved} is saved`, is: 'safe' };
    };
    stores.campaign(1);
    stores.settle();
    stage.begin();

    const first = put(1, 'x=1');
    stage.step('A client writes, and the leader copies the write to two more stores.');

    answer(1, first, 'x = 1');
    stage.step('A majority has the write on disk, so it is safe, and the leader answers.', {
      show: ['I have it', 'Client'],
    });

    stores.tick(1);
    stores.settle();
    stage.step('All is well, as long as the others hear from their leader.', { show: [/heartbeat$/] });

    stores.cutOff(1, 'dead');
    stage.message(client.name, stores.name(1), 'put x=2', 'lost');
    client.knows = 'waits';
    stage.step('The leader is dead, and the next write gets no answer.', { button: 'Kill the leader' });

    while (stores.status(3).role === 'follower') stores.tick(3);
    stores.settle(isVote);
    stage.check(stores.status(3).role === 'leader', 'store 3 wins');
    stage.step('Store 3 misses the heartbeats, asks for votes, and wins with two of three.', {
      show: ['Store 2: vote for me', 'vote: yes'],
    });

    stores.settle();
    const second = put(3, 'x=2');
    stage.step('The client tries the other stores, and finds the new leader.', {
      show: ['put', 'Store 2: append x=2'],
    });

    answer(3, second, 'x = 2');
    stage.step('A machine died, but two others have the data, so no write was lost: you build this in lab2.', {
      show: ['Client'],
    });
  },
};
