import { bytesOf, textOf } from '#kit/bytes';
import type { ClientHost, Method, Requests, Responses } from '#kit/design/transaction-client';
import { GetRequest, Op, PrewriteRequest } from '#kit/wire/kvrpc';
import type { Client, Scene, Stage } from '#tools/figures/stage';
import { VersionedKeys } from '#tools/figures/systems/versioned-keys';

/** The key of each region. */
const KEYS = ['alice', 'bob'];
const PAYMENT = {
  startTimestamp: 7n,
  beganAtMs: 0,
  mutations: [20, 25].map((value, i) => ({ op: Op.Put, key: bytesOf(KEYS[i]!), value: bytesOf(`${value}`) })),
};

/** Is called before a request is sent. If it returns a promise, the request waits for it. */
type BeforeRequest = (method: Method, key: string) => Promise<void> | void;

export const scene: Scene = {
  title: 'A client crashes in the middle of a payment',
  freePlay: 'lab7c/everything',
  async run(stage) {
    const { createClient } = stage.code.load('#labs/lab7c/client');
    let isOff = false;
    const payer = stage.client('Client', 'pays Bob 10', () => ({ isOff, standing: isOff ? 'crashed' : '' }));
    const reader = stage.client('Reader');
    const keys = new VersionedKeys(stage);
    await keys.add('alice', 30, 6n);
    await keys.add('bob', 15, 6n);
    stage.begin();

    await new Promise<void>((hasCrashed) => {
      const host = hostOf(stage, keys, payer, 9n, (method, key) => {
        if (method !== 'kvCommit') return undefined;
        if (key === 'bob') return new Promise(() => hasCrashed());
        return stage.step('Alice pays Bob 10, so the client locks both keys, and each lock names `alice` as primary.');
      });
      void createClient(host).commit(PAYMENT);
    });
    stage.step('It commits `alice` at 9.');

    [isOff, payer.knows] = [true, 'remembers nothing'];
    stage.step('It crashes before it can commit `bob`.', { fault: 'client crashes' });

    await keys.get(reader, 'bob', 10n);
    reader.knows = 'meets a lock';
    stage.step('A reader wants the value of `bob`, and meets the lock that was left behind.');
    const verify = stage.ask('What should the reader do with this lock?', [
      { text: 'Roll it back', reply: 'After a rollback, Bob would not get the money that Alice has paid.' },
      { text: 'Wait for the client', reply: 'The client does not come back, so the reader would wait forever.' },
      { text: 'Commit it', reply: 'Alice has already paid, so Bob must get his money.', isRight: true },
    ]);

    const { error } = await keys.call('bob', 'kvGet', GetRequest.fromPartial({ key: bytesOf('bob'), version: 10n }));
    const host = hostOf(stage, keys, reader, 10n, (method) => {
      if (method !== 'kvResolveLock') return;
      reader.knows = 'knows the outcome';
      stage.step('The reader asks at the primary key that the lock names, and learns that the payment is committed.');
    });
    await createClient(host).resolve([error!.locked!]);
    const value = await keys.get(reader, 'bob', 10n);
    verify(value === '25' ? 'Commit it' : 'Roll it back');
    reader.knows = { text: `reads ${value}`, is: 'safe' };
    stage.step('So it finishes the work of the dead client: it commits `bob` at 9, and then reads 25.', {
      show: ['bob: commit at', 'bob is'],
    });
  },
};

/** A host whose requests all arrive, and whose oracle says `timestamp`. It notes the messages of `client`. */
function hostOf(
  stage: Stage,
  keys: VersionedKeys,
  client: Client,
  timestamp: bigint,
  before: BeforeRequest,
): ClientHost {
  const unused = (): never => {
    throw new Error('No request fails, so the client does not wait.');
  };
  return {
    runtime: { now: () => 0, sleep: unused, setTimer: unused, random: unused, log: unused },
    timestamp: async () => ({ kind: 'answered', response: timestamp }),
    regionOf: (key) => KEYS.indexOf(textOf(key)),
    async send<Name extends Method>(region: number, method: Name, request: Requests[Name]) {
      const key = KEYS[region]!;
      await before(method, key);
      const complete = { ...PrewriteRequest.fromPartial({}), ...request };
      const response = (await keys.call(key, method, complete as never)) as Responses[Name];
      if ('commitVersion' in request) stage.message(client.name, key, `commit at ${request.commitVersion}`);
      else stage.message(client.name, key, method === 'kvPrewrite' ? 'prewrite' : 'what is the status?');
      if ('commitVersion' in response) stage.message(key, client.name, `committed at ${response.commitVersion}`, 'ok');
      return { kind: 'answered', response };
    },
  };
}
