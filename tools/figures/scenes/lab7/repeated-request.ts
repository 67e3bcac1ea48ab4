import type { Operation } from '#kit/design/replicated-store';
import type { Client, Scene, Stage } from '#tools/figures/stage';

const KEY = 'orders';
const TEA = { kind: 'append', key: KEY, value: 'tea;' } as const;

export const scene: Scene = {
  title: 'Alice orders tea, and gets no answer',
  freePlay: 'lab7b/unreliable',
  async run(stage) {
    const alice = stage.client('Alice');
    const store = startStore(stage, alice);
    stage.begin();

    store.order(1, 'request');
    stage.step("Alice's client sends request 1, which appends `tea;` to her orders, but the request is lost.");

    store.order(1);
    stage.step('After a timeout, the client sends it again, and the store appends and remembers the request.');

    const again = startStore(stage, alice);
    again.order(1, 'answer');
    stage.step('Start again with no orders: this time the store appends, and it is the answer that is lost.', {
      after: 1,
    });

    stage.message(alice.name, 'Store', appendLabel(1));
    stage.step('The client cannot tell a lost answer from a lost request, so it sends request 1 again.');
    const verify = stage.ask('What should the store do with this request?', [
      { text: 'Append, and answer', reply: 'A second append would give Alice two teas for one order.' },
      { text: 'Do nothing', reply: 'Without an answer, her client would repeat the request forever.' },
      { text: 'Only answer', reply: 'Alice needs an answer, but no second tea.', isRight: true },
    ]);

    again.order(1);
    verify(again.orders() === TEA.value ? 'Only answer' : 'Append, and answer');
    stage.step('The store remembers that it has executed request 1, so it repeats its answer but not the append.', {
      show: ['done'],
    });

    again.order(2);
    stage.check(again.orders() === TEA.value.repeat(2), 'the store executes a new request');
    stage.step('When Alice really wants a second tea, her client uses a new number, and the store appends again.');
  },
};

interface Store {
  orders(): string | null;
  /** Sends Alice's request with this number. @param lost the message that the network loses */
  order(sequence: number, lost?: 'request' | 'answer'): void;
}

/** What the scene uses of a file that only the reference has. */
interface StateMachineModule {
  SessionMachine: new (state: { values: []; sessions: [] }) => {
    read(key: string): string | null;
    apply(command: { client: number; sequence: number; operation: Operation }): { sequence: number };
    state(): { sessions: [client: number, { sequence: number }][] };
  };
}

/** An empty store: the state machine that each of the reference's servers runs. */
function startStore(stage: Stage, alice: Client): Store {
  const { SessionMachine } = stage.code.load<StateMachineModule>('#labs/lab7b/state-machine');
  const machine = new SessionMachine({ values: [], sessions: [] });
  const orders = (): string | null => machine.read(KEY);
  stage.machine('Store', () => ({
    rows: {
      [KEY]: [{ text: orders() ?? 'empty' }],
      "Alice's last request": machine.state().sessions.map(([, { sequence }]) => ({ text: `request ${sequence}` })),
    },
  }));
  return {
    orders,
    order(sequence, lost) {
      stage.message(alice.name, 'Store', appendLabel(sequence), lost === 'request' ? 'lost' : undefined);
      alice.knows = lost === undefined ? { text: 'has her answer', is: 'safe' } : 'has no answer';
      if (lost === 'request') return;
      const session = machine.apply({ client: 1, sequence, operation: TEA });
      stage.message('Store', alice.name, `request ${session.sequence} is done`, lost === 'answer' ? 'lost' : 'ok');
    },
  };
}

function appendLabel(sequence: number): string {
  return `request ${sequence}: append ${TEA.value}`;
}
