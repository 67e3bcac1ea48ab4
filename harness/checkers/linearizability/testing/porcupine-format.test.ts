import { bytesOf } from '#kit/bytes';
import { casRegisterModel } from './cas-register';
import { keyValueModel } from '../models/key-value';
import { parseEtcdLog, parseKeyValueLog } from './porcupine-format';

test('an etcd log with failed, unknown and lost operations', () => {
  const lines = [
    'INFO  jepsen.core - Worker 4 starting',
    'INFO  jepsen.util - :nemesis\t:info\t:start\t"Cut off [:n1 :n2]"',
    'INFO  jepsen.util - 4\t:invoke\t:read\tnil',
    'INFO  jepsen.util - 4\t:ok\t:read\tnil',
    'INFO  jepsen.util - 1\t:invoke\t:write\t3',
    'INFO  jepsen.util - 2\t:invoke\t:cas\t[2 4]',
    'INFO  jepsen.util - 1\t:info\t:write\t:timed-out',
    'INFO  jepsen.util - 2\t:fail\t:cas\t[2 4]',
    'INFO  jepsen.util - 1\t:invoke\t:read\tnil',
    'INFO  jepsen.util - 1\t:fail\t:read\t:timed-out',
  ];
  const operations = parseEtcdLog(lines.join('\n'));
  expect(operations.map(({ input, output }) => casRegisterModel.describe(input, output))).toEqual([
    'read() → null',
    'write(3) → ?',
    'cas(2, 4) → failed',
    'read() → ?',
  ]);
  expect(operations.map(({ client, invokedAt, returnedAt }) => [client, invokedAt, returnedAt])).toEqual([
    [4, 0, 1],
    [1, 2, Infinity],
    [2, 3, 4],
    [1, 5, Infinity],
  ]);
});

test('a key-value log: a get of the empty string found no key', () => {
  const lines = [
    '{:process 0, :type :invoke, :f :append, :key "7", :value "x 0 y"}',
    '{:process 1, :type :invoke, :f :get, :key "7", :value nil}',
    '{:process 1, :type :ok, :f :get, :key "7", :value ""}',
    '{:process 0, :type :ok, :f :append, :key "7", :value "x 0 y"}',
    '{:process 1, :type :invoke, :f :put, :key "7", :value "z"}',
  ];
  const operations = parseKeyValueLog(lines.join('\n'));
  expect(operations.map(({ input, output }) => keyValueModel.describe(input, output))).toEqual([
    'append("7", "x 0 y") → ok',
    'get("7") → not found',
    'put("7", "z") → ?',
  ]);
  const get = { kind: 'get', key: bytesOf('7') };
  expect(operations[1]).toEqual({ client: 1, input: get, output: { value: null }, invokedAt: 1, returnedAt: 2 });
});

const PUT = '{:process 0, :type :invoke, :f :put, :key "7", :value "z"}';

test.each([
  [
    'a return without an invocation',
    parseEtcdLog,
    'INFO  jepsen.util - 4\t:ok\t:read\tnil',
    'line 1: client 4: a return without an invocation',
  ],
  [
    'an event of an unknown kind',
    parseEtcdLog,
    '\nINFO  jepsen.util - 4\t:invoke\t:append\t3',
    'line 2: this is not an event of the format: INFO',
  ],
  ['a line of another format', parseEtcdLog, PUT, 'line 1: this is not an event'],
  [
    'a line that is cut off',
    parseKeyValueLog,
    `${PUT}\n${PUT.slice(0, -3)}`,
    'line 2: this is not an event of the format: {:process 0',
  ],
  ['a put without a value', parseKeyValueLog, PUT.replace('"z"', 'nil'), 'line 1: put without a value'],
  [
    'an unknown encoding',
    parseKeyValueLog,
    PUT.replace('z', '\ufffd'),
    'line 1: unknown encoding, save the file as UTF-8',
  ],
  ['an empty file', parseKeyValueLog, '\n', 'there are no events'],
  ['a log without events', parseEtcdLog, 'INFO  jepsen.core - Worker 4 starting', 'there are no events'],
])('%s is refused', (_, parse: (text: string) => unknown, text, message) => {
  expect(() => parse(text)).toThrow(
    expect.objectContaining({ code: 'InvalidArgument', message: expect.stringContaining(message) as string }),
  );
});
