/** The rules that follow a value: to the step that wrote it, and to the step that lost it or applied it again. */
import { isRepeatedBy } from '../deliveries';
import { changesState } from '../reactions';
import { decisionOf, isRelayed, sourceOfAnswer } from '../relays';
import { type Rules, narrowed } from './cause-search';
import { findMoves } from './moves';
import { trailOf } from './value-trail';

export const VALUES: Rules = {
  'where the lost value was written, or only acknowledged': (search) => {
    const trail = trailOf(search);
    const { lost, copyForReader } = trail;
    if (lost === undefined) return [];
    const [written] = lost.executions;
    // If the value has not reached the reader, the acknowledgement was too early.
    const isSafe = trail.isVisiblyWritten(lost) && (written?.group !== undefined || written?.node === search.nodes[0]);
    return isSafe ? [written] : [written, copyForReader, ...decisionOf(lost.request)];
  },
  'where the surplus value was applied last and first': (search) => {
    const { lost, surplus } = trailOf(search);
    const [first, last] = [surplus?.executions[0], surplus?.executions.at(-1)];
    // An old value that was written once, before the lost one, explains nothing.
    const isOld = lost !== undefined && first === last && (last?.index ?? 0) < (lost.executions[0]?.index ?? Infinity);
    return isOld ? [] : [last, first];
  },
  'the calls that have brought these values, unless a clerk or a log has only passed them on': (search) => {
    const { lost, surplus } = trailOf(search);
    return [lost?.request, surplus?.request].filter((each) => each && each.group === undefined && !isRelayed(each));
  },
  'the steps that have moved or lost the value': (search) => findMoves(trailOf(search)),
  'the read, unless the last step has produced the state that it returns': ({ focus: { source }, subject }, chosen) => {
    const last = chosen.toSorted((left, right) => left.index - right.index).at(-1);
    const isShown = [...(last?.changes.values() ?? [])].some((value) => subject.values?.yours?.includes(value));
    return source?.cause === 'apply' && !(isShown && last!.group === source.group) ? [source] : [];
  },
  'the update before a write that had no effect, which may be the reason': (search) => {
    const trail = trailOf(search);
    const { lost, showsValues } = trail;
    if (trail.ignored !== undefined) return [search.previous(trail.ignored, changesState)];
    const ignored = lost && !trail.isVisiblyWritten(lost) ? sourceOfAnswer(lost.request) : undefined;
    if (ignored?.cause !== 'apply' || ignored.serves !== lost!.request) return [];
    if (!showsValues && findMoves(trail).some(Boolean)) return [];
    const others = search.all.filter(
      ({ cause, serves, index }) => cause === 'apply' && serves && serves !== ignored.serves && index < ignored.index,
    );
    return search.oncePerEntry(narrowed(others, changesState, ({ serves }) => trail.isUpdate(serves!))).slice(-1);
  },
};

export const WRITERS: Rules = {
  'the calls whose values are lost or surplus': (search) => {
    const { lost, surplus } = trailOf(search);
    return [lost?.request, surplus?.request];
  },
};

export const REPETITIONS: Rules = {
  'the first copy of a message or command that has taken effect twice': ({ all }, chosen) =>
    chosen.filter(changesState).map((again) => all.find((each) => isRepeatedBy(each, again) && changesState(each))),
};
