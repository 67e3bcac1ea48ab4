/** Goal: a scene cannot say what its run has not shown. Method: record small scenes over a counter. */
import type { Figure } from '#harness/report/story/figure';
import { statesAfterSteps } from '#harness/report/story/story';
import type { ScenarioContext } from '#harness/scenario/context';

import { checkFigure, compareWithLesson } from './check-figure';
import { Stage } from './stage';

const CHOICES = [
  { text: 'Yes', reply: 'It does.', isRight: true },
  { text: 'No', reply: 'It does.' },
];

function begin(): { stage: Stage; store: { value: number | undefined } } {
  const stage = new Stage({ clientCode: () => ({}) } as ScenarioContext);
  const store = { value: 30 as number | undefined };
  stage.client('Alice');
  stage.machine('Store', () => (store.value ? { standing: 'up', rows: { disk: [{ text: `${store.value}` }] } } : {}));
  stage.begin();
  return { stage, store };
}

function figureOf(stage: Stage): Figure {
  return { title: 'A counter', freePlay: 'lab2b', ...stage.finish() };
}

test('the recorded steps give the states of the run, even if something is gone or the scene rewinds', () => {
  const { stage, store } = begin();
  store.value = 20;
  stage.step('It has 20.', { blame: ['Store: 20'] });
  store.value = undefined;
  stage.step('It has nothing.');
  store.value = 20;
  stage.step('It keeps its value instead.', { after: 1 });
  expect(statesAfterSteps(stage.finish()).map((states) => states.get('Store'))).toEqual([
    { standing: 'up', rows: { disk: [{ text: '20', isBlamed: true }] } },
    { standing: '', rows: { disk: [] } },
    { standing: 'up', rows: { disk: [{ text: '20' }] } },
  ]);
});

test('a sentence cannot have a number that the run has not shown, or a message that was not sent', () => {
  const { stage } = begin();
  expect(() => stage.step('It has 31.')).toThrow('shows the 31');
  stage.message('Alice', 'Store', 'get');
  expect(() => stage.step('She writes.', { show: ['put'] })).toThrow('put matches none of these:\nAlice → Store: get');
});

test('the run must confirm the right choice', () => {
  const { stage } = begin();
  stage.step('It has 30.');
  const verify = stage.ask('Does it keep it?', CHOICES);
  expect(() => stage.finish()).toThrow('the function that `ask` returned');
  expect(() => verify('No')).toThrow('"No" is marked right');
});

test('a figure has at most seven steps of one sentence and two messages, and a step after its question', () => {
  const { stage } = begin();
  for (const label of ['get', 'put', 'scan']) stage.message('Alice', 'Store', label);
  stage.step('She asks. It answers.');
  expect(checkFigure(figureOf(stage))).toEqual([
    'it asks no question',
    'step 1 has more than one sentence',
    'step 1 has more than 2 messages: select some of get; put; scan',
  ]);
  for (let i = 0; i < 7; i++) stage.step('Time passes.');
  stage.ask('Is it over?', CHOICES)('Yes');
  expect(checkFigure(figureOf(stage)).slice(0, 2)).toEqual([
    'it has more than 7 steps',
    'no step follows its question',
  ]);
});

test('a lesson with another name or number than its figure is found', () => {
  const { stage } = begin();
  stage.step('She pays.');
  stage.ask('Is it enough?', CHOICES)('Yes');
  expect(compareWithLesson(figureOf(stage), 'Alice has 30 in one of the stores.')).toEqual([]);
  expect(compareWithLesson(figureOf(stage), 'Bob has 300 in the store.')).toEqual([
    'it uses "alice", but the lesson does not',
    'it uses "30", but the lesson does not',
  ]);
});
