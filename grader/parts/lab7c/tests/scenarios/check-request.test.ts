import { bytesOf } from '#kit/bytes';
import { type Mutation, Op } from '#kit/wire/kvrpc';

import { changesWrite } from './check-request';

const mutation = (op: Op, key: string, value = ''): Mutation => ({ op, key: bytesOf(key), value: bytesOf(value) });
const OWN = [mutation(Op.Put, 'a', '1'), mutation(Op.Del, 'd')];

test('a foreign mutation is harm only if a reader would find another value', () => {
  const harmful = [mutation(Op.Put, 'a', '2'), mutation(Op.Del, 'a'), mutation(Op.Put, 'd')];
  const harmless = [...OWN, mutation(Op.Del, 'd', 'ignored'), mutation(Op.Lock, 'z')];
  expect([...harmful, ...harmless].filter((sent) => changesWrite(sent, OWN))).toEqual(harmful);
});
