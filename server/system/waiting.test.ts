import { type Pending, waitFor, waitUntil } from './waiting';

let nowMs = 0;
let lines: string[] = [];
beforeEach(() => {
  [nowMs, lines] = [0, []];
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
});

/** A wait that looks every `stepMs`, and ends after `looks` looks. */
function waitWith(looks: number, stepMs: number, progress: (look: number) => Pending['progress']): Promise<string> {
  let look = 0;
  const next = async (): Promise<Pending | { result: string }> => {
    nowMs += stepMs;
    return ++look > looks ? { result: 'done' } : { what: 'the move', reason: 'it is far', progress: progress(look) };
  };
  return waitUntil(next, { say: (line) => lines.push(line), advice: 'Try again.', intervalMs: 0 });
}

test('a short wait says nothing', async () => {
  expect([await waitWith(3, 1_000, () => 0), lines]).toEqual(['done', []]);
});

test('a wait says for what it waits, and lasts as long as there is progress', async () => {
  expect(await waitWith(30, 10_000, (look) => look)).toBe('done');
  expect(lines.slice(0, 2)).toEqual(['Waiting for the move: it is far.', 'Still waiting for the move: it is far.']);
});

test('a wait gives up with the reason if the state only goes in a circle', async () => {
  await expect(waitWith(30, 10_000, (look) => look % 2)).rejects.toThrow(
    'Gave up after 60 s without progress, waiting for the move: it is far. Try again.',
  );
});

test('a wait does not give up because its own process was paused', async () => {
  expect(await waitWith(1, 3_600_000, () => undefined)).toBe('done');
});

test('a wait for a promise gives up, too', async () => {
  const look = (): Pending => {
    nowMs += 10_000;
    return { what: 'the answer' };
  };
  await expect(waitFor(new Promise(() => undefined), look, { intervalMs: 1 })).rejects.toThrow('the answer');
});
