/**
 * Goal: a figure on a busy machine runs more slowly, and skips no event.
 * Method: replace the real time, and tell the clock what the page has drawn.
 */
import { FigureClock } from './clock';
import { SCENES } from './scenes/all';

let realMs = 0;

beforeEach(() => void jest.spyOn(performance, 'now').mockImplementation(() => realMs));
afterEach(() => void jest.restoreAllMocks());

test('while the page draws nothing, the clock of no scene passes more time than its picture shows', () => {
  for (const { speed, spanMs } of SCENES) {
    const clock = new FigureClock(speed);
    clock.setSpeed(4);
    realMs += 60_000;
    expect(clock.now).toBeLessThan(spanMs * 1000);
  }
});

test('when the page draws again, the clock continues where it waited, and the next event becomes due', async () => {
  const clock = new FigureClock(100);
  realMs += 60_000;
  const waiting = clock.pace(150_000);
  clock.setDrawn(100_000);
  await waiting;
  expect(clock.now).toBe(100_000);
  realMs += 500;
  expect(clock.pace(150_000)).toBeUndefined();
});
