/** Names the functions of the solution that a failed check is about, in a part without contracts. */
import type { FunctionGroup } from '#grader/catalogue/part-exports';
import type { LineClue } from '#harness/report/story/clue';
import { listed } from '#harness/report/story/from-trace/wording';

import type { CalledFunction } from './called-functions';

/**
 * Returns one clue per function. A failure marks a function only if it is the only one: of several, none is known to be
 * wrong.
 *
 * @param called in the order of their last calls
 */
export function rejectedFunctions(groups: readonly FunctionGroup[], called: readonly CalledFunction[]): LineClue[] {
  const functions = checkedLast(groups, called);
  return functions.map((each) => ({
    kind: 'fact',
    claim: claimAbout(each, called),
    place: each.place,
    isOfFunction: true,
  }));
}

function checkedLast(groups: readonly FunctionGroup[], called: readonly CalledFunction[]): CalledFunction[] {
  const find = (name: string): CalledFunction[] => called.filter((each) => each.name === name);
  if (groups.length === 1) return groups[0]!.flatMap(find);

  const firsts = called.filter(({ name }) => groups.some(([first]) => first === name));
  const last = firsts.at(-1);
  // The last call may have come from the solution: `updateRow` can call `insertRow`.
  const possible = firsts.filter((first) => reachedFrom(first, called).has(last!));
  const names = groups.filter(([first]) => possible.some(({ name }) => name === first)).flat();
  return [...new Set(names)].flatMap(find);
}

/** A function, and those that it may have called, directly or not. */
function reachedFrom(start: CalledFunction, called: readonly CalledFunction[]): ReadonlySet<CalledFunction> {
  const reached = new Set([start]);
  // The loop also visits the functions that it adds.
  for (const caller of reached) for (const callee of calleesOf(caller, called)) reached.add(callee);
  return reached;
}

function calleesOf(caller: CalledFunction, among: readonly CalledFunction[]): CalledFunction[] {
  return among.filter(({ place }) => caller.mentions.has(place.function));
}

function claimAbout(rejected: CalledFunction, called: readonly CalledFunction[]): string {
  const later = called.slice(called.indexOf(rejected) + 1);
  const callees = calleesOf(rejected, later).map(({ place }) => `\`${place.function}\``);
  const sentences = ['The test rejects a result of this function.'];
  if (callees.length > 0) sentences.push(`It calls ${listed(callees)}.`);
  if (rejected.name.includes('.')) sentences.push('It also depends on the constructor.');
  return sentences.join(' ');
}
