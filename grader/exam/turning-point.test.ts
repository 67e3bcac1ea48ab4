import { episodesIn } from '#harness/report/story/episodes';
import type { ResultNote } from '#harness/trace/facts';

import { deedsIn } from './turning-point';

test.each<[Partial<ResultNote>, string]>([
  [{ answer: 'done' }, 'success'],
  [{ answer: 'unknown' }, '`outcomeUnknown`'],
  [{ answer: 'error', error: 'StaleCommand' }, 'the error `StaleCommand`'],
])('the answer to a command is told from the data of its note, whatever its text is: %j', (data, told) => {
  const [episode] = episodesIn([
    { at: 0, actor: 'region 7', kind: 'call', data: { what: 'handleReadies' } },
    { at: 0, actor: 'region 7', kind: 'result', data: { what: 'any', name: 'The put', ...data } },
  ]);
  expect(deedsIn(episode!).get('answer')).toEqual([`answers the put with ${told}`]);
});
